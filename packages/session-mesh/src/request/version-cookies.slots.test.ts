/** The names under which version cookies go out: no response undoes another's. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  isVersionCookieName,
  VERSION_COOKIES_MAX,
  type VersionCookie,
  ProcessCookieSlots,
} from "./version-cookies.js";

type SlotCookie = NonNullable<ReturnType<ProcessCookieSlots["issue"]>>;

const ID = "an id";
const NOTHING: ReadonlyMap<string, string> = new Map();

/** A version cookie that holds everything that the replaced ones held, as the adapter's do. */
const making =
  (item: string) =>
  (...replaced: string[]) =>
    [...new Set([...replaced.flatMap((value) => value.split(" ")), item])].join(" ");

/** A browser takes a cookie, and removes the ones that it replaces. */
function take(jar: Map<string, string>, cookie: SlotCookie | undefined): void {
  if (cookie) jar.set(cookie.name, cookie.value);
  for (const name of cookie?.replaces ?? []) jar.delete(name);
}

const jarOf = (...cookies: readonly (VersionCookie | undefined)[]): Map<string, string> =>
  new Map(cookies.flatMap((cookie) => (cookie ? [[cookie.name, cookie.value] as const] : [])));

describe("the name of a version cookie", () => {
  test("is reused when the request carries its latest value", () => {
    const slots = new ProcessCookieSlots("sid");
    const first = slots.issue(ID, NOTHING, making("a"));
    const second = slots.issue(ID, jarOf(first), making("b"));
    expect(second).toEqual({ name: first?.name, value: "a b" });
    expect(slots.issue(ID, jarOf(first), making("c"))?.name).not.toBe(first?.name);
  });

  test("differs for four overlapping responses, and a fifth gets none", () => {
    const slots = new ProcessCookieSlots("sid");
    const overlapping = ["a", "b", "c", "d"].map((item) => slots.issue(ID, NOTHING, making(item)));
    expect(jarOf(...overlapping).size).toBe(4);
    expect(slots.issue(ID, NOTHING, making("e"))).toBeUndefined();
    expect(slots.issue(ID, NOTHING, making("c"))).toEqual(overlapping[2]);
    expect(slots.issue(ID, jarOf(overlapping[1]), making("e"))?.value).toBe("b e");
  });

  test("is replaced by a new one after two responses had the same value", () => {
    const slots = new ProcessCookieSlots("sid");
    const first = slots.issue(ID, NOTHING, making("a"));
    expect(slots.issue(ID, NOTHING, making("a"))).toEqual(first);
    const second = slots.issue(ID, jarOf(first), making("b"));
    expect(second).toMatchObject({ value: "a b", replaces: [first?.name] });
    // The copy of the first cookie has arrived late.
    const third = slots.issue(ID, jarOf(first, second), making("c"));
    expect(third).toEqual({ name: second?.name, value: "a b c", replaces: [first?.name] });
  });

  test("is not used up by pages that send a read beside each write", () => {
    const slots = new ProcessCookieSlots("sid");
    const jar = new Map<string, string>();
    for (let page = 0; page < 3_000; page += 1) {
      const responses = [1, 2].map(() => slots.issue(ID, jar, () => `revision ${page}`));
      for (const cookie of responses) take(jar, cookie);
      expect([...jar.values()]).toEqual([`revision ${page}`]);
      expect(isVersionCookieName(responses[0]?.name as string, "sid")).toBe(true);
    }
  });

  test.each([
    ["keeps a removed cookie", (jar: Map<string, string>, name: string) => jar.set(name, "0")],
    ["ignores removals", () => undefined],
  ])("is replaced only three times for a client that %s", (_, remove) => {
    const processes = [1, 2, 3, 4, 5].map(() => new ProcessCookieSlots("sid"));
    const jar = new Map<string, string>();
    for (let page = 0; page < 100; page += 1) {
      const slots = processes[page % processes.length] as ProcessCookieSlots;
      const responses = [1, 2].map(() => slots.issue(ID, jar, () => `revision ${page}`));
      for (const { name, value, replaces = [] } of responses as SlotCookie[]) {
        jar.set(name, value);
        for (const each of replaces) remove(jar, each);
      }
    }
    expect(jar.size).toBe(processes.length + 3);
    expect([...jar.values()]).toContain("revision 99");
  });

  test("is replaced only three times for a client in which only removed cookies stay", () => {
    const slots = new ProcessCookieSlots("sid");
    const jar = new Map<string, string>();
    for (let login = 0; login < 30; login += 1) {
      for (let page = 0; page < 2; page += 1) {
        const responses = [1, 2].map(() => slots.issue(`id ${login}`, jar, () => `page ${page}`));
        for (const { name, value, replaces = [] } of responses as SlotCookie[]) {
          jar.set(name, value);
          for (const each of replaces) jar.set(each, "0");
        }
      }
      for (const [name, value] of jar) if (value !== "0") jar.delete(name);
    }
    expect(jar.size).toBe(3);
  });

  test("stays while the client has many leftovers, of which a response removes three", () => {
    const slots = new ProcessCookieSlots("sid");
    const first = slots.issue(ID, NOTHING, making("a")) as SlotCookie;
    slots.issue(ID, NOTHING, making("a"));
    const leftovers = [1, 2, 3, 4, 5].map((n) => `${first.name.slice(0, -1)}${n}`);
    const came = jarOf(first, ...leftovers.map((name) => ({ name, value: "a" })));
    const second = slots.issue(ID, came, making("b"));
    expect(second).toEqual({ name: first.name, value: "a b", replaces: leftovers.slice(0, 3) });
  });

  test("is never copied from a request that has made one up", () => {
    const slots = new ProcessCookieSlots("sid");
    const first = slots.issue(ID, NOTHING, making("a"));
    const came = jarOf(first, { name: `${first?.name}, Domain`, value: "x" });
    expect(slots.issue(ID, came, making("b"))).toEqual({ name: first?.name, value: "a b" });
  });

  test("is free again a minute later, and then keeps what the client still brings", () => {
    let nowMs = 0;
    const slots = new ProcessCookieSlots("sid", { nowMs: () => nowMs });
    const first = ["a", "b", "c", "d"].map((item) => slots.issue(ID, NOTHING, making(item)))[0];
    nowMs = 59_999;
    expect(slots.issue(ID, NOTHING, making("e"))).toBeUndefined();
    nowMs = 60_001;
    expect(slots.issue(ID, jarOf(first), making("e"))?.value).toBe("a e");
    expect(slots.issue("another id", NOTHING, making("f"))).toBeDefined();
  });

  test("is specific to one session, one process and one session cookie", () => {
    const [slots, other] = [new ProcessCookieSlots("sid"), new ProcessCookieSlots("sid")];
    const names = [slots, other].flatMap((each) =>
      [ID, "another id"].map((id) => each.issue(id, NOTHING, making("a"))?.name as string),
    );
    expect(new Set(names).size).toBe(4);
    expect(names.every((name) => isVersionCookieName(name, "sid"))).toBe(true);
    expect(
      names.some((name) => isVersionCookieName(name, "id") || isVersionCookieName(name, "sid-")),
    ).toBe(false);
    expect(
      ["sid", "sid-", "sid-9aaaaaa", "sid-0aaaaa"].some((n) => isVersionCookieName(n, "sid")),
    ).toBe(false);
  });

  test("is allocated when only leftovers bring the client to its limit", () => {
    const slots = new ProcessCookieSlots("sid");
    const names = Array.from({ length: VERSION_COOKIES_MAX - 1 }, (_, n) => `sid-0${10 + n}aa01`);
    const others = new Map([...names, "sid-010aa00"].map((name) => [name, "x"]));
    expect(slots.issue(ID, others, making("a"))).toBeDefined();
  });

  test("is not allocated when the client is at its limit", () => {
    const slots = new ProcessCookieSlots("sid");
    const others = new Map(
      Array.from({ length: VERSION_COOKIES_MAX }, (_, index) => [`sid-0${10 + index}aaaa`, "x"]),
    );
    expect(slots.issue(ID, others, making("a"))).toBeUndefined();
  });

  test("is not allocated at the session limit until an entry expires", () => {
    let nowMs = 0;
    const slots = new ProcessCookieSlots("sid", { sessionsMax: 2, nowMs: () => nowMs });
    const issue = (id: string) => slots.issue(id, NOTHING, making("a"));
    expect([issue("1"), issue("2"), issue("3")].map((one) => one !== undefined)).toEqual([
      true,
      true,
      false,
    ]);
    nowMs = 60_001;
    expect(issue("3")).toBeDefined();
  });
});

