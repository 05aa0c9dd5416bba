/**
 * What two browsers do, in one line: a set-up of variants/histories, and then steps.
 *
 *     a1:add/BA           tab 1 of browser a posts to server B, and follows the redirect on A
 *     a1:login/A@before   the request waits at that point in the application
 *     a1:login/A@wire!    it is delayed before the server, and the browser ignores its answer
 *     first, last         the oldest or the newest waiting request goes on
 */
import { createPrng } from "@session-mesh/core";

export const SETUPS = ["usual", "touch", "single", "refuse", "migrate", "cookie"];

/** These have `maximumSessions(1)`. */
export const LIMITED = ["single", "refuse", "migrate"];

export interface Action {
  readonly path: string;
  /** The page that a tab loads first if it shows no form to post. */
  readonly formAt?: string;
  readonly isPoll?: boolean;
}

export const ACTIONS: Readonly<Record<string, Action>> = {
  home: { path: "home" },
  own: { path: "own/page" },
  form: { path: "login" },
  add: { path: "add", formAt: "home" },
  login: { path: "login", formAt: "login" },
  loginBob: { path: "login", formAt: "login" },
  loginEve: { path: "login", formAt: "login" },
  mistype: { path: "login", formAt: "login" },
  logout: { path: "logout", formAt: "home" },
  password: { path: "own/password" },
  badge: { path: "badge", isPoll: true },
  ping: { path: "ping", isPoll: true },
  ownPing: { path: "own/ping", isPoll: true },
};

export interface Click {
  /** Its place in the line. It is also the item that `add` puts into the cart. */
  readonly place: number;
  readonly browser: string;
  readonly tab: string;
  readonly action: string;
  /** A letter for each request in turn. A form that is loaded first takes the last one. */
  readonly servers: string;
  readonly point: string | undefined;
  readonly isDropped: boolean;
}

export type Step = Click | "first" | "last";

export function parse(line: string): { setup: string; steps: Step[] } {
  const [setup, ...words] = line.split(" ");
  return { setup: setup!, steps: words.map(parseStep) };
}

function parseStep(word: string, place: number): Step {
  if (word === "first" || word === "last") return word;
  const [, browser, tab, action, servers, point, drop] =
    /^([a-z])(\d):(\w+)\/([AB]+)(?:@(wire|early|before|after))?(!)?$/.exec(word) ?? [];
  if (!action || !ACTIONS[action]) throw new Error(`${word} is not a step`);
  return {
    place,
    browser: browser!,
    tab: tab!,
    action,
    servers: servers!,
    point,
    isDropped: !!drop,
  };
}

const POLLS = "badge badge ping ownPing";
const CLICKS = "home own own add add add login login login loginBob mistype logout";

export function draw(seed: number): string {
  const random = createPrng(seed);
  const oneOf = (words: string): string => random.pick(words.split(" "));
  const on = (): string => `/${oneOf("A B")}${oneOf("A B")}${oneOf("A B")}`;
  const held = (): string => `${on()}@${oneOf("wire early before after after")}`;
  const words = [random.pick(SETUPS)];
  for (let left = random.pick([4, 6, 8]); left > 0; left--) {
    const browser = oneOf("a a a a b");
    const [click, poll] = [`${browser}1:${oneOf(CLICKS)}`, `${browser}2:${oneOf(POLLS)}`];
    const ends = `${oneOf("first last")} first`;
    const ways = [
      click + on(),
      click + on(),
      click + on(),
      `${browser}2:${oneOf(`${CLICKS} ${POLLS}`)}${on()}`,
      `${poll}${held()} ${click}${on()} first`,
      `${click}${held()} ${poll}${on()} first`,
      `${click}${held()}! ${click}${held()} ${ends}`,
      `${click}${held()} ${browser}2:${oneOf(CLICKS)}${held()} ${ends}`,
    ];
    words.push(random.pick(ways));
  }
  return words.join(" ");
}
