import { realpathSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { zipSync } from "fflate";
import { VERSION } from "session-mesh/internal";
import { expect, test, vi } from "vitest";
import { tempFolder } from "../../../../../test/kit/cleanup.js";
import { zipIn } from "./archive.js";
import { reviewTomcat } from "../install/review.js";
import { compiledPagesOf, defaultName, findApplication, isChosenByRoot } from "./application.js";
import { layoutOf } from "../release/layout.js";
import { warOf, write } from "../release/model-tomcat.suite.js";
import { fileAtRiskInOldVersion } from "../release/release-files.js";
import type { RunningTomcat } from "./running-tomcat.js";
import { unpackAll } from "../release/war.js";

vi.mock("./processes.js", async (original) => ({
  ...(await original<object>()),
  runningTomcats: () => [],
}));

const SERVER = `<Server portOffset="100"><Service><Connector port="8080"/>
  <Engine name="Catalina" defaultHost="localhost"><Host name="localhost"/></Engine></Service></Server>`;
const INCLUDING =
  '<!DOCTYPE Server [<!ENTITY all SYSTEM "all.xml">]><Server><!-- &no; -->&all;</Server>';

function tomcatWith(files: Record<string, string>, facts: object[] = []): RunningTomcat {
  const base = realpathSync(tempFolder());
  for (const [name, text] of Object.entries({ "conf/server.xml": SERVER, ...files }))
    write(join(base, name), text);
  return { base, properties: {}, launch: { env: {} }, facts } as unknown as RunningTomcat;
}

test("without a report, the files name the Connector and the WAR", () => {
  const app = findApplication(
    tomcatWith({ "webapps/shop.war": "", "webapps/shop##2.war": "" }),
    "shop.war",
  );
  expect(app).toMatchObject({ connectors: ["http://127.0.0.1:8180"], hasLaterVersion: true });
  expect(isChosenByRoot(app, "war")).toBe(true);
});

test.each([
  [{}, "work/Catalina/localhost/shop"],
  [{ "conf/server.xml": SERVER.replace("<Host", '<Host workDir="all"') }, "all/shop"],
  [{ "conf/Catalina/localhost/shop.xml": '<Context workDir="own"/>' }, "own"],
  [{ "webapps/shop/META-INF/context.xml": "<broken" }, "work/Catalina/localhost/shop"],
])("without a report, the files name the compiled pages (%#)", (files, work) => {
  const app = findApplication(tomcatWith(files), "shop.war", "/shop");
  expect(compiledPagesOf(app)).toBe(join(app.tomcat.base, work, "org/apache/jsp"));
});

test.each([
  [[], "staff@/shop"],
  [[{ instance: "till" }], "till@/shop"],
  [[{}], "/shop"],
])("with the reports %j, an application of a named instance is %s", (facts, name) => {
  const app = findApplication(tomcatWith({}), "shop.war", "/shop");
  const tomcat = { ...tomcatWith({}, facts), properties: { sessionMeshInstance: "staff " } };
  expect(defaultName({ ...app, tomcat })).toBe(name);
});

test.each([SERVER, INCLUDING])(
  "Tomcat's report overrides the files, but gives root no place to write (%#)",
  (server) => {
    const told = {
      host: "localhost",
      appBase: "/srv/apps",
      war: "/srv/shop-1.2.war",
      connectors: ["http://[::1]:1"],
    };
    const facts = { ...told, prefix: "", xmlBase: "/srv/xml", fileName: "shop" };
    const app = findApplication(
      tomcatWith({ "conf/server.xml": server }, [facts]),
      "x.war",
      "/shop",
    );
    expect(app).toMatchObject(told);
    expect([isChosenByRoot(app, "war"), isChosenByRoot(app, "appBase")]).toEqual([false, false]);
  },
);

test.each([
  ["DIRECTORY", { "webapps/shop/index.html": "" }],
  [
    "NOT_UNPACKED",
    {
      "conf/Catalina/localhost/shop.xml": '<Context docBase="../shop"/>',
      "shop/index.html": "",
      "shop.war": "",
    },
  ],
])("a folder that no WAR would replace is refused with %s", (code, files) => {
  expect(() => layoutOf(findApplication(tomcatWith(files), "shop.war"))).toThrow(
    `SM_RELEASE_${code}`,
  );
});

test.each([
  ["true", "shop##2", "upload", true],
  ["true", "shop##2", "WEB-INF/settings", true],
  ["true", "shop##2", "", false],
  ["true", "shop##1", "upload", false],
  ["false", "shop##2", "upload", false],
])(
  "with undeployOldVersions=%s, deploying %s endangers the file %j: %s",
  (flag, release, name, isDoomed) => {
    const server = SERVER.replace("<Host", `<Host undeployOldVersions="${flag}"`);
    const tomcat = tomcatWith({ "conf/server.xml": server });
    const folder = join(tomcat.base, "webapps/shop##1");
    write(`${folder}.war`, warOf("good"));
    unpackAll(`${folder}.war`, folder);
    if (name) write(join(folder, name), "by hand");
    const app = findApplication(tomcat, `${release}.war`);
    const doomed = fileAtRiskInOldVersion(app, { ...userInfo(), groups: [] });
    expect(doomed).toBe(isDoomed ? join(folder, name) : undefined);
  },
);

test("a launch script is skipped, but not the start of a WAR that is cut behind a jar", () => {
  const inner = warOf("inner");
  expect(zipIn(Buffer.concat([Buffer.from("#!/bin/sh\n"), inner]))).toEqual(inner);
  const outer = Buffer.from(zipSync({ "a.jar": inner }, { level: 0 }));
  expect(() => zipIn(outer.subarray(0, outer.indexOf(inner) + inner.length))).toThrow("truncated");
});

test("a Tomcat whose server.xml includes an entity is not checked, instead of ok", () => {
  const review = (server: string): string => {
    const { base } = tomcatWith({ "conf/server.xml": server });
    const names = ["drain/Ports"].map((name) => [
      `sessionmesh/tomcat/internal/${name}.class`,
      new Uint8Array(1),
    ]);
    const manifest = { "META-INF/MANIFEST.MF": Buffer.from(`Implementation-Version: ${VERSION}`) };
    write(
      join(base, "lib/session-mesh-tomcat10.jar"),
      Buffer.from(zipSync({ ...Object.fromEntries(names), ...manifest })),
    );
    return reviewTomcat(base).map(({ result, text }) => `${result} ${text}`)[0] ?? "";
  };
  expect(review("<Server/>")).toMatch(/^ok/);
  expect(review(INCLUDING)).toMatch(/^untested .* &all; was not checked/);
});
