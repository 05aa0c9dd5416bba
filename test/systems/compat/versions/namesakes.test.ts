/** During an upgrade, an application's start does not wait for a sidecar of the previous version. */
import { expect, onTestFinished, test } from "vitest";
import { buildPrevious } from "./build-previous.js";
import { openTwoVersions } from "./two-versions.js";

// Needs the version in the repository's history.
const previous = await buildPrevious();

test.skipIf(!previous)("a previous node answers the question for namesakes", async () => {
  const { first, old, close } = await openTwoVersions(previous!);
  onTestFinished(close);
  const answer = () => first.inspector.askSidecar(old.node, { scope: "scope." });
  await expect.poll(answer, { timeout: 10_000 }).toEqual([]);
});
