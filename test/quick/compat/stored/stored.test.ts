/** P11: what each release has stored opens whole. */
import { createReadStream, existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { createGunzip } from "node:zlib";
import express from "express";
import { meshSession } from "session-mesh/express";
import { describe, expect, test } from "vitest";
import { KnownPeers } from "../../../../packages/sidecar/src/daemon/known-peers.js";
import { MachinesFile } from "../../../../packages/sidecar/src/daemon/machines-file.js";
import { ProcessCookieSlots, SignedVersionCookies } from "session-mesh/internal";
import type { TestListener } from "../../../kit/sidecars/redis-listener.js";
import { listenOnLoopback, tempFolder, valueOn, whenOver } from "../../../kit/index.js";
import { connectTo } from "../../../kit/sidecars/resp-connection.js";
import {
  BROWSER_SESSION,
  COOKIE_SECRET,
  fieldsOf,
  NOTED,
  READS,
  SESSIONS,
} from "../../../kit/compat/content.js";
import { type Fixture, FIXTURES, goBackTo, startOn, unpack } from "../../../kit/compat/fixtures.js";

const DAY_MS = 86_400_000;

async function expectWhole(listener: TestListener, fixture: Fixture): Promise<void> {
  const { ids, notedIds = [], loggedOutId, tomcat } = fixture;
  for (const [name, id] of Object.entries(ids)) {
    expect(valueOn(listener.mesh, id), name).toEqual({ ...SESSIONS[name], views: 3 });
  }
  for (const id of notedIds) expect(valueOn(listener.mesh, id)).toEqual(NOTED.after);
  expect(valueOn(listener.mesh, loggedOutId)).toBe("destroyed");
  const client = await connectTo(listener);
  for (const [line, reply] of Object.entries(READS))
    expect(await client.say(line), line).toEqual(reply);
  if (tomcat) expect(await fieldsOf(client, tomcat.key)).toEqual(tomcat.fields);
}

async function expectOpens(fixture: Fixture, how: "stopped" | "crashed"): Promise<void> {
  goBackTo(fixture);
  const [dataDir, lines] = [unpack(fixture, how), [] as string[]];
  for (const _ of ["as it was left", "as this version leaves it"]) {
    const listener = await startOn(dataDir, { log: (line) => void lines.push(line) });
    await expectWhole(listener, fixture);
    await listener.close();
  }
  expect(lines.join("\n")).not.toContain("SM_STORAGE");
}

test("every release has its fixture", () => {
  const versions =
    "0.1.0 0.5.0 0.6.0 0.8.1 0.9.0 0.10.0 0.11.0 0.12.0 0.13.0 0.14.0 0.15.0 0.16.0 0.17.0 0.18.0 0.19.0 0.20.0 0.21.0 0.22.0".split(
      " ",
    );
  expect(FIXTURES.map(({ version }) => version)).toEqual(expect.arrayContaining(versions));
});

describe.each(FIXTURES)("P11: release $version", (fixture) => {
  const isSince = (version: string): boolean =>
    fixture.version.localeCompare(version, "en", { numeric: true }) >= 0;

  test("left a directory that opens whole", () => expectOpens(fixture, "stopped"));

  test("left keys that can be changed, deleted and set again", async () => {
    goBackTo(fixture);
    const dataDir = unpack(fixture, "stopped");
    const listener = await startOn(dataDir);
    const client = await connectTo(listener);
    const more = ["DEL reused", "SET reused again", "INCR counter", "SET deleted 3", "DEL hash"];
    for (const line of more) await client.say(line);
    await listener.close();
    const restarted = await connectTo(await startOn(dataDir));
    expect(await restarted.say("MGET reused counter deleted")).toEqual(["again", "3", "3"]);
    expect(await restarted.say("HGETALL hash")).toEqual([]);
  });

  test("left sessions and keys that still expire", async () => {
    goBackTo(fixture, 2 * DAY_MS);
    const listener = await startOn(unpack(fixture, "stopped"));
    expect(listener.mesh.sessions.open(fixture.ids["plain"]!).status).not.toBe("found");
    expect(await (await connectTo(listener)).say("MGET brief counter")).toEqual([null, "2"]);
  });

  if (isSince("0.6")) {
    test("wrote a backup that restores whole", async () => {
      goBackTo(fixture);
      const listener = await startOn(tempFolder());
      const file = createReadStream(join(fixture.folder, "sessions.backup"));
      const report = await listener.mesh.backups.restore(file.pipe(createGunzip()));
      expect(report).toMatchObject({ full: 0, damaged: 0, newer: 0 });
      await expectWhole(listener, fixture);
    });

    test("left its peers' addresses", () => {
      const file = join(fixture.folder, "peers.json");
      const stored = Object.keys(JSON.parse(readFileSync(file, "utf8")));
      expect(stored).not.toEqual([]);
      expect(new KnownPeers(file, expect.unreachable).addresses).toEqual(stored);
    });
  }

  if (isSince("0.8")) {
    test("crashed, and left a journal that opens whole", async () => {
      expect(existsSync(join(fixture.folder, "crashed/sessions.journal.gz"))).toBe(true);
      expect(fixture.tomcat).toBeDefined();
      await expectOpens(fixture, "crashed");
    });

    test("left its list of machines", () => {
      const { stored } = new MachinesFile(join(fixture.folder, "peers.json"), expect.unreachable);
      expect(stored).toContainEqual(expect.objectContaining({ node: "a", isMachine: true }));
    });
  }

  if (isSince("0.19")) {
    test("gave a browser cookies that still open its session, and name its last write", async () => {
      goBackTo(fixture);
      const { mesh } = await startOn(unpack(fixture, "stopped"));
      const site = express()
        .use(meshSession(mesh, { secret: COOKIE_SECRET }))
        .use(({ session }, response) => void response.json({ id: session.id, value: session }));
      const server = createServer(site);
      whenOver(() => server.close().closeAllConnections());
      const url = `http://127.0.0.1:${await listenOnLoopback(server)}/`;
      const response = await fetch(url, { headers: { cookie: fixture.cookies! } });
      const { id, value } = (await response.json()) as { id: string; value: object };
      expect(value).toMatchObject(BROWSER_SESSION);

      const [, version] = fixture.cookies!.split("; ");
      const cookies = new SignedVersionCookies(new Map([version!.split("=") as [string, string]]), {
        secrets: [COOKIE_SECRET],
        slots: new ProcessCookieSlots("sm.sid"),
      });
      expect(mesh.records.get(mesh.sessions.nameOf(id), "envelope")).toMatchObject({
        revisions: cookies.seenBeyond(id, []),
      });
    });
  }

  if (isSince("0.12")) {
    test("left notes that still hold after a change and a restart", async () => {
      expect(fixture.notedIds).toHaveLength(2);
      goBackTo(fixture);
      const dataDir = unpack(fixture, "crashed");
      const listener = await startOn(dataDir);
      for (const id of fixture.notedIds!) {
        const opened = listener.mesh.sessions.open(id);
        if (opened.status !== "found") throw new Error(opened.status);
        opened.session.value["user"] = { id: 2 };
        (opened.session.value["menu"] as string[]).shift();
        await opened.session.commit();
      }
      await listener.close();
      const restarted = await startOn(dataDir);
      for (const id of fixture.notedIds!) {
        expect(valueOn(restarted.mesh, id)).toEqual({ user: { id: 2 }, menu: ["cake"] });
      }
    });
  }
});
