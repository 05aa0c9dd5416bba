/** What a new project has besides the files of its recipe, and how a user logs in to it. */
import type { Browser } from "../../../kit/index.js";

export const SITE = "http://127.0.0.1";

export interface Project {
  readonly files: Readonly<Record<string, string>>;
  /** Node's arguments. */
  readonly build?: readonly string[] | undefined;
  /** Node's arguments for the dev server, if there is one. */
  readonly dev?: readonly string[];
  readonly main: string;
  /** The path whose answer names the user. */
  readonly me: string;
  /** The path that logs this user in. */
  linkFor(origin: string, browser: Browser, email: string): Promise<string>;
  logOut(origin: string, browser: Browser): Promise<unknown>;
}

const serverWith = (mount: string): string => `
  import express from "express";
  const app = express();
  ${mount}
  app.get("/mail", (req, res) => res.send(globalThis.mail));
  app.listen(process.env.PORT, process.env.HOST);`;

async function mailedLink(origin: string, browser: Browser): Promise<string> {
  const { pathname, search } = new URL((await browser.get(`${origin}/mail`)).text);
  return pathname + search;
}

function postJson(url: string, browser: Browser, body: object): Promise<unknown> {
  const headers = { origin: SITE, "content-type": "application/json" };
  return browser.get(url, { method: "POST", headers, body: JSON.stringify(body) });
}

async function postForm(url: string, browser: Browser, fields: object): Promise<unknown> {
  const token = await browser.json<Record<string, string>>(new URL("/auth/csrf", url));
  return browser.post(url, new URLSearchParams({ ...token, ...fields }));
}

const OWN_LOGIN: Pick<Project, "me" | "linkFor" | "logOut"> = {
  me: "/me",
  linkFor: async (_origin, _browser, email) => `/me?in=${email}`,
  logOut: (origin, browser) => browser.get(`${origin}/me?out=1`),
};

/** By their headings in the guide. */
export const PROJECTS: Readonly<Record<string, Project>> = {
  "Better Auth": {
    files: {
      "settings.js": `
        import { DatabaseSync } from "node:sqlite";
        import { magicLink } from "better-auth/plugins";
        export const database = new DatabaseSync("users.db", { timeout: 10_000 });
        const sendMagicLink = ({ url }) => void (globalThis.mail = url);
        const rateLimit = [
          { pathMatcher: (path) => path === "/ok", window: 600, max: 7 },
          { pathMatcher: () => true, window: 600, max: 1e6 },
        ];
        export const plugins = [{ id: "limits", rateLimit }, magicLink({ sendMagicLink })];`,
      "migrate.js": `
        import { getMigrations } from "better-auth/db/migration";
        import { database } from "./settings.js";
        await (await getMigrations({ database })).runMigrations();`,
      "main.js": serverWith(`
        import { toNodeHandler } from "better-auth/node";
        import { auth } from "./auth.js";
        app.all("/api/auth/*path", toNodeHandler(auth));`),
    },
    build: ["migrate.js"],
    main: "main.js",
    me: "/api/auth/get-session",
    async linkFor(origin, browser, email) {
      await postJson(`${origin}/api/auth/sign-in/magic-link`, browser, { email });
      return mailedLink(origin, browser);
    },
    logOut: (origin, browser) => postJson(`${origin}/api/auth/sign-out`, browser, {}),
  },
  "Auth.js": {
    files: {
      "settings.js": `
        import files from "unstorage/drivers/fs-lite";
        export const usersDriver = files({ base: "users" });`,
      "main.js": serverWith(`
        import { ExpressAuth } from "@auth/express";
        import { adapter } from "./adapter.js";
        const sendVerificationRequest = ({ url }) => void (globalThis.mail = url);
        const providers = [{ id: "mail", type: "email", sendVerificationRequest }];
        app.use("/auth", ExpressAuth({ adapter, providers, trustHost: true }));`),
    },
    main: "main.js",
    me: "/auth/session",
    async linkFor(origin, browser, email) {
      await postForm(`${origin}/auth/signin/mail`, browser, { email });
      return mailedLink(origin, browser);
    },
    logOut: (origin, browser) => postForm(`${origin}/auth/signout`, browser, {}),
  },
  Astro: {
    ...OWN_LOGIN,
    files: {
      "src/pages/about.astro": "---\nexport const prerender = true;\n---\n<p>About</p>",
      "src/pages/me.js": `
        export async function GET({ session, url: { searchParams } }) {
          const user = await session.get("user");
          if (searchParams.has("in")) session.set("user", searchParams.get("in"));
          if (searchParams.has("out")) session.destroy();
          return Response.json({ user });
        }`,
    },
    build: ["../node_modules/.bin/astro", "build"],
    dev: ["../node_modules/.bin/astro", "dev"],
    main: "dist/server/entry.mjs",
  },
  Nuxt: {
    ...OWN_LOGIN,
    files: {
      "nuxt.config.js": 'export default { routeRules: { "/about": { prerender: true } } };',
      "server/routes/about.js": 'export default defineEventHandler(() => "About");',
      "server/routes/me.js": `
        export default defineEventHandler(async (event) => {
          const query = getQuery(event);
          if (query.in) await logIn(event, { user: query.in });
          if (query.out) await logOut(event);
          return { ...(await readLogin(event)) };
        });`,
    },
    build: ["../node_modules/.bin/nuxt", "build"],
    dev: ["../node_modules/.bin/nuxt", "dev"],
    main: ".output/server/index.mjs",
  },
};
