/** Plays one history on one site, and notes what its users see. */
import { type Answer, Browser } from "session-mesh/testing";
import { ACTIONS, type Click, parse } from "./history.js";

const REDIRECTS_MAX = 8;

/** The place of clicks that are not in the line. */
const AFTERWARDS = -1;

/** Where a click has led. The other fields are those of the last page. */
export interface Sight {
  readonly click: Click;
  /** The status of each response, and where it redirects. */
  readonly way: string;
  readonly user?: string | undefined;
  readonly cart?: string | undefined;
}

export interface Visit {
  readonly click: Click;
  readonly server: string;
  /** Such as "POST login". */
  readonly request: string;
}

/** `other` was sent while `held`, of the same browser, waited in the application. */
export interface Overlap {
  readonly held: Visit;
  readonly other: Visit;
  /** How many sights there were before. */
  readonly at: number;
}

interface Page {
  readonly path: string;
  readonly token?: string | undefined;
}

let plays = 0;
let gates = 0;

export class Play {
  readonly sights: Sight[] = [];
  readonly overlaps: Overlap[] = [];
  readonly #urls: readonly string[];
  readonly #setup: string;
  /** Each play has users of its own. */
  readonly #suffix = `-${plays++}`;
  readonly #browsers = new Map<string, Browser>();
  readonly #pages = new Map<string, Page>();
  readonly #held = new Set<Visit>();

  private constructor(setup: string, urls: readonly string[]) {
    this.#setup = setup;
    this.#urls = urls;
  }

  /** `urls` are those of A and B, or one for both. At the end, each browser looks on both. */
  static async of(line: string, urls: readonly string[]): Promise<Play> {
    const { setup, steps } = parse(line);
    const play = new Play(setup, urls);
    const waiting: (() => Promise<void>)[] = [];
    for (const step of steps) {
      if (step === "first") await waiting.shift()?.();
      else if (step === "last") await waiting.pop()?.();
      else if (step.point) waiting.push(await play.#begin(step));
      else await play.#click(step);
    }
    for (const finish of waiting) await finish();
    for (const browser of play.#browsers.keys())
      await play.run(`${browser}1:home/A ${browser}1:home/B`);
    return play;
  }

  /** Goes on with steps that do not overlap, and returns their sights. */
  async run(words: string): Promise<Sight[]> {
    const before = this.sights.length;
    for (const step of parse(`${this.#setup} ${words}`).steps) {
      await this.#click({ ...(step as Click), place: AFTERWARDS });
    }
    return this.sights.slice(before);
  }

  #browser(name: string): Browser {
    if (!this.#browsers.has(name)) this.#browsers.set(name, new Browser());
    return this.#browsers.get(name)!;
  }

  async #click(click: Click): Promise<void> {
    const finish = await this.#begin(click);
    await finish();
  }

  /** Resolves when the request waits or is answered. The result lets the click go on. */
  async #begin(click: Click): Promise<() => Promise<void>> {
    const { path, formAt } = ACTIONS[click.action]!;
    const tab = click.browser + click.tab;
    const shown = this.#pages.get(tab);
    if (formAt && (!shown?.token || (formAt === "login" && shown.path !== "login"))) {
      const action = formAt === "login" ? "form" : "home";
      const servers = click.servers.at(-1)!;
      await this.#click({ ...click, action, servers, point: undefined, isDropped: false });
    }
    const body = formAt && {
      _csrf: this.#pages.get(tab)?.token ?? "",
      username: (click.action.split("login")[1] || "Ann") + this.#suffix,
      password: click.action === "mistype" ? "wrong" : "demo",
      item: String(click.place),
    };
    const finish = await this.#send(click, 0, path, body ? new URLSearchParams(body) : undefined);
    return async () => {
      const answer = await finish();
      if (!click.isDropped) await this.#follow(click, path, answer);
    };
  }

  async #follow(click: Click, path: string, answer: Answer): Promise<void> {
    const way: string[] = [];
    for (let hop = 1; hop <= REDIRECTS_MAX; hop++) {
      this.#browser(click.browser).keep(answer.setCookies);
      const location = answer.headers.get("location");
      way.push(String(answer.status));
      if (!location) break;
      path = location.split(`/${this.#setup}/`)[1]!;
      way.push(path);
      answer = await (await this.#send(click, hop, path))();
    }
    const { user, cart, token }: Record<string, string | undefined> =
      answer.status === 200 && answer.text ? JSON.parse(answer.text) : {};
    if (!ACTIONS[click.action]!.isPoll) {
      this.#pages.set(click.browser + click.tab, { path: path.split("?")[0]!, token });
    }
    this.sights.push({ click, way: way.join(" "), user: user?.replace(this.#suffix, ""), cart });
  }

  async #send(click: Click, hop: number, path: string, body?: URLSearchParams) {
    const letter = click.servers[hop % click.servers.length]!;
    const server = letter === "A" ? this.#urls[0]! : this.#urls.at(-1)!;
    const method = body ? "POST" : "GET";
    const visit = { click, server, request: `${method} ${path.split("?")[0]}` };
    const point = hop === 0 ? click.point : undefined;
    const gate = point && `${point}-${gates++}`;
    // Spring saves a request only for the same host, and never one that asks for JSON alone.
    const headers = {
      "x-forwarded-host": "shop.test",
      "x-forwarded-proto": "http",
      accept: ACTIONS[click.action]!.isPoll ? "application/json" : "text/html,*/*",
      ...(gate && point !== "wire" && { gate }),
    };
    const cookies = this.#browser(click.browser).copy();
    const send = (): Promise<Answer> => {
      this.#noteOverlaps(visit);
      return cookies.get(`${server}/${this.#setup}/${path}`, {
        method,
        headers,
        body: body ?? null,
      });
    };
    if (!gate || point === "wire") return send;

    const answer = send();
    const ask = async (what: string) => (await fetch(`${server}/${what}?${gate}`)).text();
    if ((await ask("held")) === "true") this.#held.add(visit);
    else await answer;
    return async () => {
      this.#held.delete(visit);
      await ask("open");
      return answer;
    };
  }

  #noteOverlaps(other: Visit): void {
    for (const held of this.#held) {
      if (held.click.browser !== other.click.browser) continue;
      this.overlaps.push({ held, other, at: this.sights.length });
    }
  }
}
