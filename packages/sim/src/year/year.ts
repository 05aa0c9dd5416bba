/**
 * A year without an operator: three nodes with disks serve a shop through a deploy each day, and now
 * and then a crash, a long cut, a wrong clock and an old disk. What they hold must level off.
 */
import { assert, type Bytes, createPrng, type Millis, type Prng } from "@session-mesh/core";
import { type Scenario, scenario } from "../scenario.js";
import { sessionIdOf } from "../users/session-id.js";
import type { Disk, DiskImage } from "../world/disk.js";
import {
  DAY_MS,
  durationOf,
  LIMITS,
  LOGOUT_SHARE,
  REGULAR_DAYS,
  Shop,
  TOMBSTONES_PER_DAY,
  VISITS_PER_DAY,
} from "./shop.js";

/** Each kind of trouble comes back after so many days. */
const CYCLE_DAYS = 30;

/** The days of a cycle. The backup is older than the horizon when it is restored. */
const CALENDAR = { backup: 3, cut: 5, clock: 8, crashes: [12, 20], restore: 26 };

/**
 * A measure has levelled off if its peak in the second half is at most this factor of that in the
 * first.
 */
const GROWTH_MAX = 1.2;

/** The formula may be this far from the median of the run. */
const FORMULA_ERROR_MAX = 0.25;

/**
 * The kiosk's session has 560 names in its life. It keeps the latest, and a vector entry for each
 * process.
 */
const OLDEST_SESSION_BYTES_MAX: Bytes = 10_000;

/** What the sizing page counts for a tombstone. */
const TOMBSTONE_BYTES: Bytes = 40;

export interface YearOptions {
  readonly days: number;
  readonly seed: number;
  readonly onDay?: (report: DayReport) => void;
}

/** The most that any node held at the end of a day. */
export interface DayReport {
  readonly day: number;
  readonly sessions: number;
  readonly tombstones: number;
  /** Sessions at rest and tombstones. */
  readonly memoryBytes: Bytes;
  readonly diskBytes: Bytes;
  readonly oldestSessionBytes: Bytes;
  readonly rememberedDays: number;
}

export interface YearReport {
  readonly loginCount: number;
  /** The formula of the sizing page beside the median of the run. */
  readonly formula: readonly { name: Measure; expected: number; seen: number }[];
}

type Measure = Exclude<keyof DayReport, "day">;

/** Throws a `SimulationFailure` at the first broken promise. */
export function playYear({ days, seed, onDay }: YearOptions): YearReport {
  const year = new Year(seed);
  const reports: DayReport[] = [];
  for (let day = 0; day < days; day++) {
    const report = year.play(day);
    reports.push(report);
    onDay?.(report);
  }
  const settled = reports.slice(CYCLE_DAYS);
  checkLevel(year.mesh, settled);
  return { loginCount: year.shop.loginCount, formula: checkFormula(year.mesh, settled) };
}

class Year {
  readonly mesh: Scenario;
  readonly shop: Shop;
  readonly #random: Prng;
  #backup: DiskImage = new Map();
  /** The node in trouble during this cycle. */
  #victim = "";

  constructor(seed: number) {
    this.#random = createPrng(seed);
    this.mesh = scenario({ nodes: 3, seed, disks: {}, keepsNodeIds: false, limits: LIMITS });
    this.shop = new Shop(this.mesh, this.#random);
  }

  play(day: number): DayReport {
    const { mesh, shop } = this;
    const { names } = mesh.cluster;
    const endMs = mesh.nowMs + DAY_MS;
    const date = day % CYCLE_DAYS;
    if (date === 0) this.#victim = this.#random.pick(names);
    shop.open(day, this.#random.pick(names));
    mesh.run("100ms");
    if (date === CALENDAR.backup) this.#backup = this.#disk(this.#victim).image();
    if (date === CALENDAR.cut) this.#cutForLong(day);
    if (date === CALENDAR.clock) this.#jumpClock(day);
    if (date === CALENDAR.restore) this.#crash(this.#victim, this.#backup);
    if (CALENDAR.crashes.includes(date)) this.#crash(this.#random.pick(names));
    this.#serve(names, VISITS_PER_DAY / 2, DAY_MS / 2);
    for (const node of names) this.#deploy(node);
    this.#serve(names, VISITS_PER_DAY / 2, Math.max(1_000, endMs - mesh.nowMs));
    for (const node of names) shop.check(node);
    mesh.events.length = 0;
    const report = this.#report(day);
    const bytes = report.oldestSessionBytes;
    mesh.that(`the oldest session stays small: ${bytes} bytes`, bytes <= OLDEST_SESSION_BYTES_MAX);
    return report;
  }

  #serve(nodes: readonly string[], visits: number, forMs: Millis): void {
    for (let i = 0; i < visits; i++) {
      this.shop.visit(this.#random.pick(nodes));
      this.mesh.run(durationOf(Math.floor(forMs / visits) + this.#random.range(-20, 21)));
    }
  }

  #deploy(node: string): void {
    const [outcome] = this.mesh.stop(node);
    this.mesh.that(`${node} hands its sessions over (P7)`, outcome?.confirmed === true);
    this.mesh.restart(node).untilReady(node);
  }

  #crash(node: string, image?: DiskImage): void {
    const { mesh } = this;
    mesh.crash(node, { silent: true }).run("2s");
    if (image) this.#disk(node).replace(image);
    this.shop.check(node === "n1" ? "n2" : "n1");
    mesh.restart(node).untilReady(node).run("100ms");
    for (const each of mesh.cluster.names) this.shop.check(each);
  }

  /** A write on one side expires there, while its user keeps the session alive on the other. */
  #cutForLong(day: number): void {
    const { mesh, shop } = this;
    const session = `traveller ${day}`;
    const alone = this.#victim;
    const others = mesh.cluster.names.filter((node) => node !== alone);
    const [first = ""] = others;
    shop.write(first, session, { cart: ["book"] });
    mesh.run("1s").partition([alone], others);
    shop.write(first, session, { address: "Elm Street" });
    for (let i = 0; i < 10; i++) {
      this.#serve(others, 1, DAY_MS / 10);
      mesh.touch(alone, session);
    }
    mesh.heal().run("15s");
    for (const node of mesh.cluster.names) shop.check(node);
    shop.letExpire(session);
  }

  /** A node starts alone with a clock that is two days ahead, and writes before that is corrected. */
  #jumpClock(day: number): void {
    const { mesh, shop } = this;
    const node = this.#victim;
    mesh.crash(node).clock(node, durationOf(2 * DAY_MS));
    mesh.restart(node).run("1s");
    shop.write(node, `early ${day}`, { note: "from the future" });
    mesh.run("1s").clock(node, "0s").run("12s");
    mesh.that(`${node} is ready once its clock is right`, mesh.isReady(node));
    for (const each of mesh.cluster.names) shop.check(each);
    shop.letExpire(`early ${day}`);
  }

