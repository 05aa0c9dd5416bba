/** What has no counterpart in DeltaManager. The last tests stop a sidecar. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { bundled } from "../../../kit/processes/bundled.js";
import { freePort, Program, tempFolder } from "../../../kit/index.js";
import { connectTo } from "../../../kit/sidecars/resp-connection.js";
import { BUILT, type Sidecar } from "../../../kit/sidecars/sidecars.js";
import { startApache } from "../../../kit/sites/proxies.js";
import { ROOT } from "../../../kit/sources.js";
import { Browser } from "../browser.js";
import { portOf, whilePaused } from "../cluster.js";
import type { Tomcat, TomcatFactory } from "../../../kit/sites/tomcats.js";
import { deploy, isDeployed, redeploy, UNDEPLOY_MS } from "./deploys.suite.js";
import { KEY, managerLine, SIDECAR_PASSWORD } from "./mesh-site.js";
import { heardAfter, openSocket, text, whileHeld } from "./scenario.js";
import { otherHost, realmOf, type Site } from "./site.js";

const PATIENT = { timeout: 20_000 };

interface MeshSite {
  readonly factory: TomcatFactory;
  readonly site: Site;
  readonly sidecars: readonly Sidecar[];
}

/** Applications of the first Tomcat, with Manager lines of their own. */
export async function ownManagers(sidecar: Sidecar): Promise<Record<string, string>> {
  const lines = {
    listed: managerLine(sidecar, 'allow="probe"'),
    "listed-too": managerLine(sidecar, 'application="/listed"'),
    keyless: managerLine(sidecar, 'allow="*"'),
    "short-key": managerLine(sidecar, 'allow="*" keyFile="conf/short.txt"'),
    rotated: managerLine(sidecar, 'allow="*" keyFile="conf/two-keys.txt" application="/"'),
    small: managerLine(sidecar, 'localSessionsMax="3" sessionAttributeNameFilter="[^x].*"'),
    "sealed-keyless": managerLine(sidecar, 'sealed="true"'),
    explicit: managerLine(sidecar, 'allow="probe" explicitAttributes="rows|list"'),
    "wrong-port": `<Manager className="sessionmesh.tomcat.MeshManager" port="${await freePort()}" reconnectMs="0"/>`,
  };
  const descriptors = Object.entries(lines).map(([name, line]) => [
    `conf/Catalina/main/${name}.xml`,
    `<Context docBase="@PROBE@">${line}${realmOf("ada")}</Context>`,
  ]);
  return {
    "conf/short.txt": "secret\n",
    "conf/two-keys.txt": `# The first one signs.\r\na key for the next year\r\n ${KEY} `,
    "conf/Catalina/main/privileged-keyless.xml": `<Context docBase="@PROBE@" privileged="true">
      ${managerLine(sidecar, "")}${realmOf("ada")}</Context>`,
    ...Object.fromEntries(descriptors),
  };
}

export function meshOnly(started: () => MeshSite): void {
  classes(started);
  secrets(started);
  costs(started);
  deploys(started);
  operation(started);
  outages(started);
}

