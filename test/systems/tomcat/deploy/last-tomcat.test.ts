/** `tomcat deploy` on a site of one Tomcat, behind the guide's HAProxy. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { Browser, runNode } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { missingProxy, startHaproxy } from "../../../kit/sites/proxies.js";
import { answerOf, PATIENCE_MS } from "./machine.js";
import { answersDuring, missing, VERSIONS, shareSite, WHOLE } from "./site.js";
import { classesWith } from "./wars.js";

const [BACKEND = ""] = blocksOf(
  sectionOf("docs/guides/TOMCAT-BY-HAND.md", "6. Configure Apache and the load balancer"),
  "haproxy",
);

describe.skipIf(missing ?? missingProxy).each(VERSIONS)(
  "the only Tomcat %s",
  { timeout: 2 * PATIENCE_MS },
  (version) => {
    const site = shareSite(version);

    test("fails no request for a release that works, or for one that does not start", async () => {
      const { machine, wars } = site();
      const [throwing, second] = [await wars.build("throws"), await wars.build("second")];
      const backend = BACKEND.replace(/.*server two.*/, "");
      const url = await startHaproxy(backend.replace("10.0.0.5:80", new URL(machine.url).host));
      const answers = await answersDuring(url, async () => {
        expect(await machine.run("deploy", throwing)).toMatch(
          /^exit 1.*stays ready.*failed to start.*SM_RELEASE_ROLLED_BACK/s,
        );
        expect(await machine.run("deploy", second)).toMatch(/^exit 0.*stays ready/s);
        await sleep(4_000);
      });
      expect(answers).toEqual([WHOLE]);
      expect(await machine.get("/shop/")).toBe("200 second");
    });

    test("says that a release which is taken back may have spoiled sessions, and how to see it", async () => {
      const { machine, wars } = site();
      const classes = `${classesWith([])} class Novel implements Serializable {}`;
      const deploy = machine.run("deploy", await wars.build("empty", classes));
      await machine.untilAnswers("/shop/", "404 empty");
      const user = new Browser();
      expect(await answerOf(user.fetch(`${machine.url}/shop/put?Novel`))).toBe("404 done");
      expect(await deploy).toMatch(/^exit 1.*Users could reach.*tomcat check.*ROLLED_BACK/s);
      expect(await machine.run("check", machine.war)).toMatch(/Novel: 1 of .* are not judged/);
      await user.fetch(`${machine.url}/shop/has?Novel`);
      const status = async (): Promise<string> => {
        const program = runNode([...BUILT, "status"]);
        await program.exited;
        return program.output;
      };
      await expect.poll(status, { timeout: 60_000 }).toMatch(/cannot read these.*"Novel"/);
    });
  },
);
