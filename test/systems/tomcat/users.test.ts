/** Finds and ends the sessions of plain Tomcats by user, from Java and from the command. */
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { localNode } from "../../../packages/session-mesh/src/command/node-client.js";
import { listUsers } from "../../../packages/session-mesh/src/command/users.js";
import { userInSealed } from "../../../packages/sidecar/src/tomcat/user-names.js";
import { Program, scratchDirectory, until } from "../../kit/index.js";
import { ask, LinkedSidecars } from "../../kit/sidecars/linked-sidecars.js";
import { BUILT, type Sidecar } from "../../kit/sidecars/sidecars.js";
import { Browser } from "./browser.js";
import { portOf } from "./cluster.js";
import { missingFor, type Tomcat, TomcatFactory } from "../../kit/sites/tomcats.js";

const [IN, OUT] = ["hello ada true", "log in, please"];

const scratch = scratchDirectory();
const links = new LinkedSidecars();
let factory: TomcatFactory;
let sidecar: Sidecar;
let one: Tomcat;
let two: Tomcat;

function start(beside: Sidecar): Promise<Tomcat> {
  const keyFile = join(scratch.path, "key");
  const manager = { timeoutMs: 10_000, keyFile, sealed: true, userAttribute: "user" };
  return factory.start(portOf(beside), { manager, hasSecondApp: true });
}

async function logIn(tomcat: Tomcat, path = ""): Promise<Browser> {
  const user = new Browser();
  await user.get(tomcat, `${path}/secure`);
  await user.get(tomcat, `${path}/j_security_check`, { j_username: "ada", j_password: "lovelace" });
  expect((await user.get(tomcat, `${path}/secure`)).text).toBe(IN);
  return user;
}

const seen = async (tomcat: Tomcat, user: Browser, path = "") =>
  (await user.copy().get(tomcat, `${path}/secure`)).text;
const api = async (tomcat: Tomcat, method: string, value = "ada") =>
  (await new Browser().get(tomcat, `/users/${method}?value=${value}`)).text;

/** The exit code and the first line. */
async function command(line: string): Promise<string> {
  const program = new Program(process.execPath, [...BUILT, ...line.split(" "), "--node", "two"]);
  return `${await program.exited} ${program.output.split("\n")[0]}`;
}

afterAll(async () => {
  await Promise.all([links.stop(), factory?.close()]);
  scratch.remove();
});

function containerTests(): void {
  test("the other Tomcat lists FORM logins under their current ids, and ends one or all", async () => {
    const [phone, desk, elsewhere] = [
      await logIn(one),
      await logIn(one),
      await logIn(one, "/second"),
    ];
    await phone.get(one, "regenerate");
    expect(await api(two, "sessionsOf")).toBe(`[${desk.id}, ${phone.id}]`);
    expect(await api(two, "end", desk.id)).toBe("true");
    expect([await seen(one, desk), await seen(one, phone)]).toEqual([OUT, IN]);
    expect(await api(two, "logOut")).toBe("1");
    expect([await seen(one, phone), await seen(one, elsewhere, "/second")]).toEqual([OUT, IN]);
    await elsewhere.get(one, "/second/do/logout");
  });

  test("the command ends a user's sessions in one application, or in all", async () => {
    const [root, second] = [await logIn(one), await logIn(one, "/second")];
    expect(await command("sessions --user ada")).toBe("0 Found 2 live sessions.");
    expect(await command("logout --application /")).toMatch(/^78 .*SM_CLI_APPLICATION/);
    expect(await command("logout --user ada --application /")).toMatch(/^0 Ended 1 session\./);
    expect([await seen(one, root), await seen(one, second, "/second")]).toEqual([OUT, IN]);
    expect(await command("logout --user ada")).toMatch(/^0 Ended 1 session\./);
    expect(await seen(one, second, "/second")).toBe(OUT);
  });

  test("a login that was not indexed is indexed by its next request, or ended by it", async () => {
    const [active, resting] = [await logIn(one), await logIn(one)];
    for (const { id } of [active, resting]) {
      await ask(
        sidecar,
        "MESH.SAVE",
        `tomcat:/:${id}`,
        "1800000",
        "update",
        "DEL",
        "1",
        "mesh:user",
      );
    }
    expect(await seen(two, active)).toBe(IN);
    expect(await api(two, "sessionsOf")).toContain(active.id);
    await api(two, "logOut");
    expect([await seen(two, active), await seen(two, resting)]).toEqual([OUT, OUT]);
  });
}

