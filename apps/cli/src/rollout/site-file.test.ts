import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/kit/cleanup.js";
import { loadSite, type Site, type SiteFlags } from "./site-file.js";

function load(content: string | Buffer | undefined, flags: SiteFlags = {}): Site {
  const folder = tempFolder();
  const file = join(folder, "site.conf");
  if (content !== undefined) writeFileSync(file, content);
  return loadSite(file, flags);
}

test.each([
  ["the guide's lines", 'hosts="a b"\napp=/shop\n'],
  ["blanks and commas", "  hosts = a, b  \n\napp = /shop"],
  ["a comment that touches its quote", 'hosts="a b"# the shop\napp=/shop'],
  ["a shell's lines with comments", "# Ours\nexport hosts='a b' # both\napp=/shop\nsite=\n"],
  ["a byte order mark and CRLF", "\uFEFFhosts=a b\r\napp=/shop\r\n"],
  ["UTF-16", Buffer.from("\uFEFFhosts=a b\r\napp=/shop\r\n", "utf16le")],
  ["text from a word processor", "hosts=“a\u00A0b”\napp=/shop"],
  ["a repeated host", "hosts=a b a\napp=/shop"],
])("reads %s", (_, content) => {
  expect(load(content)).toEqual({ hosts: ["a", "b"], app: "/shop" });
});

test("converts durations, switches and the root application", () => {
  expect(load("hosts=ada@a ::1\napp=ROOT\npause=0\nwait=5m\nsudo=On")).toEqual({
    hosts: ["ada@a", "::1"],
    app: "/",
    pause: 0,
    wait: 300,
    sudo: true,
  });
});

test("a flag overrides its line, and a page overrides the application", () => {
  expect(load("hosts=a b\napp=/shop\npause=12", { hosts: "b", page: "/shop/" })).toEqual({
    hosts: ["b"],
    page: "/shop/",
    pause: 12,
  });
});

test("without hosts, the error suggests lines that are a valid site file", () => {
  expect(() => load(undefined)).toThrow(
    /SM_SITE_HOSTS\)\n\nhosts="10.0.0.5 10.0.0.6"\napp=\/shop$/,
  );
  expect(load('hosts="10.0.0.5 10.0.0.6"\napp=/shop').hosts).toEqual(["10.0.0.5", "10.0.0.6"]);
});

test.each([
  [
    "hosts=a\nstrict=no",
    /`strict` in \S+:2 .*hosts, app, page, site, port, pause, wait, sudo, path, tomcat, proxy\./,
  ],
  ["a b", /site.conf:1 is not a setting/],
  ["hosts=a\nhosts=b", /:2 sets `hosts` again/],
  ['hosts="a b" app=/shop', /:1 has several settings/],
  ["hosts=a b app=/shop", /:1 has several settings/],
  ["hosts=a\napp=/shop; sudo=yes", /:2 has several settings/],
  ["hosts: a", /:1 is not a setting/],
  ["HOSTS=a", /`HOSTS` in/],
  ["hosts=a\ntomcat=tomcat10", /`tomcat`/],
  ["hosts=-oProxyCommand", /`hosts`/],
  ["hosts=a\napp=shop.war", /`app`/],
  ["hosts=a\npause=soon", /`pause`/],
  ["hosts=a\nwait=0", /`wait`/],
  ["hosts=a\nport=80800", /`port`/],
  ["hosts=a\nsite=https://a/shop", /`site`/],
  ["hosts=a\nsudo=maybe", /`sudo`/],
  ["hosts=a\napp=/shop\npage=/", /SM_SITE_APP_AND_PAGE/],
])("refuses %j", (content, message) => {
  expect(() => load(content)).toThrow(message);
});

test("an empty --hosts, as from a job's unset variable, does not select the file's hosts", () => {
  expect(() => load("hosts=a b", { hosts: "" })).toThrow("--hosts has no valid value");
});

test("refuses a file that it cannot read, even with --hosts", () => {
  expect(() => loadSite(tmpdir(), { hosts: "a" })).toThrow("SM_SITE_UNREADABLE");
});
