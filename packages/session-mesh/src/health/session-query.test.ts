import { expect, test } from "vitest";
import { idsIn } from "./session-query.js";

const ID = "0123456789ABCDEF0123456789ABCDEF";

test.each([".one", "~one~.two", "~.two"])("finds Tomcat's id before the route %s", (route) => {
  expect(idsIn(`JSESSIONID=${ID}${route}`)).toContain(ID);
});

const OURS = "-Zk3_q9Lw0-aB7xYt5Rr2mNc8VdE1uHs6JgP4oIfKb_T-e0-";
const LONG_NAME = "shop-production-eu-west-1-tomcat-01";

test.each([
  "JSESSIONID=web1~ID",
  "web1~ID.one",
  "JSESSIONID=ID.web.one",
  "JSESSIONID=ID~web~one~.web.two",
  "Cookie: theme=dark; JSESSIONID=web1.example.com~ID~web~one~.web.two; SERVERID=a",
  `JSESSIONID=${LONG_NAME}~ID~one~.two`,
  `JSESSIONID=ID~${LONG_NAME}~.two`,
  "connect.sid=web1~s%3AID.c2lnbmF0dXJl",
])("finds the id in %s", (cookie) => {
  for (const id of [ID, OURS]) expect(idsIn(cookie.replace(/\bID\b|(?<=%3A)ID/, id))).toContain(id);
});

test.each([`~${LONG_NAME}~.two`, `~${LONG_NAME}~example~.two`])(
  "finds an id of the site's own generator before the longer route %s",
  (route) => {
    expect(idsIn(`JSESSIONID=3f2b8c1e7a4d4e9bb6c0${route}`)).toContain("3f2b8c1e7a4d4e9bb6c0");
  },
);

test("takes neither a server's name nor the start of a whole key for an id", () => {
  expect(idsIn(`JSESSIONID=${LONG_NAME}~${OURS}.one`)).not.toContain(LONG_NAME);
  expect(idsIn("shop:sessions:john.doe.7")).not.toContain("shop:sessions:john");
});
