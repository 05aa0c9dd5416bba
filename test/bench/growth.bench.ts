/**
 * How the cost of an acknowledged write grows with the size of a session, the size of a value and the
 * number of sessions. The cost is processor time on both nodes together.
 */
import { type Nodes, startNodes } from "./nodes.js";
import { atMostTimes, type Load, medianLoad, type Result } from "./result.js";
import { interleave, load, sampleSession } from "./workload.js";

const ROUNDS = 5;
const DURATION_MS = 500;
const WARM_UP_ROUNDS = 3;
const ACKNOWLEDGED = { acks: 1, deadlineMs: 10_000 };

/** Sessions that are written in turn; each write changes the attribute `views`. */
interface Shape {
  readonly name: string;
  readonly sessions: number;
  readonly inFlight: number;
  initial(): Record<string, unknown>;
  next(write: number): unknown;
}

function withAttributes(count: number): Shape {
  const others = Array.from({ length: count - 1 }, (_, index) => [`attribute${index}`, index]);
  return {
    name: `one of ${count.toLocaleString("en")} attributes changed`,
    sessions: 64,
    inFlight: 64,
    initial: () => ({ ...Object.fromEntries(others), views: 0 }),
    next: (write) => write,
  };
}

function withSessions(sessions: number): Shape {
  const name = `${sessions.toLocaleString("en")} sessions written in turn`;
  return { name, sessions, inFlight: 256, initial: sampleSession, next: (write) => write };
}

function withValue(bytes: number): Shape {
  // Made beforehand. Their number is prime to that of the sessions, so every write is a change.
  const values = ["a", "b", "c"].map((letter) => Buffer.alloc(bytes, letter).toString());
  return {
    name: `a value of ${bytes.toLocaleString("en")} bytes`,
    sessions: 64,
    inFlight: 64,
    initial: () => ({ views: "" }),
    next: (write) => values[write % values.length],
  };
}

/** All figures of this file. */
export async function growthBench(): Promise<Result[]> {
  return [
    await compare(withAttributes(1_000), withAttributes(10), 5),
    await compare(withSessions(10_000), withSessions(1_000), 1.5),
    await compare(withValue(100_000), withValue(100), 15),
  ];
}

/** Each shape has its own nodes, so that neither evicts the sessions of the other. */
async function compare(large: Shape, small: Shape, target: number): Promise<Result> {
  const clusters = [await startNodes(2), await startNodes(2)] as const;
  const runs = [await prepare(clusters[0], large), await prepare(clusters[1], small)] as const;
  await interleave(WARM_UP_ROUNDS, ...runs);
  const loads = await interleave(ROUNDS, ...runs);
  for (const nodes of clusters) await nodes.stop();
  return atMostTimes(target, {
    name: large.name,
    unit: "µs",
    ours: medianLoad(loads.ours).cpuMicros,
    peer: { name: small.name, value: medianLoad(loads.peer).cpuMicros },
  });
}

async function prepare({ mesh, pids }: Nodes, shape: Shape): Promise<() => Promise<Load>> {
  const ids: string[] = [];
  while (ids.length < shape.sessions) {
    const length = Math.min(shape.inFlight, shape.sessions - ids.length);
    const commits = Array.from({ length }, () => {
      const session = mesh.sessions.create();
      session.value = shape.initial();
      ids.push(session.id);
      return session.commit(ACKNOWLEDGED);
    });
    await Promise.all(commits);
  }
  let written = 1_000_000;
  const write = async (): Promise<void> => {
    written += 1;
    const opened = mesh.sessions.open(ids[written % ids.length] as string);
    if (opened.status !== "found") throw new Error("lost");
    opened.session.value["views"] = shape.next(written);
    const { acks } = await opened.session.commit(ACKNOWLEDGED);
    if (acks < 1) throw new Error("not acknowledged");
  };
  // A session with only one commit is kept packed. Unpacking it is not the cost of a write.
  for (let done = 0; done < ids.length; done += shape.inFlight) {
    await Promise.all(Array.from({ length: shape.inFlight }, write));
  }
  return () => load(write, { inFlight: shape.inFlight, durationMs: DURATION_MS, pids });
}
