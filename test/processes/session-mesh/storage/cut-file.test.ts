/** A node reports a truncated storage file without crashing its process. */
import { cpSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { open } from "lmdb";
import { createMesh } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { beforeAll, expect, test } from "vitest";
import { stored, tempFolder, whenOver } from "../../../kit/index.js";
import { sharedFolder } from "../../../kit/runner/shared-setup.js";

const SESSIONS = 500;

const whole = sharedFolder();

beforeAll(async () => {
  const mesh = await createMesh({ storage: createLmdbStorage({ dataDir: whole }), log: () => {} });
  for (let i = 0; i < SESSIONS; i++) {
    await stored(mesh, { text: "x".repeat(1_000) }, { acks: 0 });
  }
  await mesh.close();
});

/** Damages a copy of the file, and starts a node on it. */
async function startOn(damage: (file: string) => void): Promise<number> {
  const dataDir = tempFolder();
  cpSync(whole, dataDir, { recursive: true });
  damage(join(dataDir, "sessions.mdb"));
  const storage = createLmdbStorage({ dataDir });
  const mesh = await createMesh({ storage, log: () => {} });
  const { hot, cold } = mesh.status().sessions;
  await mesh.close();
  return hot + cold;
}

const REFUSAL = /files in .* are damaged.*SM_STORAGE_UNKNOWN/;

test.each([5_000, 8_192, 100_000, 500_000])(
  "a file truncated after %i bytes is refused",
  async (bytes) => {
    await expect(startOn((file) => truncateSync(file, bytes))).rejects.toThrow(REFUSAL);
  },
);

test.each([
  ["is missing", undefined, /did not start: spawn .* ENOENT/],
  ["cannot load a module", '"$NODE" -r no-such-module "$@"', /did not start: .*no-such-module/],
  ["exits without reading", "exit 0", /did not start: exit code 0/],
  ["is killed", '"$NODE" "$@"; kill -KILL $$', /was ended: SIGKILL/],
])("a healthy file is not called damaged if its reader %s", async (_, script, reason) => {
  const { execPath } = process;
  whenOver(() => void (process.execPath = execPath));
  process.execPath = join(tempFolder(), "node");
  if (script)
    writeFileSync(process.execPath, `#!/bin/sh\nNODE='${execPath}'\n${script}\n`, { mode: 0o755 });
  const check = createLmdbStorage({ dataDir: whole }).check?.();
  await expect(check).rejects.toThrow(reason);
  await expect(check).rejects.toThrow("SM_STORAGE_UNAVAILABLE");
});

test("a file that lacks only free pages opens normally", async () => {
  const count = await startOn((file) => {
    const root = open({ path: file, noSubdir: true, maxDbs: 4 });
    const table = root.openDB<Buffer, string>({ name: "sessions", encoding: "binary" });
    root.transactionSync(() => {
      table.putSync("a", Buffer.alloc(200_000));
      table.removeSync("a");
    });
    const { lastPageNumber } = root.getStats() as { lastPageNumber: number };
    expect(statSync(file).size).toBeLessThan(lastPageNumber * 4_096);
    void root.close();
  });
  expect(count).toBe(SESSIONS);
});
