/** Scenarios for Debian's tomcat10-examples and tomcat10-admin. */
import { Browser } from "../browser.js";
import type { Tomcat } from "../../../kit/sites/tomcats.js";
import { heardAfter, openSocket, type Scenario, text } from "./scenario.js";
import { PASSWORD } from "./site.js";

const PROTECTED = "/examples/jsp/security/protected";
const SESSIONS = "/examples/servlets/servlet/SessionExample";

function administrator(): Browser {
  return new Browser(undefined, { authorization: `Basic ${btoa(`admin:${PASSWORD}`)}` });
}

function nonceIn(page: string): string {
  return /org\.apache\.catalina\.filters\.CSRF_NONCE=\w+/.exec(page)?.[0] ?? "";
}

/** Ends all sessions of one application, and starts a new one on each of these Tomcats. */
async function onlyUsers(tomcats: readonly Tomcat[]): Promise<Browser[]> {
  await administrator().get(tomcats[0] as Tomcat, "/manager/text/expire?path=/counted&idle=0");
  const users = [];
  for (const tomcat of tomcats) {
    const user = new Browser();
    await user.get(tomcat, "/counted/set?name=x&value=1");
    users.push(user);
  }
  return users;
}

export const DEBIAN_SCENARIOS: readonly Scenario[] = [
  {
    name: "examples: the session servlet collects attributes on both Tomcats",
    seen: ["a = 1", "b = 2"],
    async run([first, second], user) {
      await user.get(first, SESSIONS, { dataname: "a", datavalue: "1" });
      await user.get(second, SESSIONS, { dataname: "b", datavalue: "2" });
      return (await text(user, first, SESSIONS)).match(/\b[ab] = \d/g)?.sort();
    },
  },
  {
    name: "examples: a FORM login and its logout change Tomcats at each step",
    seen: [true, 303, true, true, true],
    isFlushed: true,
    async run([first, second], user) {
      const has = async (tomcat: Tomcat, words: string): Promise<boolean> =>
        (await text(user, tomcat, `${PROTECTED}/index.jsp?role=tomcat`)).includes(words);
      const isAsked = await has(first, "j_password");
      const form = { j_username: "admin", j_password: PASSWORD };
      const { status } = await user.get(second, `${PROTECTED}/j_security_check`, form);
      const isIn = [await has(first, "<b>admin</b>"), await has(second, "have been granted role")];
      await user.get(first, `${PROTECTED}/index.jsp?logoff=true`);
      return [isAsked, status, ...isIn, await has(second, "j_password")];
    },
  },
  {
    name: "examples: the number guess counts in its bean",
    seen: ["1", "2", "3"],
    difference: { seen: ["1", "1", "2"], row: "an object changes without `setAttribute`" },
    async run([first, second], user) {
      const page = "/examples/jsp/num/numguess.jsp";
      const counts = [];
      await user.get(first, page);
      for (const tomcat of [first, second, first]) {
        counts.push(/made (\d+) guesses/.exec(await text(user, tomcat, `${page}?guess=-1`))?.[1]);
      }
      return counts;
    },
  },
  {
    name: "examples: the cart works on its Tomcat, and the echo WebSocket answers",
    seen: [2, "echo"],
    async run([first], user) {
      const page = "/examples/jsp/sessions/carts.jsp?submit=add&itemId=";
      await user.get(first, `${page}0`);
      const cart = await text(user, first, `${page}1`);
      const socket = await openSocket(user, first, "/examples/websocket/echoAnnotation");
      const answer = await socket.say("echo");
      socket.close();
      return [cart.match(/<li>/g)?.length, answer];
    },
  },
  {
    name: "manager: lists the sessions of both Tomcats, and expires what it reports",
    seen: ["/counted:running:104", "0", "104", "no session", "no session", "destroyed:null"],
    async run([first, second]) {
      const users = await onlyUsers(Array.from({ length: 52 }, () => [first, second]).flat());
      const ask = (command: string) => text(administrator(), first, `/manager/text/${command}`);
      const expire = async (minutes: number): Promise<string | undefined> =>
        /\[(\d+)\] sessions were expired/.exec(
          await ask(`expire?path=/counted&idle=${minutes}`),
        )?.[1];
      const listed = /\/counted:running:\d+/.exec(await ask("list"))?.[0];
      const expired = [await expire(5), await expire(0)];
      const after = users.slice(0, 2).map((user) => text(user, second, "/counted/get?name=x"));
      const told = await heardAfter("destroyed", [second], users[3]?.id, "/counted");
      return [listed, ...expired, ...(await Promise.all(after)), ...told];
    },
  },
  {
    name: "manager: its pages show and invalidate a session of the other Tomcat",
    seen: [true, "no session", "1"],
    async run([first, second]) {
      const [ended, spared] = (await onlyUsers([second, second])) as [Browser, Browser];
      const admin = administrator();
      const path = "/manager/html/sessions?path=/counted";
      const list = await text(
        admin,
        first,
        `${path}&${nonceIn(await text(admin, first, "/manager/html"))}`,
      );
      const form = { action: "invalidateSessions", sessionIds: ended.id as string };
      await admin.get(first, `${path}&${nonceIn(list)}`, form);
      const after = [ended, spared].map((user) => text(user, second, "/counted/get?name=x"));
      return [list.includes(form.sessionIds), ...(await Promise.all(after))];
    },
  },
  {
    name: "host-manager: accepts the nonce of one Tomcat on the other",
    seen: 200,
    async run([first, second]) {
      const admin = administrator();
      const nonce = nonceIn(await text(admin, first, "/host-manager/html"));
      return (await admin.get(second, `/host-manager/html/list?${nonce}`)).status;
    },
  },
];
