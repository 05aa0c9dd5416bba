/** P7 for PHP and Django: users go on while each sidecar restarts, with the default delays. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { Crowd } from "../../../kit/crowd/crowd.js";
import { missing } from "../../../kit/processes/debian.js";
import { Browser, startGate, whenOver } from "../../../kit/index.js";
import { ask } from "../../../kit/sidecars/raw-client.js";
import { APPS, hasServers, Machine, startBalancer } from "./site.js";

const lacking = hasServers
  ? missing("php-redis", "python3-django-redis")
  : ", skipped: needs Debian's php-fpm, gunicorn, haproxy and nginx";

/** Longer than the delay for the load balancer. */
const SLOW_MS = 9_000;

async function logIn(origin: string): Promise<Browser> {
  const user = new Browser();
  expect((await user.get(`${origin}/login?user=ada`)).text).toBe("welcome");
  return user;
}

/** Sends forms and reads them back. */
async function sendForms(origin: string): Promise<Crowd> {
  const [user, crowd] = [await logIn(origin), new Crowd()];
  whenOver(() => crowd.leave());
  const send = async (): Promise<void> => {
    const value = randomUUID();
    const sent = await user.post(`${origin}/set?key=form`, new URLSearchParams({ value }));
    const shown = await user.get(`${origin}/show`);
    const isKept = shown.text.replaceAll(" ", "") === JSON.stringify({ user: "ada", form: value });
    if (sent.text !== "set" || !isKept) throw new Error(`${origin}: ${sent.status}, ${shown.text}`);
    await sleep(300);
  };
  return crowd.add(1, () => crowd.repeat(send));
}

/** Holds a request between its read and its write. */
async function startPayment(origin: string) {
  const [user, gate] = [await logIn(origin), await startGate()];
  whenOver(gate.close);
  const paying = user.get(`${origin}/set?key=order&value=paid&gate=${gate.url}`).catch(() => {});
  await gate.arrived(1);
  const expectSavedOn = async (other: string): Promise<void> => {
    gate.open();
    expect((await paying)?.text).toBe("set");
    expect(await user.json(`${other}/show`)).toEqual({ user: "ada", order: "paid" });
  };
  return { user, expectSavedOn };
}

async function restartSidecar(machine: Machine, peer: Machine): Promise<void> {
  const [php, django] = [
    await startPayment(machine.origin("php")),
    await startPayment(machine.origin("django")),
  ];
  const stopped = machine.sidecar.stop("SIGTERM");
  await sleep(SLOW_MS);
  await Promise.all([
    php.expectSavedOn(peer.origin("php")),
    django.expectSavedOn(peer.origin("django")),
  ]);
  expect(await stopped, machine.sidecar.output).toBe(0);
  await machine.startSidecar(peer);
}

async function reloadFpm(machine: Machine, peer: Machine): Promise<void> {
  const { user, expectSavedOn } = await startPayment(machine.origin("php"));
  const lock = `PHPREDIS_SESSION:${user.cookies.get("PHPSESSID")}_LOCK`;
  expect(await ask({ port: peer.ports.redis }, "TTL", lock), "the lock expires").toMatch(/^:\d/);
  machine.fpm.child.kill("SIGUSR2");
  await sleep(1_500);
  await expectSavedOn(peer.origin("php"));
}

async function crashSidecar(machine: Machine, peer: Machine): Promise<void> {
  const users = {
    php: await logIn(peer.origin("php")),
    django: await logIn(peer.origin("django")),
  };
  await machine.sidecar.stop("SIGKILL");
  for (const app of APPS) {
    const { status, setCookies } = await users[app].get(`${machine.origin(app)}/show`);
    expect({ status, setCookies }).toEqual({ status: app === "php" ? 503 : 500, setCookies: [] });
    expect(await users[app].json(`${peer.origin(app)}/show`)).toEqual({ user: "ada" });
  }
}

test.skipIf(lacking !== "")(
  `a site fails no request in restarts, and logs nobody out in a crash${lacking}`,
  { timeout: 300_000 },
  async () => {
    const [one, two] = [await Machine.reserve("one"), await Machine.reserve("two")];
    await Promise.all([one.startSidecar(two), two.startSidecar(one)]);
    await Promise.all([one.startApps(), two.startApps()]);
    const balancers = await Promise.all(
      APPS.flatMap((app) => [
        startBalancer("haproxy", app, [one, two]),
        startBalancer("nginx", app, [one, two]),
      ]),
    );
    const users = await Promise.all(balancers.map(sendForms));
    await reloadFpm(one, two);
    await restartSidecar(one, two);
    for (const balancer of balancers) await one.untilUsedBy(balancer);
    await restartSidecar(two, one);
    expect((await Promise.all(users.map((each) => each.leave()))).flat()).toEqual([]);
    await crashSidecar(one, two);
  },
);
