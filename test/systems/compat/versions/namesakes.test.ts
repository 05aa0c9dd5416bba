/** During an upgrade, an application's start does not wait for a sidecar of the previous release. */
import { expect, onTestFinished, test, vi } from "vitest";
import { PeerQuestions } from "../../../../packages/session-mesh/src/health/peer-questions.js";
import { buildPrevious } from "./build-release.js";
import { openTwoVersions } from "./two-versions.js";

// Needs the release in the repository's history.
const previous = await buildPrevious();

test.skipIf(!previous)("a previous node answers the question for namesakes", async () => {
  const { first, old, close } = await openTwoVersions(previous!);
  onTestFinished(close);
  const ask = vi.spyOn(PeerQuestions.prototype, "ask");
  onTestFinished(() => ask.mockRestore());
  const answer = async (): Promise<unknown> => {
    await first.inspector.namesakes.besides("/srv/tomcat", "scope.", [old.node]);
    return ask.mock.settledResults.at(-1)?.value;
  };
  await expect.poll(answer, { timeout: 10_000 }).toEqual([]);
});
