/** P11: today's command on the files that `init` and `tomcat install` of a version have written. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { FIXTURES } from "../../../kit/compat/fixtures.js";
import { ROOT } from "../../../kit/sources.js";
import { PREVIOUS_VERSION } from "./build-previous.js";
import {
  CONTEXT_XML,
  missingForMachine,
  onScratchMachine,
  SERVER_XML,
  TOMCAT_BASE,
} from "./scratch-machine.js";

const missing = missingForMachine();
const MACHINES = FIXTURES.map(({ version, folder }) => ({
  version,
  archive: join(folder, "machine.tar.gz"),
})).filter(({ archive }) => existsSync(archive));

const KEYS = "/etc/session-mesh";
const CONF = `${TOMCAT_BASE}/conf`;
const INSTALL = `session-mesh tomcat install ${TOMCAT_BASE}`;

test("the last version has left a machine", () => {
  expect(MACHINES.map(({ version }) => version)).toContain(PREVIOUS_VERSION);
});

describe.each(MACHINES)("P11: the machine of $version", { timeout: 150_000 }, ({ archive }) => {
  const run = (script: string, skip: (is: boolean, why?: string) => void): string => {
    skip(missing !== undefined, missing);
    return onScratchMachine(ROOT, `tar -xzp\n${script}`, readFileSync(archive)).toString();
  };

  test("starts a sidecar that accepts the password in Tomcat's copy", ({ skip }) => {
    const script = `
      session-mesh serve --config /etc/session-mesh.json >&2 &
      session-mesh status --wait 60 >&2
      redis-cli --no-auth-warning -a "$(cat ${CONF}/session-mesh-password)" SET a 1
      redis-cli GET a`;
    expect(run(script, skip)).toMatch(/^OK\nNOAUTH/);
  });

  test("keeps its keys and settings in another `init` and `tomcat install`", ({ skip }) => {
    const sums = `sha256sum /etc/session-mesh.json ${KEYS}/secret ${KEYS}/*-key ${KEYS}/*-password ${CONF}/*`;
    const script = `
      ${sums} >/run/sums
      session-mesh init --no-start </dev/null
      ${INSTALL}
      sha256sum --check --quiet /run/sums`;
    expect(run(script, skip)).not.toMatch(/Warning|It needs/);
  });

  test("has a token that gives a new machine the same keys", ({ skip }) => {
    const script = `
      mv ${KEYS} /run/keys
      rm /etc/session-mesh.json
      session-mesh join --no-start --address 127.0.0.1 </run/keys/join-token >&2
      for name in secret id-key tomcat-key; do cmp /run/keys/$name ${KEYS}/$name && echo $name; done`;
    expect(run(script, skip)).toBe("secret\nid-key\ntomcat-key\n");
  });

  test("passes a new key on to Tomcat's copy", ({ skip }) => {
    // Without the token, only the stored digest shows that the copy has no key of its own.
    const script = `
      rm ${KEYS}/join-token
      echo a-key-that-replaces-the-first >${KEYS}/tomcat-key
      ${INSTALL} >&2
      cat ${CONF}/session-mesh-key`;
    expect(run(script, skip)).toBe("a-key-that-replaces-the-first\n");
  });

  test("gets Tomcat's files back from `tomcat uninstall`", ({ skip }) => {
    const script = `
      session-mesh tomcat uninstall ${TOMCAT_BASE} >&2
      cat ${CONF}/*`;
    expect(run(script, skip)).toBe(CONTEXT_XML + SERVER_XML);
  });
});
