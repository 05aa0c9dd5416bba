/** The logins that polls and double clicks undo with stock Spring Security, beside a plain server. */
import { setTimeout as sleep } from "node:timers/promises";
import { freePort, inParallel, TcpLink } from "@session-mesh/rig";
import { Browser } from "session-mesh/testing";
import { type Sidecar, startSidecar } from "../kit/sidecars/sidecars.js";
import { BOOT_4, Builder } from "../kit/sites/spring-boot/build.js";
import { withoutStarter } from "../kit/sites/spring-boot/servers.js";
import { Site } from "../kit/sites/spring-boot/site.js";
import { atMost, informative, type Result } from "./result.js";
import { AS_INIT, PASSWORD, untilLinked } from "./set-ups.js";

const POLL_MS = 250;
const SECOND_CLICK_MS_MAX = 400;
const CLIENT_ROUND_TRIP_MS = 30;
const PEER_ROUND_TRIP_MS = 2;
const USERS_AT_ONCE = 2;
const LOGINS_PER_ROUND = 10;

/** Of 100 logins, so many more than on the plain server may be lost. */
const MORE_LOST_MAX = 5;

/** Spreads the logins evenly between two polls. */
const GOLDEN_RATIO = 0.618034;

interface Row {
  readonly name: string;
  readonly hasPolls: boolean;
  readonly isSticky: boolean;
}

const ROWS: readonly Row[] = [
  { name: "polls, sticky", hasPolls: true, isSticky: true },
  { name: "double clicks, sticky", hasPolls: false, isSticky: true },
  { name: "polls, not sticky", hasPolls: true, isSticky: false },
];

export async function lostLoginsBench(logins: number): Promise<Result[]> {
  const links = [await TcpLink.open(await freePort()), await TcpLink.open(await freePort())];
  const [builder, site] = [new Builder(), Site.beside(await startApart(links), PASSWORD)];
  try {
    const properties = { "server.servlet.session.tracking-modes": "cookie" };
    const plainJar = await builder.build(BOOT_4, { editPom: withoutStarter });
    const plain = [(await site.start(plainJar, 0, properties)).url];
    const apps = await site.startBoth(await builder.build(BOOT_4), () => properties);
    const urls = apps.map(({ url }) => url);
    for (const each of [plain, urls]) await countLost(each, ROWS[0]!, 0, 4 * LOGINS_PER_ROUND);
    const results: Result[] = [];
    for (const row of ROWS) {
      let [ours, theirs] = [0, 0];
      for (let first = 0; first < logins; first += LOGINS_PER_ROUND) {
        const end = Math.min(logins, first + LOGINS_PER_ROUND);
        ours += await countLost(row.isSticky ? urls.slice(0, 1) : urls, row, first, end);
        theirs += await countLost(plain, row, first, end);
      }
      const figure = { name: `logins lost of ${logins}: ${row.name}`, unit: "logins", ours };
      const limit = theirs + (logins * MORE_LOST_MAX) / 100;
      const { target, met } = atMost({ ...figure, peer: { name: "", value: limit } });
      const result = informative({ ...figure, peer: { name: "one plain server", value: theirs } });
      results.push(row.isSticky ? { ...result, target, met } : result);
    }
    return results;
  } finally {
    await site.close();
    builder.close();
    for (const link of links) link.close();
  }
}

/** Two sidecars that reach each other only through these links. */
async function startApart(links: readonly TcpLink[]): Promise<Sidecar[]> {
  const sidecars: Sidecar[] = [];
  for (const link of links) {
    link.delayMs = PEER_ROUND_TRIP_MS / 2;
    const seeds = links.slice(0, sidecars.length).map(({ address }) => address);
    const place = { listen: { port: link.portBehind }, advertise: link.address, seeds };
    sidecars.push(await startSidecar({ ...AS_INIT, ...place }));
  }
  for (const { address } of sidecars) await untilLinked(address.port);
  return sidecars;
}

async function countLost(urls: readonly string[], row: Row, first: number, end: number) {
  const phaseOf = (at: number): number => ((first + at) * GOLDEN_RATIO) % 1;
  const kept = await inParallel(end - first, USERS_AT_ONCE, (at) =>
    logIn(new Tab(urls), row, phaseOf(at)),
  );
  return kept.filter((isKept) => !isKept).length;
}

/** Returns whether the user is logged in afterwards. `phase`, from 0 to 1, places the click. */
async function logIn(tab: Tab, { hasPolls }: Row, phase: number): Promise<boolean> {
  const token = /name="_csrf"[^>]* value="([^"]+)"/.exec(await tab.go("/account"))![1]!;
  const form = new URLSearchParams({ username: "ada", password: "demo", _csrf: token });
  if (hasPolls) {
    const polls = [tab.go("/account")];
    const timer = setInterval(() => polls.push(tab.go("/account")), POLL_MS);
    await sleep(POLL_MS * phase);
    await tab.go("/login", form);
    clearInterval(timer);
    await Promise.all(polls);
  } else {
    const click = { isAnswered: false, isDropped: false };
    const first = tab.go("/login", form, click);
    await sleep(SECOND_CLICK_MS_MAX * phase);
    click.isDropped = !click.isAnswered;
    await Promise.all([first, click.isDropped && tab.go("/login", form)]);
  }
  return (await tab.go("/account")) === "ada";
}

/** A request takes the cookies when it leaves, and its answer's cookies count when they arrive. */
class Tab {
  readonly #browser = new Browser();
  readonly #urls: readonly string[];

  constructor(urls: readonly string[]) {
    this.#urls = urls;
  }

  /** Follows redirects, and returns the last page. */
  async go(
    path: string,
    form?: URLSearchParams,
    click = { isAnswered: false, isDropped: false },
  ): Promise<string> {
    const url = this.#urls[Math.floor(Math.random() * this.#urls.length)] + path;
    const sender = this.#browser.copy();
    await sleep(CLIENT_ROUND_TRIP_MS / 2);
    const { status, headers, setCookies, text } = await sender.get(url, {
      headers: { accept: "text/html,*/*" },
      ...(form && { method: "POST", body: form }),
    });
    if (status >= 500) throw new Error(`${url} answers ${status}`);
    await sleep(CLIENT_ROUND_TRIP_MS / 2);
    if (click.isDropped) return "";
    click.isAnswered = true;
    this.#browser.keep(setCookies);
    const location = headers.get("location");
    return location ? this.go(new URL(location, url).pathname) : text;
  }
}