describe.skipIf(missingFor("10"))("users of Tomcat", { timeout: 180_000 }, () => {
  beforeAll(async () => {
    // A stub would end with the first test.
    process.env["SESSION_MESH_CONTROL_DIR"] = join(scratch.path, "control");
    writeFileSync(join(scratch.path, "key"), "a key that only the Tomcats know");
    factory = new TomcatFactory("10");
    const patient = { ackDeadlineMs: 10_000, limits: { redialDelayMsMax: 200 } };
    sidecar = await links.start({ ...patient, node: "one" });
    const other = await links.start({ ...patient, node: "two" });
    [one, two] = await Promise.all([start(sidecar), start(other)]);
  }, 600_000);

  containerTests();

  test("the index follows `userAttribute`, and a value that is no name fails no request", async () => {
    const user = new Browser();
    await user.get(one, "sign-in?value=bob");
    await user.get(two, "set?name=user&value=Zoë");
    expect(await api(one, "sessionsOf", "bob")).toBe("[]");
    expect(await command("sessions --user Zoë")).toBe("0 Found 1 live session.");
    await user.get(one, "remove?name=user");
    expect(await api(two, "sessionsOf", "Zoë")).toBe("[]");
    expect((await user.get(one, "add?name=user&value=a")).status).toBe(200);
    await until("it warns", () => one.log().includes("SM_TOMCAT_USER_UNKNOWN"));
  });

  test("the command says why a session has ended", async () => {
    const why = (id: string | undefined): Promise<string> =>
      new Promise((resolve) => {
        const line = [...BUILT, "sessions", "--stdin", "--node", "two"];
        execFile(process.execPath, line, (_, out) => resolve(out)).stdin?.end(`JSESSIONID=${id}`);
      });
    const user = await logIn(one, "/second");
    const before = user.id;
    await user.get(one, "/second/do/regenerate");
    const after = user.id;
    expect(await why(before)).toMatch(/^The id of this session of \/second was replaced/);
    expect(await why(after)).toMatch(
      /^Found 1 live session\.\nThe session of \/second is live on two, one/,
    );
    await user.get(one, "/second/do/logout");
    expect(await why(after)).toMatch(/^The session of \/second was logged out/);
    // Neither Tomcat's background round nor the user's return may leave a tombstone.
    const idle = new Browser();
    await idle.get(one, "idle?value=1");
    const { id } = idle;
    await until("it has expired", async () => !(await why(id)).startsWith("Found"));
    await idle.get(one, "set?name=cart&value=tea");
    expect(await why(id)).toMatch(/^The session of \/ expired at .* after 1 idle second\./);
  });

  test("a user in a sealed attribute is listed by name only with Tomcat's key", async () => {
    const user = new Browser();
    await user.get(one, "set?name=user&value=Grace");
    const keys = [readFileSync(join(scratch.path, "key"), "utf8")];
    const list = async (known: string[]) =>
      listUsers(await localNode("one", true), undefined, (login) => userInSealed(login, known));
    expect((await list(["another key", ...keys])).lines[3]).toMatch(/^Grace +\/ +1 /);
    const without = await list([]);
    expect(without.lines.join("\n")).toMatch(/^\(name unreadable\) +\/ [^]*Run it as root/m);
    expect(JSON.stringify(without)).not.toContain(user.id);
  });

  test("a logout during a cut says so, and ends a login beyond it when it heals", async () => {
    await links.cut();
    const beyond = await logIn(one);
    expect(await command("logout --user ada")).toMatch(/^2 .*Not confirmed by one/);
    await beyond.get(one, "regenerate");
    const later = await logIn(one);
    links.heal();
    await until("it has ended", async () => (await seen(one, beyond)) === OUT, 60_000);
    expect(await seen(one, later)).toBe(IN);
  });
});
