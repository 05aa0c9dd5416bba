import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { zipSync } from "fflate";
import { VERSION } from "session-mesh/internal";
import { afterAll, beforeEach, describe, expect, test, vi } from "vitest";
import { tempFolder, writeFiles } from "../../../../../test/kit/index.js";
import { TOMCAT_KEY_FILE, USERS_FOLDER } from "../../host/layout.js";
import { grant } from "../grant.js";
import { managerLine, managersOf, withManager, withoutManager } from "../local/context-xml.js";
import { findBase, findVersion } from "../local/find.js";
import { installTomcat, uninstallTomcat } from "./install.js";
import { asReported } from "../../machine/tomcat-keys.js";
import { adviceOn, reviewKeys } from "../namesakes.js";
import { refuseSharedLogins, sharedLoginChecks } from "../shared-logins.js";
import { findOverrides } from "../local/overrides.js";
import { reviewTomcat } from "./review.js";
import { pathWarnings } from "./secret-paths.js";
import { earlyConnectors, withLateBinding, withoutLateBinding } from "../local/server-xml.js";

// These stand for a machine after `join` where no Tomcat runs, and for the jars.
vi.mock("../../host/layout.js", async (original) => {
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-etc-"));
  const names = [
    "TOMCAT_KEY_FILE",
    "KEY_COPIES_FOLDER",
    "TOKEN_FILE",
    "USERS_FOLDER",
    "INSTANCES_FOLDER",
  ];
  const paths = Object.fromEntries(names.map((name) => [name, join(folder, name)]));
  return { ...(await original<object>()), ...paths };
});
vi.mock("../../machine/machine.js", () => ({
  readMachineConfig: () => ({
    redis: { listen: [{ host: "127.0.0.1", port: 6_379 }], user: "default" },
  }),
}));
vi.mock("../local/processes.js", async (original) => ({
  ...(await original<object>()),
  runningTomcats: () => [],
}));
vi.mock("session-mesh/internal", async (original) => ({
  ...(await original<object>()),
  findLocalNodes: async () => ({ nodes: [] }),
}));
vi.mock("@session-mesh/tomcat", async (original) => ({
  ...(await original<object>()),
  placeJars: (folder: string) => writeFileSync(join(folder, "session-mesh-tomcat10.jar"), "jar"),
}));

beforeEach(() => writeFileSync(TOMCAT_KEY_FILE, "the key that init has made"));
afterAll(() => rmSync(dirname(TOMCAT_KEY_FILE), { recursive: true }));

const LINE = managerLine({ allow: "*" });

function tomcatWith(files: Record<string, string | Uint8Array>): string {
  const base = tempFolder();
  writeFiles(base, files);
  return base;
}

const zipOf = (name: string, text: string): Uint8Array => zipSync({ [name]: Buffer.from(text) });