function classes(started: () => MeshSite): void {
  test("a value is read with any class only under its own MAC", async () => {
    const { site, sidecars } = started();
    const [user, other] = [new Browser(), new Browser()];
    await user.get(site[0], "/unsealed/set?name=x&value=seat");
    await user.get(site[0], "/unsealed/set?name=jdk&value=list");
    await other.get(site[0], "/privileged/set?name=y&value=1");
    const redis = await connectTo(sidecars[0]!.address, SIDECAR_PASSWORD);
    const key = `tomcat:/unsealed:${user.id}`;
    const bytesOf = async (field: string): Promise<Buffer> =>
      Buffer.from((await redis.call("HGET", key, field)) as string, "latin1");
    const [signed, list] = [await bytesOf("a:x"), await bytesOf("a:jdk")];
    await redis.call("HSET", key, "a:moved", signed, "a:jdk", list.subarray(0, -32));
    await redis.call("HSET", `tomcat:/privileged:${other.id}`, "a:x", signed);
    expect(await text(user, site[1], "/unsealed/get?name=x")).toBe("seat");
    expect(await text(user, site[1], "/unsealed/get?name=jdk")).toBe("[]");
    expect(await text(user, site[1], "/unsealed/get?name=moved")).toBe("null");
    expect(await text(other, site[1], "/privileged/get?name=x")).toBe("null");
    await redis.call("HSET", key, "a:x", signed.subarray(0, -32));
    expect(await text(user, site[1], "/unsealed/get?name=x")).toBe("null");
    await expect.poll(site[1].log, PATIENT).toContain("not signed with a key of `keyFile`");
  });

  test("each key of the file is accepted, and the first one signs", async () => {
    const [first] = started().site;
    const user = new Browser();
    await user.get(first, "/set?name=x&value=seat");
    await user.get(first, "/rotated/set?name=y&value=seat");
    expect(await text(user, first, "/rotated/get?name=x")).toBe("seat");
    expect(await text(user, first, "/get?name=y")).toBe("null");
  });

  test("a value that is too deep is refused, and an array that is too long is hidden", async () => {
    const { site, sidecars } = started();
    const user = new Browser();
    await user.get(site[0], "/unsealed/set?name=x&value=list");
    expect(await text(user, site[0], "/unsealed/set?name=y&value=deep")).toBe("status 500");
    await expect.poll(site[0].log, PATIENT).toMatch(/it has more (than 1000 )?levels/);
    const redis = await connectTo(sidecars[0]!.address, SIDECAR_PASSWORD);
    const key = `tomcat:/unsealed:${user.id}`;
    const list = Buffer.from((await redis.call("HGET", key, "a:x")) as string, "latin1");
    // An empty ArrayList ends with its size, a block with its capacity, and an end mark.
    list.writeInt32BE(2 ** 30, list.length - 32 - 11);
    await redis.call("HSET", key, "a:x", list);
    expect(await text(user, site[1], "/unsealed/get?name=x")).toBe("null");
    await expect.poll(site[1].log, PATIENT).toContain("far longer than its bytes");
  });

  test("a list in allow admits proxies, primitive types and Tomcat's classes, and no others", async () => {
    const [first] = started().site;
    const user = new Browser();
    for (const path of ["set?name=a&value=proxy", "set?name=b&value=primitive", "csrf/form"]) {
      expect((await user.get(first, `/listed/${path}`)).status).toBe(200);
    }
    expect(await text(user, first, "/listed/set?name=c&value=url")).toBe("status 500");
    await expect
      .poll(first.log, PATIENT)
      .toMatch(/Name java\.net\.URL, or its package.* or set allow="\*" and `keyFile`/);
  });

  test("a realm's principal keeps its class without an entry in allow", async () => {
    const [first] = started().site;
    const user = new Browser();
    await user.get(first, "/listed/login?name=ada");
    expect(await text(user, first, "/listed-too/user")).toBe("ada of sales true");
  });

  test("a missing or weak key is reported at the start", async () => {
    const [first] = started().site;
    expect(first.log()).toContain("without a key, so /keyless can only");
    expect(await text(new Browser(), first, "/keyless/set?name=x&value=seat")).toBe("status 500");
    expect(first.log()).toContain("`keyFile` of the Manager needs keys of at least 16 characters");
    expect(first.log()).not.toContain("sessions of /short-key");
  });

  test("an attribute that stays on its Tomcat is logged once", async () => {
    const [first] = started().site;
    for (const name of ["often", "often", "often", "last"]) {
      await new Browser().get(first, `/plain/set?name=${name}&value=unserializable`);
    }
    await expect.poll(first.log, PATIENT).toContain('Attribute "last"');
    expect(first.log().match(/Attribute "often"/g)).toHaveLength(1);
  });

  test("above localSessionsMax, copies with local attributes are dropped last", async () => {
    const [first] = started().site;
    const users = Array.from({ length: 8 }, () => new Browser());
    const [local, shared] = users as [Browser, Browser];
    for (const user of users) {
      await user.get(first, `/small/set?name=${user === local ? "x" : "y"}&value=1`);
    }
    await expect.poll(first.log, PATIENT).toContain("holds more than 3 sessions");
    expect(await text(local, first, "/small/get?name=x")).toBe("1");
    expect(await text(shared, first, "/small/get?name=y")).toBe("1");
  });
}

