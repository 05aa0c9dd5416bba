/** What a page and its worker still hold, once what is unreachable has been collected. */
import type { CDPSession, Page } from "playwright-core";

export interface Heap {
  /** Compiled code is a part of it, and grows for as long as something is done for the first time. */
  readonly bytes: number;
  /** Leaked listeners show in this count long before they show in bytes. */
  readonly functions: number;
}

export interface Heaps {
  readonly page: Heap;
  readonly worker: Heap;
}

/** Collects in both; the page must have one worker. */
export async function heapsOf(page: Page): Promise<Heaps> {
  const session = await page.context().newCDPSession(page);
  try {
    const here: Send = (method, parameters) =>
      session.send(method as "Runtime.evaluate", parameters as { expression: string });
    const there = await workerOf(session);
    return { page: await heapOf(here), worker: await heapOf(there) };
  } finally {
    await session.detach();
  }
}

async function heapOf(send: Send): Promise<Heap> {
  await send("HeapProfiler.collectGarbage", {});
  const { usedSize = 0 } = await send("Runtime.getHeapUsage", {});
  const objectGroup = "functions";
  const { result } = await send("Runtime.evaluate", {
    expression: "Function.prototype",
    objectGroup,
  });
  const { objects } = await send("Runtime.queryObjects", {
    prototypeObjectId: result?.objectId,
    objectGroup,
  });
  const count = await send("Runtime.callFunctionOn", {
    objectId: objects?.objectId,
    functionDeclaration: "function () { return this.length; }",
  });
  await send("Runtime.releaseObjectGroup", { objectGroup });
  return { bytes: usedSize, functions: count.result?.value ?? Number.NaN };
}

/** What is read of the answers to what is sent here. */
interface Answer {
  readonly usedSize?: number;
  readonly result?: { readonly objectId?: string; readonly value?: number };
  readonly objects?: { readonly objectId?: string };
}

type Send = (method: string, parameters: object) => Promise<Answer>;

/** A worker is spoken to by way of its page. */
async function workerOf(session: CDPSession): Promise<Send> {
  const attached = new Promise<string>((resolve) => {
    session.on("Target.attachedToTarget", ({ sessionId }) => resolve(sessionId));
  });
  await session.send("Target.setAutoAttach", {
    autoAttach: true,
    waitForDebuggerOnStart: false,
    flatten: false,
  });
  const sessionId = await attached;
  const waiting = new Map<number, (result: Answer) => void>();
  session.on("Target.receivedMessageFromTarget", ({ message }) => {
    const { id, result } = JSON.parse(message) as { id: number; result: Answer };
    waiting.get(id)?.(result);
  });
  return (method, params) =>
    new Promise((resolve) => {
      const id = waiting.size + 1;
      waiting.set(id, resolve);
      const message = JSON.stringify({ id, method, params });
      void session.send("Target.sendMessageToTarget", { sessionId, message });
    });
}