  #report(day: number): DayReport {
    const { cluster } = this.mesh;
    const all = cluster.runs().map((run) => {
      const { sessions, history } = run.replica.health();
      const { copies, faults } = run.input((replica) => replica.inspect());
      this.mesh.that(`the totals of ${run.machine} are right: ${faults[0]}`, faults.length === 0);
      // The journal has a limit of its own.
      const records = [...this.#disk(run.machine).checkpointed(run.config.digestKey)];
      return {
        sessions: sessions.hot + sessions.cold,
        tombstones: sessions.tombstones,
        memoryBytes: sessions.bytes + history.tombstoneBytes,
        diskBytes: records.reduce(
          (sum, [session, bytes]) => sum + session.length + bytes.length,
          0,
        ),
        oldestSessionBytes: copies.get(sessionIdOf(this.shop.kiosk))?.bytes ?? 0,
        rememberedDays: history.logoutsRememberedMs / DAY_MS,
      };
    });
    const most = (name: Measure): number => Math.max(...all.map((each) => each[name]));
    return {
      day,
      sessions: most("sessions"),
      tombstones: most("tombstones"),
      memoryBytes: most("memoryBytes"),
      diskBytes: most("diskBytes"),
      oldestSessionBytes: most("oldestSessionBytes"),
      rememberedDays: most("rememberedDays"),
    };
  }

  #disk(node: string): Disk {
    const disk = this.mesh.cluster.diskOf(node);
    assert(disk !== undefined, `${node} has no disk`);
    return disk;
  }
}

function checkLevel(mesh: Scenario, reports: readonly DayReport[]): void {
  const peak = (name: Measure, some: readonly DayReport[]): number =>
    Math.max(...some.map((report) => report[name]));
  const middle = reports.length >> 1;
  for (const name of ["tombstones", "memoryBytes", "diskBytes", "oldestSessionBytes"] as const) {
    const [early, late] = [peak(name, reports.slice(0, middle)), peak(name, reports.slice(middle))];
    mesh.that(`${name} levels off: ${early}, then ${late}`, late <= early * GROWTH_MAX);
  }
}

function checkFormula(mesh: Scenario, reports: readonly DayReport[]): YearReport["formula"] {
  const { idleMs, absoluteMs, clockMarginMs, auditIntervalMs, tombstonesBytesMax } = LIMITS;
  const heldDays = (idleMs * 1.05 + clockMarginMs + 2 * auditIntervalMs) / DAY_MS;
  const tombstones = Math.min(
    (TOMBSTONES_PER_DAY * absoluteMs) / DAY_MS,
    tombstonesBytesMax / TOMBSTONE_BYTES,
  );
  const expectations = [
    // The visitors that do not log out, the regulars, and the kiosk.
    ["sessions", VISITS_PER_DAY * (1 - LOGOUT_SHARE) * heldDays + REGULAR_DAYS + 1],
    ["tombstones", tombstones],
    ["rememberedDays", tombstones / TOMBSTONES_PER_DAY],
  ] as const;
  return expectations.map(([name, expected]) => {
    const values = reports.map((report) => report[name]).sort((a, b) => a - b);
    const seen = values[values.length >> 1] ?? 0;
    const isNear = Math.abs(seen - expected) <= expected * FORMULA_ERROR_MAX;
    mesh.that(`the formula holds for ${name}: ${expected} expected, ${seen} seen`, isNear);
    return { name, expected, seen };
  });
}
