import { execFileSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  realpathSync,
  rmSync,
  statfsSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { RestorableFile } from "./restorable-file.js";
import { ModelTomcat, warOf, write } from "./model-tomcat.suite.js";
import { requireDiskSpace } from "./extra-files.js";
import { ReleaseFiles } from "./release-files.js";
import { type Plan, WarReplacement, type ReplacementFlags } from "./war-replacement.js";

type Options = Partial<ReplacementFlags & Plan & { fileName: string; isResumed: boolean }>;

const textOf = (...path: string[]): string => readFileSync(join(...path), "utf8");
const kept = (path: string): RestorableFile => new RestorableFile(path, dirname(path));

function machineWith(old: string | undefined, parent = tmpdir()) {
  const base = mkdtempSync(join(parent, "rollout-"));
  onTestFinished(() => rmSync(base, { recursive: true }));
  const tomcat = new ModelTomcat(base);
  write(tomcat.contextFile, "<Context/>");
  mkdirSync(dirname(tomcat.war));
  if (old) write(tomcat.war, warOf(old));
  tomcat.start();
  const war = kept(tomcat.war);
  const newBackupFolder = vi.fn(() => mkdtempSync(join(base, "copy-")));
  const layout = {
    user: { ...userInfo(), groups: [] },
    war,
    context: kept(tomcat.contextFile),
    folders: [tomcat.folder],
    compiledPages: [dirname(tomcat.compiledPage)],
    newBackupFolder,
  };
  /** Returns all output. */
  const deploy = async (name: string, options: Options = {}): Promise<string> => {
    const { fileName = "shop", isResumed = false } = options;
    const release = { file: name, bytes: warOf(name), unpackedBytes: 1 };
    const files = new ReleaseFiles({ ...layout, fileName }, release, isResumed);
    const before = (await tomcat.appStatus()).state === "serving" ? await tomcat.page() : undefined;
    const page = { path: "/shop/", isNamed: false, before };
    const plan = {
      app: "/shop",
      page,
      holdsRequests: true,
      isExposedToUsers: false,
      lastStartMs: 0,
      noticeMs: 0,
      judge: undefined,
      beforeChange: async () => {},
      onChange: () => {},
      askIsLast: async () => false,
      ...options,
      flags: { rollback: true, ...options },
    };
    const lines: string[] = [];
    await new WarReplacement(tomcat, files, plan, (line) => lines.push(line))
      .run()
      .catch((error: Error) => lines.push(error.message));
    return lines.join("\n");
  };
  return { base, layout, tomcat, war, newBackupFolder, deploy };
}

const SERVES = /The new release of \/shop serves\.$/;

describe.each([false, true])("with restart: %s", (restart) => {
  test.each<
    [
      old: string | undefined,
      release: string,
      Options,
      output: RegExp,
      runs: string | undefined,
      secondsMax: number,
    ]
  >([
    ["old", "new", {}, SERVES, "new", 5],
    [undefined, "new", {}, SERVES, "new", 5],
    ["throws", "new", {}, SERVES, "new", 5],
    ["500", "new", {}, SERVES, "new", 5],
    ["old", "slow", {}, SERVES, "slow", 75],
    ["old", "503 for 100", {}, SERVES, "503 for 100", 105],
    ["old", "500 for 9", {}, SERVES, "500 for 9", 15],
    ["old", "500 for 20", { wait: 30 }, SERVES, "500 for 20", 25],
    ["old", "flickers", {}, SERVES, "flickers", 35],
    ["404", "404 too", {}, /has started, but no page was seen to work/, "404 too", 5],
    ["old", "500", {}, /answers 500.*ROLLED_BACK/, "old", 20],
    ["old", "404", {}, /answers 404.*ROLLED_BACK/, "old", 20],
    ["old", "503", {}, /after 120 s.*ROLLED_BACK/, "old", 130],
    ["old", "throws", {}, /no database.*ROLLED_BACK/s, "old", 10],
    ["old", "hangs", { wait: 20 }, /after 20 s, starting.*ROLLED_BACK/, "old", 25],
    ["old", "halts", {}, /Tomcat has ended.*ROLLED_BACK/, "old", 25],
    ["old", "other-files", {}, /loaded other files.*ROLLED_BACK/, "old", 10],
    ["old", "superseded", {}, /later version.*ROLLED_BACK/, "old", 10],
    ["api loaded", "api unloaded", {}, /servlet has failed.*ROLLED_BACK/, "api loaded", 10],
    ["api loaded", "api unloaded", { force: true }, /ROLLED_BACK/, "api loaded", 10],
    ["api loaded", "new unloaded", {}, /servlet has failed.*ROLLED_BACK/, "api loaded", 10],
    ["api loaded", "new unloaded", { force: true }, SERVES, "new unloaded", 5],
    ["api unloaded", "api unloaded too", {}, SERVES, "api unloaded too", 5],
    ["api late", "api unloaded", {}, SERVES, "api unloaded", 5],
    ["api loaded", "api late", {}, SERVES, "api late", 5],
    ["throws", "api unloaded", {}, SERVES, "api unloaded", 5],
    [undefined, "api unloaded", {}, /Removed.*ROLLED_BACK/s, undefined, 10],
    ["old", "500", { force: true }, /ROLLED_BACK/, "old", 20],
    [undefined, "500", {}, /Removed.*ROLLED_BACK/s, undefined, 20],
    ["throws", "500", {}, /SM_RELEASE_DOWN/, "throws", 20],
    ["old", "500", { rollback: false }, /\.shop\.war\.old.*SM_RELEASE_LEFT/s, "500", 20],
  ])("from %s to %s with %j says %s", async (old, release, options, output, runs, secondsMax) => {
    const { tomcat, war, newBackupFolder, deploy } = machineWith(old);
    expect(await deploy(release, { ...options, restart })).toMatch(output);
    expect(tomcat.release).toBe(runs);
    if (runs) expect(textOf(tomcat.compiledPage)).toBe(runs);
    expect(tomcat.nowMs()).toBeLessThan(secondsMax * 1_000);
    expect([...tomcat.offered]).not.toContain(release);
    expect(textOf(tomcat.contextFile)).toBe("<Context/>");
    expect(existsSync(war.old)).toBe(options.rollback === false);
    expect(newBackupFolder).not.toHaveBeenCalled();
  });

  test.each([
    ["new", false, /Warning: .* cannot delete.*serves\.$/s, "new"],
    ["other page", false, /^Tomcat's user cannot delete.*\n.*SM_RELEASE_REFUSED/, "old"],
    ["other page", true, /Warning: .* cannot delete.*serves\.$/s, "other page"],
  ])("compiled pages that must stay: %s, forced: %s", async (release, force, output, runs) => {
    // Another user may be unable to reach this one's temporary folder.
    const { base, layout, tomcat, deploy } = machineWith("old", realpathSync("/tmp"));
    if (layout.user.uid === 0) {
      // Root can delete anything.
      layout.user.uid = 65_534;
      execFileSync("chown", ["-R", String(layout.user.uid), base]);
    }
    chmodSync(dirname(tomcat.compiledPage), 0o555);
    const said = await deploy(release, { restart, force });
    chmodSync(dirname(tomcat.compiledPage), 0o755);
    expect(said).toMatch(output);
    expect(tomcat.release).toBe(runs);
  });

  test.each(["throws", "500", "hangs", "new"])("a deploy of %s loses no file", async (release) => {
    const { base, tomcat, deploy } = machineWith("old");
    const { folder } = tomcat;
    write(join(base, "outside/photo"), "photo");
    write(join(folder, "WEB-INF/settings"), "by hand");
    write(join(folder, "uploads/größe"), "first half");
    mkdirSync(join(folder, "empty"), 0o700);
    rmSync(join(folder, "sample"));
    symlinkSync("../../outside", join(folder, "media"));
    tomcat.onLastRequest = () => {
      write(join(folder, `uploads/to-${tomcat.release}`), "last");
      if (tomcat.release === "old") write(join(folder, "uploads/größe"), "whole");
    };
    const output = await deploy(release, { restart });
    const [, backup = ""] = /A copy of them is in (.*)/.exec(output) ?? [];
    expect(readdirSync(backup)).toEqual(["WEB-INF", "empty", "media", "uploads"]);
    expect(textOf(base, "outside/photo")).toBe("photo");
    for (const place of release === "new" ? [backup] : [backup, folder]) {
      expect(["uploads/to-old", "uploads/größe"].map((name) => textOf(place, name))).toEqual([
        "last",
        "whole",
      ]);
      expect(readlinkSync(join(place, "media"))).toBe("../../outside");
      expect(statSync(join(place, "empty")).mode & 0o777).toBe(0o700);
      expect(existsSync(join(place, "sample"))).toBe(false);
    }
    expect(output).toMatch(release === "new" ? /does not have the files/ : /ROLLED_BACK/);
    expect(tomcat.settings).toBe(release === "new" ? "default" : "by hand");
    expect(existsSync(join(folder, "uploads/to-500"))).toBe(release === "500");
  });
});

test.each([false, true])(
  "a rollback restarts Tomcat only to restore a context file (deleted: %s)",
  async (isDeleted) => {
    const { tomcat, deploy } = machineWith("old");
    tomcat.deletesContext = isDeleted;
    expect(await deploy("throws")).toContain("ROLLED_BACK");
    expect([textOf(tomcat.contextFile), tomcat.restarts]).toEqual([
      "<Context/>",
      Number(isDeleted),
    ]);
  },
);

test("a refusal after the copy of uploads names the copy, and leaves the old release", async () => {
  const { tomcat, war, deploy } = machineWith("old");
  write(join(tomcat.folder, "uploads/photo"), "photo");
  const beforeChange = async (hasExtraFiles: boolean): Promise<void> => {
    if (hasExtraFiles) throw new Error("another deploy has begun");
  };
  const output = await deploy("new", { beforeChange });
  expect(output).toMatch(/A copy of them is in .*\nanother deploy has begun$/);
  expect([tomcat.release, war.hasBackup()]).toEqual(["old", false]);
  expect(textOf(tomcat.folder, "uploads/photo")).toBe("photo");
});

test("a WAR that Tomcat has not noticed does not count as serving", async () => {
  const { tomcat, deploy } = machineWith("old");
  expect(await deploy("new", { wait: 1 })).toMatch(/has not started the WAR.*ROLLED_BACK/);
  expect(readFileSync(tomcat.war)).toEqual(warOf("old"));
});

test("a release that has started but is not ready does not count as serving", async () => {
  const { tomcat, deploy } = machineWith("old");
  const appStatus = tomcat.appStatus.bind(tomcat);
  tomcat.appStatus = async () => ({
    ...(await appStatus()),
    ...(tomcat.release === "new" && { status: 503 }),
  });
  expect(await deploy("new")).toContain("ROLLED_BACK");
});

test("a short --wait leaves a slow old release the time to come back", async () => {
  const { deploy } = machineWith("old");
  await deploy("slow");
  expect(await deploy("throws", { wait: 10 })).toContain("ROLLED_BACK");
});

test("a deploy is not called undone if the old page fails afterwards", async () => {
  const { tomcat, deploy } = machineWith("old");
  tomcat.onLastRequest = () => void vi.spyOn(tomcat, "page").mockResolvedValue({ status: 500 });
  expect(await deploy("new")).toContain("SM_RELEASE_DOWN");
});

test("a deploy is not called undone if the files did not come back", async () => {
  const { tomcat, deploy } = machineWith("old");
  write(join(tomcat.folder, "upload"), "");
  vi.spyOn(tomcat, "at").mockImplementation(() => {});
  expect(await deploy("throws")).toContain("SM_RELEASE_FILES_MISSING");
});

test("with a jar of 0.9, files that are not from the WAR need a restart", async () => {
  const { tomcat, deploy } = machineWith("old");
  tomcat.hasOldJar = true;
  expect(await deploy("new")).toMatch(SERVES);
  write(join(tomcat.folder, "WEB-INF/settings"), "by hand");
  expect(await deploy("throws")).toContain("SM_RELEASE_UPLOADS");
  expect(await deploy("throws", { force: true })).toContain("ROLLED_BACK");
  expect(tomcat.settings).toBe("by hand");
});

test("without room for the copy it refuses, or moves the folder aside if that is too late", async () => {
  const { base, tomcat, newBackupFolder, deploy } = machineWith("old");
  const { blocks, bsize } = statfsSync(base);
  newBackupFolder.mockImplementation(() => (requireDiskSpace(base, 2 * blocks * bsize), base));
  tomcat.onLastRequest = () => write(join(tomcat.folder, "upload"), "late");
  const [, aside = ""] = /are only in (.*?), because/.exec(await deploy("new")) ?? [];
  expect(textOf(aside, "upload")).toBe("late");
  tomcat.onLastRequest();
  expect(await deploy("third")).toContain("SM_RELEASE_DISK");
  expect(readFileSync(tomcat.war)).toEqual(warOf("new"));
});

test.each<[string, Options, RegExp]>([
  ["new", { lastStartMs: 70_000 }, /^The last start took 70 s.*--restart.*\nReplaced/],
  ["slow", {}, /^Replaced.*\nThe start has already taken 10 s.*--restart.*\nThe new/],
  ["slow", { lastStartMs: 70_000, holdsRequests: false }, /^Replaced.*\nThe new/],
  ["new", { lastStartMs: 3_000 }, /^Replaced.*\nThe new/],
])(
  "a start of %s with %j gets a warning only if users wait long",
  async (release, options, output) => {
    expect(await machineWith("old").deploy(release, options)).toMatch(output);
  },
);

test.each([
  { isLast: true, restart: false, staysReady: true },
  { isLast: false, restart: false, staysReady: false },
  { isLast: true, restart: true, staysReady: false },
])("a Tomcat stays ready, and the command says so, only if it can and must: %j", async (row) => {
  const { tomcat, deploy } = machineWith("old");
  const output = await deploy("500", { restart: row.restart, askIsLast: async () => row.isLast });
  expect(output).toContain("SM_RELEASE_ROLLED_BACK");
  expect(tomcat.offered.has("500")).toBe(row.staysReady);
  expect(/stays ready.*before it is tested.*holdMs/.test(output)).toBe(row.staysReady);
});

test("a slow start on the last Tomcat gets a warning that does not advise a restart", async () => {
  const options = { holdsRequests: false, askIsLast: async () => true };
  const output = await machineWith("old").deploy("slow", options);
  expect(output).toContain("The start has already taken 10 s.");
  expect(output).not.toContain("--restart");
});

test("the previous WAR outlasts a repeated deploy and a failed one", async () => {
  const { war, deploy } = machineWith("first");
  for (const name of ["second", "third", "third", "throws"]) await deploy(name);
  expect(readFileSync(war.previous)).toEqual(warOf("second"));
  expect(readdirSync(dirname(war.path))).toEqual([".shop.war.previous", "shop", "shop.war"]);
});

test.each([
  [200, "SM_RELEASE_ROLLED_BACK"],
  [404, "SM_RELEASE_DOWN"],
])("if the older parallel version answers %i after a rollback, it says %s", async (status, id) => {
  const { tomcat, deploy } = machineWith(undefined);
  vi.spyOn(tomcat, "page").mockResolvedValue({ status });
  const page = { path: "/shop/", isNamed: false, before: { status: 200 } };
  expect(await deploy("throws", { page })).toContain(id);
});

test("parallel versions keep one previous WAR, which outlasts its version", () => {
  const { base } = machineWith(undefined);
  for (const version of [1, 2]) {
    const name = `shop##${version}.war`;
    write(join(base, "webapps", name), name);
    kept(join(base, `webapps/shop##${version + 1}.war`)).keepAsPrevious(name);
    rmSync(join(base, "webapps", name));
  }
  expect(readdirSync(join(base, "webapps"))).toEqual([".shop.war.previous"]);
  expect(textOf(base, "webapps/.shop.war.previous")).toBe("shop##2.war");
});

test.each(["throws", "500"])("a resumed deploy of %s goes back to the good one", async (name) => {
  const { tomcat, deploy } = machineWith("good");
  await deploy("500", { rollback: false });
  expect(await deploy(name, { isResumed: true })).toContain("ROLLED_BACK");
  expect(tomcat.release).toBe("good");
});

test.each([false, true])(
  "the files of unfinished deploys return (restart: %s)",
  async (restart) => {
    const { base, tomcat, deploy } = machineWith("good");
    const { folder } = tomcat;
    write(join(base, "outside/photo"), "photo");
    symlinkSync("../../outside", join(folder, "media"));
    tomcat.onLastRequest = () => {
      write(join(folder, "WEB-INF/settings"), `of ${tomcat.release}`);
      write(join(folder, `uploads/${tomcat.release}`), "");
    };
    await deploy("500", { restart, rollback: false });
    await deploy("500 too", { restart, rollback: false, isResumed: true });
    expect(await deploy("throws", { restart, isResumed: true })).toContain("ROLLED_BACK");
    expect([tomcat.settings, textOf(folder, "media/photo")]).toEqual(["of good", "photo"]);
    expect(readdirSync(join(folder, "uploads"))).toEqual(["500", "500 too", "good"]);
    expect(readdirSync(dirname(folder))).toEqual(["shop", "shop.war"]);
  },
);

test.each([false, true])(
  "a success names an unfinished copy once (resumed: %s)",
  async (isResumed) => {
    const { tomcat, newBackupFolder, deploy } = machineWith("good");
    write(join(tomcat.folder, "upload"), "");
    await deploy("500", { rollback: false });
    const backup = newBackupFolder.mock.results[0]?.value;
    expect(await deploy("new", { isResumed })).toContain(backup);
    expect(await deploy("third")).not.toContain(backup);
  },
);

test.each([
  ["good", /ROLLED_BACK/],
  ["404 always", /no page was seen to work/],
])("a resumed deploy compares a 404 with the front page of %s", async (old, output) => {
  const { deploy } = machineWith(old);
  await deploy("throws", { rollback: false });
  expect(await deploy("404", { isResumed: true })).toMatch(output);
});

test.each<[string, string, Options, boolean]>([
  ["500", "on the last Tomcat", { askIsLast: async () => true }, true],
  ["500", "without health checks", { isExposedToUsers: true }, true],
  ["500", "behind failing health checks", {}, false],
  ["throws", "on the last Tomcat", { askIsLast: async () => true }, false],
  ["new", "on the last Tomcat", { askIsLast: async () => true }, false],
])(
  "the release %s %s warns of unreadable sessions only if users met it and it is taken back",
  async (name, _, options, warns) => {
    const output = await machineWith("old").deploy(name, options);
    expect(/sessions may now hold.*session-mesh status/.test(output), output).toBe(warns);
  },
);

test("a release serves although Tomcat's locale cannot name an upload", async () => {
  const { tomcat, deploy } = machineWith("old");
  write(join(tomcat.folder, "uploads/März/größe"), "");
  expect(await deploy("new")).toMatch(SERVES);
});

test("the original content of a WAR deployed under another name is kept through later deploys", async () => {
  const { deploy } = machineWith("first");
  await deploy("second", { fileName: "ROOT" });
  const [, original = ""] =
    /first content is in (.*)/.exec(await deploy("third", { fileName: "ROOT" })) ?? [];
  expect(readFileSync(original)).toEqual(warOf("first"));
});

test("a linked WAR is a link again after a rollback, and its target never changes", async () => {
  const { base, tomcat, deploy } = machineWith("old");
  const target = join(base, "shop-1.2.war");
  renameSync(tomcat.war, target);
  symlinkSync(target, tomcat.war);
  expect(await deploy("throws")).toContain(`Its target ${target} is unchanged`);
  // Only Linux, on which the command runs, makes a hard link to a link.
  if (process.platform === "linux") expect(readlinkSync(tomcat.war)).toBe(target);
  expect(await deploy("new")).toMatch(SERVES);
  expect(readFileSync(target)).toEqual(warOf("old"));
});

describe("with a judge", () => {
  const judge = { beforeReplacement: async () => {}, afterStart: async () => undefined };

  test("a refusal leaves no trace of the new WAR", async () => {
    const { tomcat, deploy } = machineWith("first");
    const before = readdirSync(dirname(tomcat.war));
    const beforeReplacement = () => Promise.reject(new Error("it fails its users"));
    expect(await deploy("second", { judge: { ...judge, beforeReplacement } })).toMatch(
      /its users$/,
    );
    expect([readdirSync(dirname(tomcat.war)), tomcat.release]).toEqual([before, "first"]);
  });

  test("a verdict after the start takes the release back before it has had users", async () => {
    const { tomcat, deploy } = machineWith("first");
    const output = await deploy("second", { judge: { ...judge, afterStart: async () => "500s" } });
    expect(output).toMatch(/500s.*SM_RELEASE_ROLLED_BACK/s);
    expect([tomcat.release, tomcat.offered.has("second")]).toEqual(["first", false]);
  });

  test.each([
    [true, 7_000, false],
    [false, 7_000, true],
    [false, 0, false],
  ])(
    "takes Tomcat out early (%s) with a notice of %i ms, if being last is %s",
    async (hasLeft, noticeMs, isLast) => {
      const { tomcat, deploy } = machineWith("first");
      await deploy("second", { judge, noticeMs, askIsLast: async () => isLast });
      expect([tomcat.hasLeft, tomcat.release]).toEqual([hasLeft, "second"]);
    },
  );
});
