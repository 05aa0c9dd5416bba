/** P11: Yjs documents beside a node of the previous version, and after a rollback to it. */
import express from "express";
import { describe, expect, test, vi } from "vitest";
import {
  Browser,
  Gate,
  PATIENT,
  serveApp,
  tempFolder,
  until,
  untilLinked,
} from "../../../kit/index.js";
import { type Job, Jobs, textOf } from "../../../quick/session-mesh/yjs/doc-site.js";
import { buildPrevious, type Version } from "./build-previous.js";
import { startNodeOf } from "./two-versions.js";
import * as current from "./version.js";

const previous = await buildPrevious();

/** So many edits make a snapshot, which replaces the records before it. */
const KEYS = "k".repeat(40);
const type: Job<void> = (session) => {
  for (const key of KEYS) textOf(session).insert(0, key);
};
const read: Job<unknown> = (session) => [textOf(session).toString(), session.views];

// A clone without history cannot build the version.
describe.runIf(previous).each([[[]], ["all"]] as const)("P11: with together: %j,", (together) => {
  async function start(version: Version, browser: Browser, dataDir: string, seeds: string[] = []) {
    const storage = version.createLmdbStorage({ dataDir });
    const mesh = await startNodeOf(version, { storage, seeds, ...PATIENT });
    const jobs = new Jobs();
    const app = await serveApp(mesh, {
      app(_, options) {
        const served = express().use(version.meshSession(mesh, { ...options, together }));
        jobs.routes(served);
        return served;
      },
    });
    return { mesh, run: <T>(job: Job<T>) => jobs.run(browser, app, job) };
  }

  test("a slow request on the previous version leaves a document and its edits alone", async () => {
    const [browser, gate] = [new Browser(), new Gate()];
    const old = await start(previous!, browser, tempFolder());
    const now = await start(current, browser, tempFolder(), [old.mesh.address]);
    await untilLinked(old.mesh, now.mesh);
    await old.run((session) => (session.user = "ada"));
    await now.run((session) => textOf(session).insert(0, "one"));
    const slow = old.run((session) => gate.wait().then(() => (session.views = 1)));
    await until("the request waits", () => gate.count === 1);
    await now.run(type);
    gate.open();
    await slow;
    expect(await now.run(read)).toEqual([`${KEYS}one`, 1]);

    await now.mesh.close();
    const next = await start(current, browser, tempFolder(), [old.mesh.address]);
    await untilLinked(old.mesh, next.mesh);
    await vi.waitFor(async () => expect(await next.run(read)).toEqual([`${KEYS}one`, 1]));
    const { cookieHeader: cookie } = browser;
    await old.run((session) => session.destroy());
    browser.keep(cookie.split("; "));
    expect(await next.run(read)).toEqual(["", undefined]);
  });

  test("a document survives a rollback and the next upgrade", async () => {
    const [browser, dataDir] = [new Browser(), tempFolder()];
    const now = await start(current, browser, dataDir);
    await now.run((session) => ((session.user = "ada"), type(session)));
    await now.run((session) => textOf(session, "long").insert(0, "t".repeat(100_000)));
    await now.mesh.close();

    const old = await start(previous!, browser, dataDir);
    expect(await old.run((session) => ((session.views = 1), session.user))).toBe("ada");
    expect(await old.run(Object.keys)).toContain("\0yjs d");
    await old.mesh.close();

    const again = await start(current, browser, dataDir);
    await again.run(type);
    expect(await again.run(read)).toEqual([KEYS + KEYS, 1]);
    expect(await again.run((session) => textOf(session, "long").length)).toBe(100_000);
  });
});
