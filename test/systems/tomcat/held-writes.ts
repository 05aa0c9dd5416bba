/** A way from Tomcat to its sidecar on which a write can be held, so that a login waits. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { freePort, until } from "@session-mesh/rig";

/** Three writes change the id, and the fourth saves the login. */
export const WRITES = { "the change of the id": 1, "the end of the old id": 3, "the save": 4 };

export class HeldWrites {
  readonly port: number;
  readonly #server = createServer({ noDelay: true });
  readonly #sockets = new Set<Socket>();
  #left = 0;
  #release: (() => void) | undefined;

  private constructor(port: number, portBehind: number) {
    this.port = port;
    this.#server.on("connection", (near) => this.#forward(near, portBehind));
  }

  static async before(portBehind: number): Promise<HeldWrites> {
    const way = new HeldWrites(await freePort(), portBehind);
    await once(way.#server.listen(way.port, "127.0.0.1"), "listening");
    return way;
  }

  /** Resolves when `login` waits for its write of this number. `release` lets that go on. */
  async hold<T>(write: number, login: () => Promise<T>) {
    [this.#left, this.#release] = [write, undefined];
    const answer = login();
    return { answer, release: await until("the login waits", () => this.#release) };
  }

  /** Sends `late` while `login` waits for that write, and returns both results. */
  async during<A, B>(
    jvm: ChildProcess,
    write: number,
    login: () => Promise<A>,
    late: () => Promise<B>,
  ): Promise<[A, B]> {
    const { answer, release } = await this.hold(write, login);
    const second = late();
    await untilWaiting(jvm, second);
    release();
    return Promise.all([answer, second]);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(near: Socket, port: number): void {
    const far = connect({ port, host: "127.0.0.1", noDelay: true });
    for (const socket of [near, far]) {
      this.#sockets.add(socket);
      socket.on("error", () => socket.destroy());
      socket.on("close", () => [near, far].map((each) => this.#sockets.delete(each.destroy())));
    }
    far.pipe(near);
    near.on("data", (chunk) => {
      const isHeld = /MESH\.(SAVE|DESTROY)/.test(String(chunk)) && --this.#left === 0;
      if (!isHeld) return void far.write(chunk);
      near.pause();
      this.#release = () => far.write(chunk, () => near.resume());
    });
  }
}

/** Until the request is answered, or a dump of the threads shows it at its session's lock. */
export async function untilWaiting(jvm: ChildProcess, request: Promise<unknown>): Promise<void> {
  let [dump, isOver] = ["", false];
  const keep = (text: string): void => void (dump += text);
  void request.catch(() => {}).then(() => (isOver = true));
  jvm.stdout!.on("data", keep);
  const waits = (thread: string): boolean =>
    /QueuedMonitor\.acquire[^]*SessionRepository\.find/.test(thread);
  await until("the request has arrived", () => {
    if (isOver || dump.split("\n\n").some(waits)) return true;
    if (dump === "" || dump.includes("JNI global refs")) {
      dump = " ";
      jvm.kill("SIGQUIT");
    }
    return false;
  });
  jvm.stdout!.off("data", keep);
}
