/**
 * A user of a scenario who loads pages of parallel requests, with the version cookies that the
 * library and the sidecar set. It counts what these cost, and fails if a response breaks P5.
 */
import {
  assert,
  beyond,
  CookieSlots,
  type Opened,
  type Replica,
  type SessionId,
  type Ticket,
  VERSION_COOKIE_LIFE_MS,
  VERSION_COOKIES_MAX,
  VersionCookies,
} from "@session-mesh/core";
import type { Scenario } from "../scenario.js";
import type { NodeRun } from "../world/node-run.js";
import { Jar, type Response, UNSIGNED_CODEC } from "./jar.js";
import { sessionIdOf } from "./session-id.js";

/** The nodes that the requests of one page reach. */
export interface Page {
  readonly writes?: readonly string[];
  readonly reads?: readonly string[];
}

/** What a user's pages have cost so far. */
export interface VisitorCosts {
  requests: number;
  /** The most version cookies that the user has had. */
  cookiesMax: number;
  /** The most that they have added to a Cookie header. */
  bytesMax: number;
  /** Requests that asked the peers. */
  questions: number;
  /** Responses that were marked stale although they showed all that the user had seen. */
  needlessMarks: number;
  /** Responses that lacked something, and were marked. */
  rightMarks: number;
}

type Outcome = Parameters<Parameters<NodeRun["ticket"]>[0]>[0];

export class Visitor {
  readonly costs: VisitorCosts = {
    requests: 0,
    cookiesMax: 0,
    bytesMax: 0,
    questions: 0,
    needlessMarks: 0,
    rightMarks: 0,
  };
  readonly #mesh: Scenario;
  readonly #name: string;
  readonly #session: SessionId;
  readonly #jar = new Jar(VERSION_COOKIES_MAX);
  readonly #slots = new Map<NodeRun, CookieSlots>();

  /** The session must exist. */
  constructor(mesh: Scenario, session: string) {
    this.#mesh = mesh;
    this.#name = session;
    this.#session = sessionIdOf(session);
  }

  /** Sends all requests with the same cookies. The responses arrive in the reverse order. */
  load({ writes = [], reads = [] }: Page): this {
    const mesh = this.#mesh;
    const came = this.#jar.cookies(mesh.nowMs);
    const nodes = [...writes, ...reads];
    const responses: Response[] = [];
    for (const [index, node] of nodes.entries()) {
      const run = mesh.cluster.runOn(node);
      assert(run !== undefined, `${node} is down`);
      this.#serve(run, { came, isWrite: index < writes.length }, (each) => responses.push(each));
    }
    while (responses.length < nodes.length) mesh.run("1ms");
    for (const response of responses.toReversed()) this.#jar.take(response, mesh.nowMs);
    const cookies = [...this.#jar.cookies(mesh.nowMs)];
    const bytes = cookies.reduce((sum, [name, value]) => sum + signedBytes(name, value), 0);
    this.costs.cookiesMax = Math.max(this.costs.cookiesMax, cookies.length);
    this.costs.bytesMax = Math.max(this.costs.bytesMax, bytes);
    return this;
  }

  #serve(
    run: NodeRun,
    { came, isWrite }: { came: ReadonlyMap<string, string>; isWrite: boolean },
    done: (response: Response) => void,
  ): void {
    const session = this.#session;
    const cookies = new VersionCookies(came, UNSIGNED_CODEC, this.#slotsOf(run));
    const reader = { seen: cookies.seenBeyond(session, []), hasSeenMore: cookies.hasSeenMore };
    const proceed = (opened: Opened): void => {
      this.#judge(run, opened);
      if (isWrite) this.#mesh.write(run.machine, this.#name, { n: this.costs.requests });
      const revisions = run.replica.describe(session)?.revisions ?? [];
      const respond = (): void => this.#respond(run, { cookies, revisions }, done);
      const { last } = this.#mesh;
      if (!isWrite || last.status !== "committed") return respond();
      wait(run, (it, ticket) => it.awaitAcks(ticket, { seq: last.seq, acks: 1 }), respond);
    };
    const here = run.input((replica) => replica.open(session, reader));
    if (!here.mustAsk) return proceed(here);
    this.costs.questions += 1;
    wait(
      run,
      (replica, ticket) => replica.ask(ticket, session, reader),
      (answers) => {
        assert(answers.kind === "answers", "a question got no answers");
        proceed(run.input((replica) => replica.open(session, reader, answers)));
      },
    );
  }

  #judge(run: NodeRun, { staleness }: Opened): void {
    const held = run.replica.describe(this.#session)?.revisions ?? [];
    const isWhole = beyond(this.#jar.seen, held).length === 0;
    this.#mesh.that(`${run.machine} shows all that was seen, or says so`, isWhole || !!staleness);
    this.costs.requests += 1;
    if (staleness) this.costs[isWhole ? "needlessMarks" : "rightMarks"] += 1;
  }

  #respond(
    run: NodeRun,
    { cookies, revisions }: { cookies: VersionCookies; revisions: Response["revisions"] },
    done: (response: Response) => void,
  ): void {
    const unsharedNow = () => run.input((replica) => replica.unshared(this.#session, revisions));
    const unshared = unsharedNow();
    const lifeMs = unshared.isCut ? run.config.limits.goneAfterMs : VERSION_COOKIE_LIFE_MS;
    const response = { revisions, lifeMs, wrote: [], shared: [], members: [], lost: [] };
    const issued = cookies.plan(this.#session, { unshared, revisions, lost: [] }, "set");
    const { afterWait } = issued;
    if (!afterWait) return done({ ...response, cookies: issued.cookies });
    wait(
      run,
      (replica, ticket) => replica.awaitAcks(ticket, { seq: unshared.seq, acks: "all" }),
      (outcome) => {
        assert(outcome.kind === "acks", "a wait got no acknowledgements");
        done({ ...response, cookies: [...issued.cookies, ...afterWait(outcome, unsharedNow())] });
      },
    );
  }

  #slotsOf(run: NodeRun): CookieSlots {
    const options = { seed: run.config.writer % 2 ** 32, nowMs: () => run.elapsedMs() };
    const slots = this.#slots.get(run) ?? new CookieSlots("sm.sid", options);
    this.#slots.set(run, slots);
    return slots;
  }
}

function wait(
  run: NodeRun,
  ask: (replica: Replica, ticket: Ticket) => void,
  then: (outcome: Outcome) => void,
): void {
  const ticket = run.ticket(then);
  run.input((replica) => ask(replica, ticket));
}

/** The length of `; name=value` as the library signs it: 10 bytes, and 8 a writer, in base64. */
function signedBytes(name: string, value: string): number {
  const writers = (UNSIGNED_CODEC.decode(value)?.revisions.length ?? 0) / 2;
  return name.length + 3 + (writers === 0 ? value.length : Math.ceil(((10 + 8 * writers) * 4) / 3));
}
