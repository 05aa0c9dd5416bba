/** The events that a site gets, one after the other. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Operator } from "./operator.js";
import type { Users } from "./users.js";

export interface SiteEvent {
  /** The first cell of its row in the manual. */
  readonly title: string;
  readonly doClicksOverlap?: true;
  /** For a site without a deploy command, it is this earlier event, which is not played twice. */
  readonly withoutCommand?: SiteEvent;
  /** A site without a session store does not get it. */
  readonly needsStore?: true;
  /** The next event gets a new site. */
  readonly spoilsSite?: true;
  play(operator: Operator, users: Users): Promise<void>;
}

/** Longer than each manager takes to give up on its peer. */
const PARTITION_MS = 10_000;
/** Counts from when the balancer has noticed. In this time every user clicks again. */
const FAILOVER_MS = 2_000;
/** A quick reboot. It is longer than the users' patience, and than any manager's retries. */
const STORE_DEAD_MS = 40_000;
/** Lets a client finish its pause between two attempts to connect. */
const RECONNECT_MS = 5_000;

const deploy: SiteEvent["play"] = (operator, users) => users.settle().then(() => operator.deploy());

const OVERLAP: SiteEvent = {
  title: "a deploy while clicks overlap",
  doClicksOverlap: true,
  play: deploy,
};

export const EVENTS: readonly SiteEvent[] = [
  { title: "a rolling deploy", play: deploy },
  OVERLAP,
  {
    title: "overlapping clicks, and the balancer moves users first",
    doClicksOverlap: true,
    withoutCommand: OVERLAP,
    async play(operator, users) {
      await users.settle();
      await operator.drainAndDeploy();
    },
  },
  {
    title: "a deploy that adds a method to a session class",
    async play(operator, users) {
      await users.settle();
      await operator.deploy(operator.site.webapps.v2);
    },
  },
  {
    title: "a WAR that cannot start",
    async play(operator, users) {
      await users.settle();
      await operator.deployBroken();
    },
  },
  {
    title: "a killed Tomcat",
    async play({ site }, users) {
      const place = site.places[0]!;
      await users.settle();
      await place.tomcat.daemon?.stop();
      await site.haproxy.untilDown(place.machine);
      await sleep(FAILOVER_MS);
      await site.startTomcat(place);
    },
  },
  {
    title: "one whole machine dies",
    spoilsSite: true,
    async play({ site }, users) {
      const { machine, apache, tomcat, sidecar } = site.places[0]!;
      await users.settle();
      // The cable goes first, so that the kernel tells nobody of the closed connections.
      await site.machines.unplug(machine);
      await Promise.all([apache.stop(), tomcat.daemon?.stop(), sidecar?.daemon?.stop()]);
      await site.haproxy.untilDown(machine);
      await sleep(FAILOVER_MS);
    },
  },
  {
    title: "the session store dies for 40 s",
    needsStore: true,
    async play(operator, users) {
      await users.settle();
      await operator.withoutStore(() => sleep(STORE_DEAD_MS));
      await sleep(RECONNECT_MS);
    },
  },
  {
    title: "a network partition, and then a deploy",
    async play(operator, users) {
      const { site } = operator;
      await site.machines.cut();
      await sleep(PARTITION_MS / 2);
      await Promise.all([users.settle(), sleep(PARTITION_MS / 2)]);
      await site.machines.heal();
      await site.untilMet();
      await operator.deploy();
    },
  },
  {
    title: "an orderly restart of all machines",
    async play(operator, users) {
      await users.settle();
      await users.stop();
      await operator.shutDown();
      await operator.startAll();
    },
  },
  {
    title: "a power failure, as `kill -9` of all servers",
    async play(operator, users) {
      await users.settle();
      await Promise.all([users.stop(), operator.killAll()]);
      await operator.startAll();
    },
  },
  {
    title: "a parallel deployment of a changed session class",
    spoilsSite: true,
    async play(operator, users) {
      const { v1, v2 } = operator.site.webapps;
      await users.settle();
      await operator.deployInParallel(operator.war === v1 ? v2 : v1);
    },
  },
];
