/** Users with browsers, who visit the table's app. */
import { Browser, until } from "../../index.js";
import type { Requests } from "../steps.js";

export function httpRequests(origins: ReadonlyMap<string, string>): Requests {
  const browsers = new Map<string, Browser>();
  let finish: () => Promise<unknown>;

  function browserOf(user: string): Browser {
    if (!browsers.has(user)) browsers.set(user, new Browser());
    return browsers.get(user) as Browser;
  }

  async function post(browser: Browser, node: string, path: string, body = {}): Promise<string> {
    const { status, text } = await browser.post(`${origins.get(node)}${path}`, body);
    if (status !== 200) throw new Error(`${node} answered ${path} with ${status}: ${text}`);
    return text;
  }

  // Copies of a browser keep a cleared cookie from hiding a session that still exists.
  return {
    read: async (node, user) => JSON.parse(await post(browserOf(user).copy(), node, "/read")),
    edit: async (node, user, edit) => void (await post(browserOf(user), node, "/edit", edit)),
    logOut: async (node, user) => void (await post(browserOf(user).copy(), node, "/logout")),
    async beginEdit(node, user, edit) {
      const response = post(browserOf(user), node, "/edit-slowly", edit);
      // `finishEdit` reports the error.
      response.catch(() => {});
      finish = () => Promise.all([response, post(new Browser(), node, "/release")]);
      const isBlocked = () => new Browser().json(`${origins.get(node)}/is-holding`);
      await until("the slow request has read its session", isBlocked);
    },
    finishEdit: async () => void (await finish()),
    async regenerate(node, user, successor) {
      browsers.set(successor, browserOf(user).copy());
      await post(browserOf(successor), node, "/regenerate");
    },
  };
}