function secrets(started: () => MeshSite): void {
  test("no stored field has a cookie, whether in a note, a saved request or an attribute", async () => {
    const { site, sidecars } = started();
    const [signedOn, asked] = [new Browser(), new Browser()];
    const [first, second] = site.map(otherHost) as [Tomcat, Tomcat];
    await signedOn.get(first, "/login?name=grace");
    await signedOn.get(second, "/b/secret/user");
    await signedOn.get(second, "/rename");
    await signedOn.get(first, `/set?name=id&value=${signedOn.id}`);
    asked.cookies.set("remember-me", "the-cookie-of-another-application");
    await asked.get(site[0], "/examples/jsp/security/protected/index.jsp");
    const redis = await connectTo(sidecars[0]!.address, SIDECAR_PASSWORD);
    let stored = "";
    for (const key of (await redis.call("KEYS", "*")) as string[]) {
      const isHash = (await redis.call("TYPE", key)) === "hash";
      stored += String(await redis.call(isHash ? "HGETALL" : "GET", key));
    }
    expect(stored).toMatch(/n:REQUEST/);
    const cookies = [...signedOn.cookies, ...asked.cookies].filter(
      ([name]) => !name.startsWith("mesh"),
    );
    expect(cookies).toHaveLength(5);
    expect(cookies.filter(([, value]) => stored.includes(value))).toEqual([]);
    expect(await text(signedOn, second, "/get?name=id")).toBe(signedOn.id);
  });

  const [ACCEPTED, REFUSED] = ["ada of sales true", "null false"];
  test.each([
    ["", "unsigned", REFUSED],
    ["", "moved", REFUSED],
    ["/privileged", "unsigned", REFUSED],
    ["/privileged", "moved", REFUSED],
    ["/unsealed", "altered", REFUSED],
    ["/unsealed", "unsigned", ACCEPTED],
  ])("in the application '%s', a login that is %s gives %s", async (app, how, seen) => {
    const { site, sidecars } = started();
    const [ada, other] = [new Browser(), new Browser()];
    await ada.get(site[0], `${app}/login?name=ada`);
    await other.get(site[0], `${app}/set?name=x&value=1`);
    expect(await text(ada, site[1], `${app}/user`)).toBe(ACCEPTED);
    const redis = await connectTo(sidecars[1]!.address, SIDECAR_PASSWORD);
    const keyOf = ({ id }: Browser): string => `tomcat:${app || "/"}:${id}`;
    if (how === "unsigned") await redis.call("HDEL", keyOf(ada), "g");
    if (how === "altered") await redis.call("HSET", keyOf(ada), "p", "BASIC\0ada\0user\0admin");
    for (const field of how === "moved" ? ["p", "q", "g"] : []) {
      const value = (await redis.call("HGET", keyOf(ada), field)) as string;
      await redis.call("HSET", keyOf(other), field, Buffer.from(value, "latin1"));
    }
    expect(await text(how === "moved" ? other : ada, site[1], `${app}/user`)).toBe(seen);
  });

  test("a privileged application without a key accepts only its own Tomcat's logins", async () => {
    const { site, sidecars } = started();
    const [ada, other] = [new Browser(), new Browser()];
    await ada.get(site[0], "/privileged-keyless/login?name=ada");
    await other.get(site[0], "/privileged-keyless/set?name=x&value=1");
    const redis = await connectTo(sidecars[0]!.address, SIDECAR_PASSWORD);
    await redis.call("HSET", `tomcat:/privileged-keyless:${other.id}`, "p", "BASIC\0ada\0user");
    expect(await text(other, site[0], "/privileged-keyless/user")).toBe(REFUSED);
    expect(await text(ada, site[0], "/privileged-keyless/user")).toBe(ACCEPTED);
  });

  test("sealed without a key stops the application", () => {
    const log = started().site[0].log();
    expect(log).toContain("(SM_TOMCAT_SEALED_NO_KEY)");
    expect(log).not.toContain("sessions of /sealed-keyless");
  });
}

function costs(started: () => MeshSite): void {
  /** How often three requests that only read the attribute serialize it. */
  async function writesOfReads(app: string): Promise<number> {
    const [first] = started().site;
    const user = new Browser();
    await user.get(first, `${app}/set?name=rows&value=rows`);
    const before = Number(await text(user, first, `${app}/get?name=rows`));
    for (let read = 0; read < 2; read++) await user.get(first, `${app}/get?name=rows`);
    return Number(await text(user, first, `${app}/get?name=rows`)) - before;
  }

  test("an expensive comparison is logged once, and explicitAttributes avoids it", async () => {
    const [first] = started().site;
    expect(await writesOfReads("/explicit")).toBe(0);
    expect(await writesOfReads("")).toBeGreaterThanOrEqual(3);
    await expect.poll(first.log, PATIENT).toContain("`explicitAttributes` of the Manager");
    expect(first.log().match(/reads attribute "rows"/g)).toHaveLength(1);
  });

  test.each([
    ["add?name=cart&value=milk", "[milk]"],
    ["remove?name=cart", "null"],
  ])("P1: a reader that sets its object again does not undo %s", async (write, expected) => {
    const [first, second] = started().site;
    const user = new Browser();
    const read = (tomcat: Tomcat) => text(user, tomcat, "/get?name=cart");
    await user.get(first, "/set?name=cart&value=list");
    const during = async (): Promise<void> => {
      await user.get(second, `/${write}`);
      await read(first);
    };
    expect(await whileHeld(user, first, "cart", during, "hold-and-set-again")).toBe("ok");
    expect([await read(first), await read(second)]).toEqual([expected, expected]);
  });

  test("with explicitAttributes, a change is stored once it is set", async () => {
    const { site, sidecars } = started();
    const user = new Browser();
    await user.get(site[0], "/explicit/set?name=list&value=list");
    const redis = await connectTo(sidecars[0]!.address, SIDECAR_PASSWORD);
    const stored = () => redis.call("HGET", `tomcat:/explicit:${user.id}`, "a:list");
    await user.get(site[0], "/explicit/add?name=list&value=pear");
    expect(await stored()).not.toContain("pear");
    await user.get(site[0], "/explicit/set-again?name=list");
    expect(await stored()).toContain("pear");
  });
}

