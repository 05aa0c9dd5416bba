/** The tarball of a release, under the glibc of RHEL 8. */
import { execFileSync } from "node:child_process";
import { machine } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { componentsOf } from "../../../../scripts/components.js";
import { SYSROOT } from "../../../../scripts/portable-lmdb.js";
import { freePort, Program, tempFolder, whenOver } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import { pack } from "../../../kit/packed/packing.js";

test(
  "under glibc 2.28, the portable sidecar keeps a key through a crash, and npm's lmdb is refused",
  { timeout: 900_000 },
  async () => {
    const tree = tempFolder();
    await pack("tarball", tree, ROOT, "--portable");
    execFileSync("sh", ["-c", "tar --strip-components=1 -xzf *.tar.gz"], { cwd: tree });
    expect(componentsOf(tree)).toMatch(/^lmdb\t[^]*^node\t[^]*^preact\t[^]*^ws\t/m);

    const port = String(await freePort());
    const redis = (...words: string[]) => String(execFileSync("redis-cli", ["-p", port, ...words]));
    const serve = (main: string): Program => {
      const loader = machine() === "x86_64" ? "ld-linux-x86-64.so.2" : "ld-linux-aarch64.so.1";
      const libraries = `${SYSROOT}/lib64:${SYSROOT}/../../lib`;
      const flags = ["--redis.listen", `127.0.0.1:${port}`, "--listen.port", "0"];
      const words = [main, "serve", ...flags, "--storage.dataDir", join(tree, "data")];
      const node = ["--library-path", libraries, join(tree, "runtime/node")];
      const env = {
        SESSION_MESH_ID_KEY: "a key of this test that is long enough",
        // After the deadline the reply no longer waits for the disk, and a busy disk misses the default.
        SESSION_MESH_ACK_DEADLINE_MS: "20000",
      };
      const sidecar = new Program(join(SYSROOT, "lib64", loader), [...node, ...words], { env });
      whenOver(() => sidecar.stop());
      return sidecar;
    };

    const control = serve(join(ROOT, "apps/cli/dist/main.js"));
    expect(await control.exited).toBe(78);
    expect(control.output).toContain("SM_CONFIG_GLIBC_TOO_OLD");
    for (const count of ["1\n", "2\n"]) {
      const sidecar = serve(join(tree, "dist/main.js"));
      await sidecar.untilPrinted(/"redis"/);
      expect(redis("incr", "starts")).toBe(count);
      await sidecar.stop();
    }
  },
);