test("P5: the client keeps the newest revisions in whatever order responses arrive", () => {
  /** Each step: a request goes, the response of a write or a read goes out, or one arrives. */
  const kinds = fc.constantFrom("send", "send", "write", "read", "arrive", "arrive");
  const steps = fc.array(fc.tuple(kinds, fc.nat()), { minLength: 100, maxLength: 300 });
  const slotCountOf = (jar: Map<string, string>) =>
    new Set([...jar.keys()].map((name) => name.slice(0, -2))).size;
  const runs = { whole: 0, cutShort: 0 };
  fc.assert(
    fc.property(steps, (script) => {
      const slots = new ProcessCookieSlots("sid");
      const jar = new Map<string, string>();
      const requests: Map<string, string>[] = [];
      const underWay: SlotCookie[] = [];
      let count = 0;
      let newest = 0;
      for (const [step, pick] of script) {
        if (step === "send") requests.push(new Map(jar));
        else if ((step === "write" || step === "read") && requests.length > 0) {
          const [came] = requests.splice(pick % requests.length, 1) as [Map<string, string>];
          // Three leftovers end P5: see "Late responses" in docs/internals/EXACT-TERMS.md.
          if (came.size - slotCountOf(came) >= 3) return void (runs.cutShort += 1);
          if (step === "write") count += 1;
          const isKnown = [...came.values()].includes(String(count));
          const cookie = isKnown ? undefined : slots.issue(ID, came, () => String(count));
          if (cookie) underWay.push(cookie);
        } else if (step === "arrive" && underWay.length > 0) {
          const [cookie] = underWay.splice(pick % underWay.length, 1) as [SlotCookie];
          take(jar, cookie);
          newest = Math.max(newest, Number(cookie.value));
        }
        expect(Math.max(0, ...[...jar.values()].map(Number))).toBe(newest);
        expect(slotCountOf(jar)).toBeLessThanOrEqual(4);
      }
      runs.whole += 1;
    }),
    // Shrinking such a long script takes minutes.
    { numRuns: 500, endOnFailure: true },
  );
  expect(runs.cutShort).toBeLessThan(runs.whole / 2);
});