function deploys(started: () => MeshSite): void {
  test("a Tomcat without the version that made a session serves it with its newest", async () => {
    const [first, second] = started().site.map(otherHost) as [Tomcat, Tomcat];
    const user = new Browser();
    await Promise.all([deploy(first, "mixed##1"), deploy(second, "mixed##2")]);
    await user.get(first, "/mixed/set?name=x&value=1");
    await deploy(first, "mixed##2");
    expect(await text(user, second, "/mixed/version")).toBe("mixed##2");
    expect(await text(user, second, "/mixed/get?name=x")).toBe("1");
    expect(await text(user, first, "/mixed/version")).toBe("mixed##1");
  });

  test("listeners hear an older session begin at its first request here, and expire", async () => {
    const [first, second] = started().site.map(otherHost) as [Tomcat, Tomcat];
    const user = new Browser();
    await Promise.all([deploy(first, "again"), deploy(second, "again")]);
    await user.get(first, "/again/set?name=x&value=1");
    await redeploy(second, "again");
    const pairs = () => text(new Browser(), second, `/again/pairs?value=${user.id}`);
    expect(await pairs()).toBe("");
    await user.get(second, "/again/get?name=x");
    await expect.poll(pairs, PATIENT).toBe("+");
    await user.get(first, "/again/idle?value=1");
    await expect.poll(pairs, PATIENT).toBe("+-");
  });
}

function operation(started: () => MeshSite): void {
  test("the log names the sidecar only once that has answered", () => {
    const log = started().site[0].log();
    expect(log).toContain("sessions of /examples are kept by the sidecar at");
    expect(log).not.toContain("sessions of /wrong-port");
    expect(log).toContain("(SM_TOMCAT_SIDECAR)");
  });

  test("JMX has the attributes that the guide names", async () => {
    const [, names = ""] = /Over JMX, the Manager also reports (.*?)\./.exec(reference()) ?? [];
    const values = [...names.matchAll(/`(\w+)`/g)].map(([, name]) =>
      text(new Browser(), started().site[0], `/jmx?name=${name}&value=/`),
    );
    expect((await Promise.all(values)).join(" ")).toMatch(/^\d+( \d+){6}$/);
  });

  test("the command finds and logs out a JSESSIONID, with its single sign-on", async () => {
    const { site, sidecars } = started();
    const [first, second] = site.map(otherHost) as [Tomcat, Tomcat];
    const user = new Browser();
    await user.get(first, "/login?name=grace");
    await user.get(second, "/b/secret/user");
    const redis = await connectTo(sidecars[1]!.address, SIDECAR_PASSWORD);
    const [, node] = (await redis.call("MESH.INFO")) as string[];
    const run = async (...words: string[]): Promise<string> => {
      const main = bundled("apps/cli", "src/main.ts");
      const command = new Program(process.execPath, [main, ...words, `--node=${node}`]);
      command.child.stdin?.end(`JSESSIONID=${user.id}\n`);
      await command.exited;
      return command.output;
    };
    expect(await run("sessions", "--stdin")).toContain("Found 1 live session.");
    expect(await run("logout")).toContain("Ended 1 session.");
    await heardAfter("destroyed", [second], user.cookies.get("B"), "/b");
    expect(await text(user, second, "/b/secret/user")).toBe("status 401");
  });

  test("the guide's Apache configuration serves pages and WebSockets of both Tomcats", async () => {
    const apache = await startPrintedApache(started().site);
    const user = new Browser();
    await user.get(apache, "/login?name=ada");
    for (let turn = 0; turn < 2; turn++) {
      const socket = await openSocket(user, apache, "/secret/feed");
      expect(await socket.say("hello")).toBe("news for ada");
      socket.close();
    }
    expect(await text(user, apache, "/secret/user")).toBe("ada of sales true");
  });

  test("embedded as Spring Boot does it, Tomcat makes the cluster's ids and shares sessions", async () => {
    const { factory, site, sidecars } = started();
    const files = [KEY, SIDECAR_PASSWORD].map((secret) => {
      const file = join(tempFolder(), "secret.txt");
      writeFileSync(file, Buffer.from(`\ufeff${secret}\r\n`, "utf16le"));
      return file;
    });
    const boot = await factory.startEmbedded([String(portOf(sidecars[0] as Sidecar)), ...files]);
    const user = new Browser();
    await user.get(boot, "/set?name=x&value=seat");
    expect(user.id).toMatch(/^[\w-]{48}$/);
    expect(await text(user, site[1], "/get?name=x")).toBe("seat");
    await boot.kill();
    const folder = "test/systems/tomcat/java/boot/org/springframework/boot/web/embedded/tomcat";
    const source = readFileSync(join(ROOT, folder, "Embedded.java"), "utf8");
    const lines = reference().match(/(MeshManager manager|manager\.set|context\.set).*;/g);
    expect(lines).toHaveLength(5);
    for (const line of lines ?? []) expect(source).toContain(line);
  });
}

