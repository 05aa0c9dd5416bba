import { expect, test } from "vitest";
import { BrowserCookies } from "./browser-cookies.js";
import { Report } from "./report.js";
import { type Page, Site } from "./site.js";
import { LoggedInUser, Visitor } from "./users.js";

const url = new URL("http://shop.test/");
const jar = new BrowserCookies([{ name: "sid", value: "1" }], undefined);
const body = Buffer.from("Please log in");
const GOOD: Page = { url, status: 200, body: Buffer.from("Hello Zoë"), hasNewSession: false };

const PAGES: Record<string, Partial<Page>> = {
  good: {},
  latin1: { body: Buffer.from("Hello Zoë", "latin1") },
  error: { status: 500, failure: "status 500" },
  form: { body },
  empty: { status: 204, body: Buffer.alloc(0) },
  newId: { hasNewSession: true },
  stale: { headers: { "session-mesh-stale": "1" } },
  moved: { url: new URL("/login", url) },
  rewritten: { url: new URL("/;jsessionid=1", url) },
};

const USERS = {
  visitor: () => new Visitor(jar, "Zoë", false),
  "visitor beside a login": () => new Visitor(jar, undefined, true),
  "logged-in user": () => new LoggedInUser(jar, "Zoë", 200),
};

test.each<[keyof typeof USERS, before: string, during: string, anomalies: string]>([
  ["visitor", "good", "good latin1 rewritten", ""],
  ["visitor", "good", "error form stale moved", "failed failed failed failed"],
  ["visitor", "moved", "moved", ""],
  ["visitor", "newId", "good", ""],
  ["visitor", "good newId", "newId", "lost lost"],
  ["visitor beside a login", "good", "newId", "lost"],
  ["visitor beside a login", "good newId good", "newId", ""],
  ["logged-in user", "good", "newId latin1", ""],
  ["logged-in user", "good", "error empty", "failed failed"],
  ["logged-in user", "good", "form form", "lost"],
  ["logged-in user", "form", "good", "failed"],
])("a %s who gets [%s], and [%s] in the deploy, notices [%s]", (who, before, during, anomalies) => {
  const user = USERS[who]();
  const visit = (names: string, isBefore: boolean) =>
    names.split(" ").flatMap((name) => user.judge({ ...GOOD, ...PAGES[name] }, isBefore));
  const noticed = [...visit(before, true), ...visit(during, false)];
  expect(noticed.map(({ kind }) => kind).join(" ")).toBe(anomalies);
});

test.each([
  [0, undefined, [], true],
  [1, "failed", [], true],
  [1, "lost", [], true],
  [1, "lost", ["The command failed."], true],
  [2, undefined, ["The command failed."], true],
  [2, "failed", ["The site fails from the start."], false],
] as const)(
  "verify exits with %i for the anomaly %s and the doubts %j",
  (code, kind, doubts, hasBegun) => {
    const report = new Report(new Site(url, AbortSignal.abort()));
    if (kind) report.add({ kind, status: 200, reason: kind });
    const outcome = report.outcome({ doubts, hasBegun });
    expect(outcome.code).toBe(code);
    expect(outcome.lines.join().includes("Only GET was sent")).toBe(kind !== "failed");
  },
);
