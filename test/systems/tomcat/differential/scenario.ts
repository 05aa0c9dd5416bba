/** A scenario acts as users do, and returns what they saw. */
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { WebSocket } from "ws";
import { until } from "../../../kit/index.js";
import { Browser, type Page } from "../browser.js";
import type { Tomcat } from "../../../kit/sites/tomcats.js";
import type { Site } from "./site.js";

export interface Scenario {
  readonly name: string;
  run(site: Site, user: Browser): Promise<unknown>;
  /** What users see. */
  readonly seen: unknown;
  /** DeltaManager replicates only after a flushed response has left, so its user has to be slow. */
  readonly isFlushed?: boolean;
  /** What they see with DeltaManager instead, and the row of the guide's table that says why. */
  readonly difference?: { readonly seen: unknown; readonly row: string };
}

const PATIENCE_MS = 30_000;

/** Longer than a round in which a manager could call a listener again. */
const QUIET_MS = 1_500;

export class SlowBrowser extends Browser {
  override async get(...request: Parameters<Browser["get"]>): Promise<Page> {
    const page = await super.get(...request);
    await pause(QUIET_MS);
    return page;
  }
}

export async function text(user: Browser, tomcat: Tomcat, path: string): Promise<string> {
  const page = await user.get(tomcat, path);
  return page.status === 200 ? page.text : `status ${page.status}`;
}

export function heard(tomcat: Tomcat, id: string | undefined, app = ""): Promise<string> {
  return text(new Browser(), tomcat, `${app}/heard?value=${id}`);
}

/** What the listeners of each Tomcat have heard, some time after all have heard `word`. */
export async function heardAfter(
  word: string,
  tomcats: readonly Tomcat[],
  id: string | undefined,
  app = "",
): Promise<string[]> {
  const all = (): Promise<string[]> => Promise.all(tomcats.map((each) => heard(each, id, app)));
  const hasHeard = async (): Promise<boolean> => (await all()).every((each) => each.includes(word));
  await until(`listeners hear "${word}"`, hasHeard, PATIENCE_MS);
  await pause(QUIET_MS);
  return all();
}

/** Runs `during` while a request of the user holds an attribute. Returns what that request saw. */
export async function whileHeld(
  user: Browser,
  tomcat: Tomcat,
  name: string,
  during: () => Promise<unknown>,
  action = "hold",
): Promise<string> {
  const holding = text(user.copy(), tomcat, `/${action}?name=${name}`);
  await new Browser().get(tomcat, "/until-held");
  try {
    await during();
  } finally {
    await new Browser().get(tomcat, "/release");
  }
  return holding;
}

/** Opens a WebSocket. `say` returns the answer, or the code with which the socket was closed. */
export async function openSocket(user: Browser, { url }: Pick<Tomcat, "url">, path: string) {
  const cookie = [...user.cookies].map(([name, value]) => `${name}=${value}`).join("; ");
  const socket = new WebSocket(url.replace("http", "ws") + path, { headers: { cookie } });
  const closed = new Promise<number>((resolve) => socket.once("close", resolve));
  await once(socket, "open");
  const say = (message: string): Promise<string | number> => {
    socket.send(message);
    return Promise.race([closed, once(socket, "message").then(([answer]) => String(answer))]);
  };
  return { say, closed, close: () => socket.close() };
}