function outages(started: () => MeshSite): void {
  test("P5: stale data is marked although a valve read the session first", async () => {
    const { site, sidecars } = started();
    const user = new Browser();
    await user.get(site[0], "/set?name=x&value=1");
    user.cookies.set("mesh-token-more", "1");
    const page = await whilePaused(sidecars.slice(1), () => user.get(site[0], "/get?name=x"));
    expect([page.text, page.headers.get("session-mesh-stale")]).toEqual(["1", "1"]);
  });

  test("P5: a version cookie counts behind sixteen others", async () => {
    const { site, sidecars } = started();
    const user = new Browser();
    await user.get(site[0], "/set?name=x&value=1");
    for (let at = 10; at < 26; at++) user.cookies.set(`mesh-token-0${at}0000`, "expired");
    user.cookies.set("mesh-token-more", "1");
    const page = await whilePaused(sidecars.slice(1), () => user.get(site[0], "/get?name=x"));
    expect([page.text, page.headers.get("session-mesh-stale")]).toEqual(["1", "1"]);
  });

  test("without a sidecar, valves and listeners lead to a 503, and no cookie changes", async () => {
    const { site, sidecars } = started();
    const [user, signedOn, unshared] = [new Browser(), new Browser(), new Browser()];
    await user.get(site[0], "/set?name=x&value=1");
    await signedOn.get(otherHost(site[0]), "/login?name=grace");
    await sidecars[0]?.stop();
    const pages = [
      await user.get(site[0], "/get?name=x"),
      await signedOn.get(otherHost(site[0]), "/b/secret/user"),
    ];
    for (const { status, headers } of pages) {
      expect([status, headers.get("retry-after"), headers.getSetCookie()]).toEqual([503, "1", []]);
    }
    expect(await text(unshared, site[0], "/own/set?name=x&value=1")).toBe("ok");
  });

  test("without a sidecar, an old version is not undeployed", async () => {
    const { site, sidecars } = started();
    await sidecars[0]?.stop();
    for (const name of ["kept##1", "kept##2"]) await deploy(site[0], name);
    await pause(UNDEPLOY_MS);
    expect(isDeployed(site[0], "kept##1")).toBe(true);
  });
}

function reference(): string {
  return readFileSync(join(ROOT, "docs/reference/TOMCAT-MANAGER.md"), "utf8");
}

function guide(): string {
  return readFileSync(join(ROOT, "docs/guides/PROXIES.md"), "utf8");
}

/** Apache with the modules of the guide, and the lines that its command prints. */
async function startPrintedApache([first, second]: Site): Promise<Tomcat> {
  const [, modules = ""] = /^a2enmod ([\w ]+)$/m.exec(guide()) ?? [];
  const command = [...BUILT, "apache", "10.0.0.5", "10.0.0.6", "--app", "/shop"];
  const lines = execFileSync(process.execPath, command, { encoding: "utf8" });
  // The fallback members have a 0 before their ports.
  const own = lines.replace(
    /http:\/\/10\.0\.0\.([56]):(0?)8080/g,
    (_, machine: string, zero: string) =>
      (machine === "5" ? first : second).url.replace(/\d+$/, (port) => zero + port),
  );
  expect(own).not.toContain("10.0.0.");
  const url = await startApache(`authz_host alias ${modules}`, `StartServers 1\n${own}`, "/user");
  return { ...first, url };
}