describe("context.xml", () => {
  test.each([
    "<Context>\n  <!-- <Manager pathname='x'/> </Context> -->\n</Context>\n<!-- </Context> -->\n",
    '\xef\xbb\xbf<?xml version="1.0"?>\r\n<!-- M\xc3\xbcller, M\xfcller -->\r\n<Context a="b>">\r\n\t</Context >',
    '<Context><Manager pathname=""/></Context>',
    '<Context>\n  <Manager className="a--b">\n    <!-- disk --> <Store/>\n  </Manager>\n</Context>',
    '<!DOCTYPE Context [<!ENTITY db SYSTEM "db.xml">]>\n<Context>&db;</Context>',
  ])("gets one active Manager, and is then restored byte for byte: %j", (text) => {
    const edited = withManager(text, "file", LINE);
    const active = managersOf(edited, "file").map(({ start, end }) => edited.slice(start, end));
    expect(active).toEqual([LINE]);
    expect(withManager(edited, "file", managerLine({}))).toBe(edited);
    expect(withoutManager(edited, "file")).toBe(text);
  });

  test("gets the Manager although it is one empty element", () => {
    expect(withManager('<Context a="b"/>\r\n', "file", LINE)).toBe(
      `<Context a="b">\r\n    ${LINE}\r\n</Context>\r\n`,
    );
  });

  test("keeps a path with markup in it as text", () => {
    const keyFile = '/opt/R&D "ü"/<key>';
    const edited = withManager("<Context/>", "file", managerLine({ keyFile }));
    expect(managersOf(edited, "file")[0]?.attributes["keyFile"]).toBe(keyFile);
  });

  test("is refused if it is malformed, and its content is not printed", () => {
    const edit = (): string =>
      withManager('<Context>\n<Resource password="hunter2">', "file", LINE);
    expect(edit).toThrow(/^Cannot read file \(.*line 2[^\n]*$/);
    expect(edit).not.toThrow("hunter2");
  });
});

test("own Managers and Clusters are found wherever Tomcat reads them, but not in comments", () => {
  const own = "<Context><Manager/></Context>";
  const base = tomcatWith({
    "conf/server.xml":
      '<Server><Service><Engine name="E"><Cluster><Manager/></Cluster><Host name="h" appBase="apps"></Host></Engine></Service></Server>',
    "conf/E/h/admin.xml": own,
    "conf/E/h/quiet.xml": "<Context><!-- <Manager/> --></Context>",
    "apps/blog/META-INF/context.xml": `<Context>${LINE}</Context>`,
    "apps/shop.war": zipOf("META-INF/context.xml", own),
    "apps/plain.war": zipOf("index.html", own),
    "apps/torn.war": "PK",
  });
  expect(findOverrides(base).map(({ kind, file }) => `${kind} ${relative(base, file)}`)).toEqual([
    "cluster conf/server.xml",
    "manager conf/E/h/admin.xml",
    "mesh-manager apps/blog/META-INF/context.xml",
    "manager apps/shop.war",
    "unreadable apps/torn.war",
  ]);
});

test("an application's own Manager does not count if a Context of its Host overrides it", () => {
  const own = "<Context><Manager/></Context>";
  const base = tomcatWith({
    "conf/server.xml": `<Server><Engine name="E"><Host name="other" appBase="apps"/>
      <Host name="h"><Context path="" docBase="ROOT"/></Host></Engine></Server>`,
    "conf/E/h/wiki.xml": "<Context/>",
    "webapps/wiki.war": zipOf("META-INF/context.xml", own),
    "webapps/wiki/META-INF/context.xml": own,
    "webapps/wiki##2/META-INF/context.xml": own,
    "webapps/ROOT/META-INF/context.xml": own,
    "apps/wiki/META-INF/context.xml": own,
  });
  expect(findOverrides(base).map(({ file }) => relative(base, file))).toEqual([
    "apps/wiki/META-INF/context.xml",
    "webapps/wiki##2/META-INF/context.xml",
  ]);
});

test("doctor corrects only a key's path that an update of Tomcat would break", () => {
  const key = "conf/session-mesh-key";
  const [base, old] = [tomcatWith({ [key]: "new" }), tomcatWith({ [key]: "old" })];
  symlinkSync(base, join(old, "link"));
  const warning = (keyFile: string): string =>
    pathWarnings(base, { keyFile, password: "hunter2", port: "7" }).join();
  for (const folder of ["", "${catalina.base}", "/var/lib/tomcat10", join(old, "link")])
    expect(warning(join(folder, key))).toBe("");
  expect(warning("/etc/keys/tomcat")).toBe("");
  expect(warning(join(base, key))).toContain(`keyFile="${key}" password="(as before)" port="7"/>`);
  expect(warning(join(base, key))).not.toContain("differs");
  expect(warning(join(old, key))).toContain("differs");
  rmSync(join(base, key));
  expect(warning(join(old, key))).toContain("First copy");
});

test("install names each application that shares its name with one of another Tomcat", () => {
  const base = tomcatWith({
    "conf/server.xml": `<Server><Service><Engine name="E" defaultHost="h">
      <Host name="h"><Context path="/a/b" docBase="/srv/b"/></Host>
      <Host name="staff" appBase="apps"/></Engine></Service></Server>`,
    "conf/context.xml": `<Context>${LINE}</Context>`,
    "conf/E/h/wiki.xml": `<Context>${managerLine({ application: "notes" })}</Context>`,
    "webapps/ROOT.war": "",
    "webapps/shop##2/index.html": "",
    "webapps/only.war": "",
    "webapps/own/META-INF/context.xml": "<Context><Manager/></Context>",
    "apps/blog.war": "",
  });
  const names = ["/", "/shop", "/a/b", "/wiki", "notes", "/own", "/blog", "staff/blog", "/else"];
  const lines = adviceOn(
    base,
    names.map((name) => ({ name, node: "m5", state: "serving" })),
  );
  expect(lines).toEqual([
    ...["/", "/a/b", "/shop", "notes", "staff/blog"].map((name) => `"${name}" also runs on m5.`),
    expect.stringContaining("`sessionMeshInstance`"),
  ]);
  expect(adviceOn(base, [{ name: "/else", node: "m5", state: "serving" }])).toEqual([]);
});

test("a first install refuses other keys only for an application that it would share", () => {
  const base = tomcatWith({
    "conf/server.xml": `<Server><Service><Engine name="E" defaultHost="h"><Host name="h">
      <Context path="/declared" docBase="/srv/b"><Manager/></Context></Host></Engine></Service></Server>`,
    "conf/context.xml": '<Context><Manager pathname="SESSIONS.ser"/></Context>',
    "webapps/shop.war": zipOf("index.html", ""),
    "webapps/own.war": zipOf("META-INF/context.xml", "<Context><Manager/></Context>"),
  });
  const review = (name: string, keys: string[], state: "serving" | "gone" = "serving") =>
    reviewKeys(base, { file: "tomcat-key", keys: ["old", "new"] }, [
      { name, node: "m5", state, keys: asReported(keys) },
    ]);
  expect(() => review("/shop", ["new"])).toThrow("differ from those of /shop on m5");
  expect(review("/shop", ["new", "old"])).toEqual([]);
  expect(review("/shop", ["new"], "gone")).toEqual([]);
  for (const name of ["/own", "/declared", "/later"])
    expect(review(name, ["new"])).toEqual([expect.stringMatching(/^Warning: /)]);
});

describe("Tomcat's version", () => {
  const withJar = (number: string, more = {}): string =>
    tomcatWith({
      "lib/catalina.jar": zipOf(
        "org/apache/catalina/util/ServerInfo.properties",
        `server.number=${number}\n`,
      ),
      ...more,
    });

  test.each([
    ["9.0.48.0", "9"],
    ["10.1.34.0", "10"],
    ["11.0.2.0", "10"],
  ])("%s gets the jar for %s", (number, line) => {
    expect(findVersion(withJar(number)).line).toBe(line);
  });

  test.each(["8.5.100.0", "9.0.46.0", "10.0.27.0"])("%s is refused", (number) => {
    expect(() => findVersion(withJar(number))).toThrow("Use Tomcat 9.0.48 or later, 10.1 or 11");
  });

  test("comes from web.xml if the jar hides it", () => {
    const base = withJar("", { "conf/web.xml": '<?xml version="1.0"?><web-app\n  version="4.0">' });
    expect(findVersion(base)).toEqual({ version: "9.0", line: "9" });
  });
});

test("a Tomcat is found by its directory or its conf, and nowhere else", () => {
  const base = tomcatWith({ "conf/server.xml": "", "lib/x": "" });
  expect([findBase(`${base}/`), findBase(`${base}/conf`)]).toEqual([base, base]);
  expect(() => findBase(`${base}/lib`)).toThrow("Found no Tomcat");
});

test("doctor tells an upgraded Tomcat what it lacks", () => {
  const base = tomcatWith({
    "conf/server.xml": '<Server><Connector port="8080"/><Engine jvmRoute="a"/></Server>',
    "conf/context.xml": `<Context>${managerLine({ noticeMs: "32000" })}</Context>`,
    "lib/session-mesh-tomcat10.jar": zipOf("Old.class", ""),
  });
  expect(reviewTomcat(base).map(({ result, text }) => `${result} ${text}`)).toEqual([
    expect.stringMatching(/^failed .* lacks bindOnInit.*tomcat install/),
    expect.stringMatching(/^warning .* names no version/),
    expect.stringContaining('add rebindRoute="true"'),
    expect.stringContaining("shutdown.sh 55 -force"),
  ]);
});

describe("doctor compares the jar with its own version", () => {
  const jarOf = (version: string): Uint8Array =>
    zipSync({
      "META-INF/MANIFEST.MF": Buffer.from(`Implementation-Version: ${version}\r\n`),
      "sessionmesh/tomcat/internal/release/DeployFile.class": new Uint8Array(1),
    });
  const current = jarOf(VERSION);

  test.each<[string, Uint8Array[], string[], RegExp]>([
    ["the same", [current], [VERSION], /^ok .* has all that/],
    ["the same, in a stopped Tomcat", [current], [], /^ok .* has all that/],
    ["older", [jarOf("0.16.0")], ["0.16.0"], /^warning .* 0\.16\.0, older .*install --restart/],
    ["older by one digit", [jarOf("0.9.0")], [], /^warning .*older/],
    ["a prerelease", [jarOf(`${VERSION}-rc.1`)], [], /^warning .*older/],
    ["newer", [jarOf("100.0.0")], [], /^warning .* 100\.0\.0, newer .*Upgrade/],
    ["without a version", [jarOf("")], [], /^warning .*names no version/],
    ["truncated", [current.subarray(0, -9)], [], /^warning Cannot read .*tomcat10\.jar/],
    ["beside an older one", [current, jarOf("0.16.0")], [], /^warning .*tomcat9\.jar .*older/],
    ["not loaded yet", [current], ["0.16.0"], /^warning .*still runs .* 0\.16\.0.*Restart/],
    ["elsewhere", [], [], /^untested .*\/lib/],
    ["elsewhere, and older", [], ["0.16.0"], /^warning .* 0\.16\.0, older/],
  ])("%s", (_, jars, loaded, expected) => {
    const files = jars.map((jar, at) => [`lib/session-mesh-tomcat${10 - at}.jar`, jar]);
    const base = tomcatWith({
      "conf/server.xml": "<Server/>",
      "conf/context.xml": `<Context>${managerLine({ drainMs: "0" })}</Context>`,
      ...Object.fromEntries(files),
    });
    expect(reviewTomcat(base, loaded).map(({ result, text }) => `${result} ${text}`)).toEqual([
      expect.stringMatching(expected),
    ]);
  });
});

describe("an installed server.xml that is edited by hand", () => {
  const plain = '<Server><Connector port="8009"/></Server>';
  const { text } = withLateBinding(plain, "file");

  test("stays valid if a Connector's line is commented out", () => {
    const edited = text.replace("<Server>", "$&<!-- ").replace("</Server>", " -->$&");
    expect(earlyConnectors(edited, "file")).toEqual([]);
  });

  test("is restored after an editor has rearranged it", () => {
    const edited = text.replace(/(<Connector) (\S+) (port="8009")/, "\r\n  $1 $3\r\n    $2");
    expect(withoutLateBinding(edited)).toBe(plain);
  });

  test("keeps a value that somebody has chosen since", () => {
    const edited = text.replace("false", "true");
    expect(withoutLateBinding(edited)).toBe(plain.replace("port", 'bindOnInit="true" port'));
  });
});

// Only root on Linux may run the command, which gives files to other users.
describe.skipIf(process.platform !== "linux" || process.getuid?.() !== 0)("tomcat install", () => {
  async function install(context: string): Promise<{ sealed: unknown; output: string }> {
    const base = tomcatWith({
      "conf/server.xml": "<Server/>",
      "conf/web.xml": '<web-app version="6.0">',
      "conf/context.xml": `<Context>${context}</Context>`,
    });
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    await installTomcat(base, {});
    const [manager] = managersOf(readFileSync(join(base, "conf/context.xml"), "utf8"), "file");
    return { sealed: manager?.attributes["sealed"], output: write.mock.calls.join("") };
  }

  test("seals a first installation, and says nothing of older versions", async () => {
    const { sealed, output } = await install("");
    expect(sealed).toBe("true");
    expect(output).not.toContain("0.6");
  });

  test("shows its changes to server.xml, and uninstall takes back only those", async () => {
    const server = `\ufeff<Server><!-- ü <Connector port="8443"/> -->\r\n<Connector\r\nport="8080"/><Connector port="80"/>
      <Connector bindOnInit="false" port="8009"/><Connector port="8010" bindOnInit='true'/>
      <Connector port="8011"></Connector><Engine jvmRoute="a"/></Server>`;
    const base = tomcatWith({
      "conf/server.xml": server,
      "conf/web.xml": '<web-app version="6.0">',
    });
    const read = (name: string): string => readFileSync(join(base, "conf", name), "utf8");
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    await installTomcat(base, {});
    expect(write.mock.calls.join("").match(/\d+ (now has|stays open)/g)).toEqual([
      "8080 now has",
      "8011 now has",
      "80 stays open",
      "8010 stays open",
    ]);
    expect(read("server.xml").match(/<Connector bindOnInit="false"/g)).toHaveLength(3);
    expect(read("context.xml")).toContain('rebindRoute="true"');
    await installTomcat(base, {});
    expect(write).toHaveBeenCalledWith("Nothing changed.\n");
    write.mockClear();
    await uninstallTomcat(base, {});
    expect(write.mock.calls.slice(0, 2).join("")).toMatch(/404.*health check.*log in again/s);
    write.mockClear();
    await uninstallTomcat(base, {});
    expect(write.mock.calls).toEqual([["Nothing changed.\n"]]);
    expect(read("server.xml")).toBe(server);
  });

  test("is undone except for the jar while server.xml names our valve", async () => {
    const base = tomcatWith({
      "conf/server.xml":
        '<Server><Valve className="sessionmesh.tomcat.MeshSingleSignOn"/></Server>',
      "conf/web.xml": '<web-app version="6.0">',
    });
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    await installTomcat(base, {});
    await uninstallTomcat(base, {});
    expect(existsSync(join(base, "lib/session-mesh-tomcat10.jar"))).toBe(true);
    expect(write.mock.calls.join("")).toContain("has a valve of session-mesh, so the jar");
  });

  const SIGN_ON = "org.apache.catalina.authenticator.SingleSignOn";

  function quietTomcat(inHost: string, files: Record<string, string> = {}, port = 8080): string {
    vi.spyOn(process.stdout, "write").mockReturnValue(true);
    return tomcatWith({
      "conf/server.xml": `<Server><Service><Connector port="${port}"/><Engine defaultHost="h">
        <Host name="h">${inHost}</Host></Engine></Service></Server>`,
      "conf/web.xml": '<web-app version="6.0">',
      ...files,
    });
  }
  const serverOf = (base: string): string => readFileSync(join(base, "conf/server.xml"), "utf8");

  test.each([
    `<Valve className="${SIGN_ON}"/><!-- <Valve className="${SIGN_ON}"/> -->`,
    `<Valve cookieName='SSO'\r\n className = '${SIGN_ON}' requireReauthentication="false"></Valve>`,
    '<Valve className="org.apache.catalina.ha.authenticator.ClusterSingleSignOn"/>',
  ])("swaps the valve of single sign-on, and uninstall swaps it back: %j", async (valve) => {
    const base = quietTomcat(valve);
    const before = serverOf(base);
    await installTomcat(base, {});
    await installTomcat(base, {});
    expect(serverOf(base).match(/["']sessionmesh\.tomcat\.MeshSingleSignOn["']/g)).toHaveLength(1);
    expect(JSON.stringify(reviewTomcat(base))).not.toContain("SingleSignOn");
    await uninstallTomcat(base, {});
    expect(serverOf(base)).toBe(before);
    expect(existsSync(join(base, "lib/session-mesh-tomcat10.jar"))).toBe(false);
  });

  test.each([
    `<Valve className="${SIGN_ON}" requireReauthentication="TRUE"/>`,
    `<Valve className="${SIGN_ON}" requireReauthentication="\${strict}"/>`,
    '<Valve className="com.example.OwnSingleSignOn"/>',
  ])("refuses a sign-on that it cannot share, but not an upgrade: %s", async (valve) => {
    const base = quietTomcat(valve);
    await expect(installTomcat(base, {})).rejects.toThrow("SM_SETUP_SIGN_ON");
    expect(existsSync(join(base, "lib"))).toBe(false);
    writeFileSync(join(base, "conf/context.xml"), `<Context>${LINE}</Context>`);
    await installTomcat(base, {});
    expect(serverOf(base)).toContain(valve);
    expect(JSON.stringify(reviewTomcat(base))).toContain("SM_SETUP_SIGN_ON");
  });

  test("leaves the sign-on of a Host on which no application shares its sessions", async () => {
    const valve = `<Valve className="${SIGN_ON}"/>`;
    const own = { "webapps/manager/META-INF/context.xml": "<Context><Manager/></Context>" };
    const base = quietTomcat(valve, own);
    await installTomcat(base, {});
    expect(serverOf(base)).toContain(valve);
  });

  const ROOT = { "webapps/ROOT/index.jsp": "" };

  test.each([
    ["the same path", ROOT, /also opens \/ in/],
    ["no application yet", {}, /also opens any application/],
    ["another path", { "webapps/wiki/index.jsp": "" }, /^accepted/],
    ["a name", { ...ROOT, "conf/catalina.properties": "sessionMeshInstance=staff" }, /^accepted/],
    [
      "a Manager of its own",
      { "webapps/ROOT/META-INF/context.xml": "<Context><Manager/></Context>" },
      /^accepted/,
    ],
  ])("judges a second instance with %s, beside a stopped one", async (_, files, expected) => {
    const [first, second] = [quietTomcat("", ROOT), quietTomcat("", files, 8081)];
    await installTomcat(first, {});
    expect(await refuseSharedLogins(second).then(() => "accepted", String)).toMatch(expected);
    await uninstallTomcat(first, {});
    await refuseSharedLogins(second);
  });

  test("doctor warns of two Tomcats with the same application, until sharing is configured", async () => {
    const [first, update] = [quietTomcat("", ROOT), quietTomcat("", ROOT)];
    for (const base of [first, update]) await installTomcat(base, {});
    expect(await sharedLoginChecks()).toEqual([]);
    await uninstallTomcat(update, {});
    const second = quietTomcat("", ROOT, 8081);
    await installTomcat(second, {});
    expect(await sharedLoginChecks()).toEqual([
      { result: "warning", text: expect.stringContaining("SM_SETUP_SHARED_LOGINS") },
    ]);
    await installTomcat(second, { shareLogins: true });
    await installTomcat(second, {});
    expect(await sharedLoginChecks()).toEqual([]);
  });

  test("passes a new key on, as grant does, but neither undoes a replacement in a copy", async () => {
    const base = tomcatWith({
      "conf/server.xml": "<Server/>",
      "conf/web.xml": '<web-app version="6.0">',
    });
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    const copies = [join(base, "conf/session-mesh-key"), join(USERS_FOLDER, "root/key")];
    const handOut = async (): Promise<string[]> => {
      write.mockClear();
      await installTomcat(base, {});
      grant("root");
      return [...new Set(copies.map((file) => readFileSync(file, "utf8")))];
    };
    await handOut();
    writeFileSync(TOMCAT_KEY_FILE, "short");
    await expect(handOut()).rejects.toThrow("SM_SETUP_TOMCAT_KEY");
    writeFileSync(TOMCAT_KEY_FILE, "the machine's second key");
    expect(await handOut()).toEqual(["the machine's second key"]);

    for (const file of copies) writeFileSync(file, "a key of the copies alone");
    await uninstallTomcat(base, {});
    expect(await handOut()).toEqual(["a key of the copies alone"]);
    expect(write.mock.calls.join("").match(/Warning: .* stays as it is/g)).toHaveLength(2);
    expect((await install("")).output).toMatch(/Warning: .*root\/key has others/);
  });

  test("leaves an upgraded Manager as it is, and says that it takes unsigned logins", async () => {
    const { sealed, output } = await install(LINE);
    expect(sealed).toBeUndefined();
    expect(output).toContain("Logins need no signature");
  });

  test("gives no advice on a Manager that is sealed already", async () => {
    const { sealed, output } = await install(managerLine({ sealed: "true" }));
    expect(sealed).toBe("true");
    expect(output).not.toContain("sealed");
  });
});
