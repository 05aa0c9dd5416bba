/** Browsers that use the filter chains of variants/users, and seeded stories of what they do. */
import fc from "fast-check";
import { Browser } from "session-mesh/testing";
import type { Provider } from "./provider.js";
import type { App } from "../../kit/sites/spring-boot/site.js";

export const admin = async (app: App, path: string): Promise<string> =>
  (await fetch(`${app.url}/admin/${path}`)).text();

/** Each method returns the text of the answer, or the path that it leads to. */
export class Device {
  readonly #browser: Browser;
  readonly #chain: string;
  #location = "";

  constructor(chain: string, browser = new Browser()) {
    this.#browser = browser;
    this.#chain = chain;
  }

  async ask(app: App, path: string, form?: Record<string, string>): Promise<string> {
    const { status, text, headers } = await this.#browser.get(app.url + path, {
      headers: { accept: "text/html,*/*", chain: this.#chain },
      ...(form && { method: "POST", body: new URLSearchParams(form) }),
    });
    if (status >= 400) throw new Error(`${path}: ${status} ${app.program.output.slice(-20_000)}`);
    this.#location = headers.get("location") ?? "";
    return this.#location ? new URL(this.#location, app.url).pathname.replace(/;.*/, "") : text;
  }

  user(app: App): Promise<string> {
    return this.ask(app, "/account");
  }

  logIn(app: App, username: string): Promise<string> {
    return this.ask(app, "/login", { username, password: "demo" });
  }

  /** Both clicks are under way before either ends. As in a browser, the first answer is dropped. */
  async doubleClick(
    apps: readonly App[],
    username: string,
    order: readonly number[],
  ): Promise<string> {
    const clicks = [new Device(this.#chain, this.#browser.copy()), this].map((device, at) =>
      device.ask(apps[at]!, `/login?gate=${at}`, { username, password: "demo" }),
    );
    const meet = (at: number) => admin(apps[at]!, `meet?gate=${at}`);
    await Promise.all([meet(0), meet(1)]);
    for (const at of order) await Promise.all([meet(at), clicks[at]]);
    return clicks[1]!;
  }

  async logInAt(provider: Provider, app: App, sub: string, sid: string): Promise<string> {
    await this.ask(app, "/oauth2/authorization/local");
    return this.ask(app, provider.authorize(this.#location, { sub, sid }));
  }

  switchTo(app: App, username: string): Promise<string> {
    return this.ask(app, "/login/impersonate", { username });
  }

  switchBack(app: App): Promise<string> {
    return this.ask(app, "/logout/impersonate", {});
  }
}

interface Scene {
  readonly provider: Provider;
  readonly app: App;
  readonly device: Device;
  readonly user: string;
  readonly sid: string;
}

const ACTIONS = {
  visit: ({ app, device }) => device.user(app),
  form: ({ app, device, user }) => device.logIn(app, user),
  openId: ({ provider, app, device, user, sid }) => device.logInAt(provider, app, user, sid),
  code: ({ app, device, user }) => device.ask(app, "/device/become", { username: user }),
  switch: ({ app, device, user }) => device.switchTo(app, user),
  back: ({ app, device }) => device.switchBack(app),
  refresh: ({ app, device }) => device.ask(app, "/device/refresh", {}),
  rename: ({ app, device }) => device.ask(app, "/device/rename", {}),
  logout: ({ app, device }) => device.ask(app, "/logout", {}),
  list: ({ app, user }) => admin(app, `list?name=${user}`),
  expire: ({ app, user }) => admin(app, `list?name=${user}&ends=true`),
  endSid: ({ provider, app, sid }) => provider.logOut(app, { sid }),
  endSubject: ({ provider, app, user }) => provider.logOut(app, { sub: user }),
} satisfies Record<string, (scene: Scene) => Promise<string | void>>;

export type Action = keyof typeof ACTIONS;

export interface Story {
  readonly chain: string;
  readonly actions: readonly Action[];
  readonly seed: number;
}

const STEPS = 60;

/** Plays a story of two users and three devices, and returns a line for each answer. */
export async function play(
  story: Story,
  provider: Provider,
  apps: readonly App[],
): Promise<string[]> {
  const { chain, actions, seed } = story;
  const devices = [0, 1, 2].map(() => new Device(chain));
  const step = fc.tuple(fc.constantFrom(...actions), fc.nat(2), fc.nat(1), fc.nat(1));
  const steps = fc.sample(step, { seed, numRuns: STEPS, unbiased: true });
  for (const at of devices.keys()) steps.push(["visit", at, 0, at], ["logout", at, 0, at]);
  const lines: string[] = [];
  for (const [action, at, person, server] of steps) {
    const [user, sid] = [`${chain}-${seed}-${person}`, `${chain}-${seed}-${at}`];
    const app = apps[server % apps.length]!;
    const answer = await ACTIONS[action]({ provider, app, device: devices[at]!, user, sid });
    lines.push(`${lines.length}: device ${at}, user ${person}, ${action}: ${answer ?? ""}`);
  }
  return lines;
}
