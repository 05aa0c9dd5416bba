/**
 * Spring Security with the starter, on one server and on two, beside one plain server.
 * SESSION_MESH_FUZZ_SEED and SESSION_MESH_FUZZ_RUNS try other histories, and HISTORY plays one.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { MINUTES } from "@session-mesh/rig";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { IS_EXHAUSTIVE } from "../../kit/runner/repetition.js";
import { ROOT } from "../../kit/sources.js";
import { FUZZ_SEED } from "../../kit/fuzz/seeds.js";
import { BOOTS, Builder } from "../../kit/sites/spring-boot/build.js";
import { type Allowance, ALLOWANCES, compare, show } from "./histories/compare.js";
import { draw, SETUPS } from "./histories/history.js";
import { Play } from "./histories/play.js";
import { type Servers, startServers } from "../../kit/sites/spring-boot/servers.js";
import { missing, Site } from "../../kit/sites/spring-boot/site.js";

const RUNS = Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? (IS_EXHAUSTIVE ? 500 : 50));

/** These go as on the plain server, without any allowance. */
const EXACT = [
  // After a double click that has failed, the next form works.
  ...SETUPS.map((setup) => `${setup} a1:add/A a1:login/A! a1:login/BA a1:home/B a1:login/AB`),
  // Two overlapping logins on one server keep the login and the cart.
  "usual a1:add/A a1:login/A@before! a1:login/A@before last first",
  "usual a1:add/A a1:login/A@before a2:login/A@before last first",
  // A poll with the old id replaces the cookie only if it creates a session.
  "usual a1:add/A a2:badge/B@wire a1:login/A first",
  "usual a1:add/A a2:ping/B@wire a1:login/A first",
  "usual a1:own/AB a1:login/BA a1:add/AB a1:logout/BA a1:own/AB",
  "single a1:login/A b1:login/B a1:own/AB a1:login/A b1:own/A",
  "refuse a1:login/A b1:login/B a1:logout/B b1:login/A",
  // The guide's advice against FIRST_USE.
  "touch a1:login/A a2:home/A@after a1:home/B first a1:add/B a2:add/A",
  "touch a1:form/A a1:login/AB@after a2:ping/A first a2:badge/A@after a1:add/B first",
];

/** For each allowance, a history that needs it. */
const EXCUSED: Record<Allowance, string> = {
  UNSEEN: "usual a1:add/A a2:ping/B@early a1:login/A first",
  SAME_ATTRIBUTE: "usual a1:add/A a1:add/A@after a2:add/B first",
  FIRST_USE: "usual a1:form/A a2:badge/A@after a1:add/B first",
  LATE_WRITE: "usual a1:add/A a1:add/B@after a2:login/A first",
  LATE_LOGOUT: "usual a1:add/A a2:add/B@before a1:logout/A first",
  SIBLING: "usual a1:add/A a2:login/B@early a1:login/A first",
  BOTH_PASS: "migrate a1:login/A@before a2:login/A@after first first",
};

test("each allowance of the histories names a rule or a row of the manual", () => {
  const manual = ["TOMCAT-MANAGER", "SPRING-BOOT-STARTER", "KNOWN-LIMITS"]
    .map((page) => readFileSync(join(ROOT, `docs/reference/${page}.md`), "utf8"))
    .join("\n");
  expect(Object.values(ALLOWANCES).filter((name) => !manual.includes(`**${name}.** `))).toEqual([]);
});

const isSame = (one: Play, other: Play): boolean =>
  String(one.sights.map(show)) === String(other.sights.map(show));

/** Whatever has happened, a fresh form logs the user in, and a logout holds on both servers. */
async function faultsOfRecovery(play: Play): Promise<string[]> {
  await play.run("a1:form/B");
  const sights = await play.run("a1:loginEve/AB a1:own/B a1:logout/A a1:own/B");
  const users = sights.map(({ user }) => user).join(" ");
  return users === "Eve Eve null null" ? [] : [`afterwards: ${sights.map(show).join("; ")}`];
}

describe.skipIf(missing).each(BOOTS)("histories on Boot %s", { timeout: 30 * MINUTES }, (boot) => {
  let builder: Builder;
  let site: Site;
  let servers: Servers;

  beforeAll(async () => {
    builder = new Builder();
    site = await Site.open();
    servers = await startServers(builder, site, boot);
  }, 10 * MINUTES);
  afterAll(async () => {
    await site?.close();
    builder?.close();
  });

  const playAll = (line: string): Promise<[Play, Play, Play]> =>
    Promise.all([
      Play.of(line, servers.plain),
      Play.of(line, servers.one),
      Play.of(line, servers.two),
    ]);

  test.for(EXACT)("%s goes as on a plain server", async (line) => {
    const [plain, ...ours] = await playAll(line);
    for (const each of ours) expect(each.sights.map(show)).toEqual(plain.sights.map(show));
  });

  test.for(Object.entries(EXCUSED))("%s excuses only an overlap", async ([name, line]) => {
    // The other server may learn of a change in time, and then nothing differs.
    let [plain, , ours] = await playAll(line);
    for (let left = 20; left > 0 && isSame(plain, ours); left--)
      [plain, , ours] = await playAll(line);
    const found = compare(line, plain, ours);
    expect(found.faults).toEqual([]);
    expect(found.allowed).toContain(name);
    expect(compare(line, plain, { sights: ours.sights, overlaps: [] }).faults).not.toEqual([]);

    // The canaries: junk always fails, and so does another user while the comparison lasts.
    const last = ours.sights.at(-1)!;
    for (const change of [{ cart: "99" }, ...(found.isComplete ? [{ user: "Eve" }] : [])]) {
      const sights = [...ours.sights.slice(0, -1), { ...last, ...change }];
      expect(compare(line, plain, { sights, overlaps: ours.overlaps }).faults).not.toEqual([]);
    }
  });

  test("drawn ones differ only as the manual allows", async () => {
    const drawn = Array.from({ length: RUNS }, (_, at) => draw(FUZZ_SEED + at));
    const lines = process.env["HISTORY"] ? [process.env["HISTORY"]] : drawn;
    const failures: string[] = [];
    const counts: Record<string, number> = {};
    for (const line of lines) {
      const [plain, one, two] = await playAll(line);
      for (const [where, ours] of Object.entries({ one, two })) {
        const { faults, allowed, isComplete } = compare(line, plain, ours);
        faults.push(...(await faultsOfRecovery(ours)));
        if (faults.length > 0) failures.push(`HISTORY='${line}' on ${where}: ${faults.join("; ")}`);
        for (const each of [...allowed, ...(isComplete ? [] : ["cut short"])]) {
          counts[`${each} on ${where}`] = (counts[`${each} on ${where}`] ?? 0) + 1;
        }
      }
    }
    console.info(`Allowed differences in ${lines.length} histories:`, counts);
    expect(failures).toEqual([]);
  });

  test("a login that is kept after logOut counts for maximumSessions, if it is registered", async () => {
    const line = "single a1:login/A a1:password/A a1:own/B b1:login/B a1:ownPing/A";
    const { sights } = await Play.of(line, servers.two);
    const own = sights.filter(({ click }) => click.action.startsWith("own"));
    expect(own.map(({ way }) => way)).toEqual(["200", "302 login?expired 200"]);
  });
});
