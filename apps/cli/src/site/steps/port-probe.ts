/** Listens on the sidecar's port, so that the firewall is tested before anything is installed. */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { setupError } from "../../host/setup-error.js";
import { describe, sidecarReport } from "./machine-facts.js";

const CONNECT_MS = 5_000;

/** A real sidecar accepts the connection, and says nothing. */
const GREETING_MS = 1_500;

/** If the command's machine dies, the input stays open, and the next run would wait for this step. */
const LIFETIME_MS = 120_000;

export interface Listening {
  readonly nowMs: number;
}

export interface Target {
  readonly host: string;
  readonly address: string;
  readonly port: number;
}

export interface Dialled extends Target {
  readonly fault?: string | undefined;
}

/** Listens under the name `host`, dials the targets that it is sent, and listens until the end. */
export async function probePorts(
  host: string,
  answer: (value: Listening | Dialled[]) => void,
  read: <Value>() => Promise<Value | undefined>,
): Promise<void> {
  const { port } = await describe();
  const server = createServer((socket) =>
    socket
      .on("error", () => {})
      .resume()
      .end(host),
  );
  if (!(await sidecarReport())) {
    await once(server.listen(port), "listening").catch(() => {
      throw setupError("SM_SITE_PORT_TAKEN", { port });
    });
  }
  server.unref();
  setTimeout(() => process.exit(1), LIFETIME_MS).unref();
  answer({ nowMs: Date.now() });
  answer(await Promise.all(((await read<Target[]>()) ?? []).map(dial)));
  await read();
  server.close();
}

function dial(target: Target): Promise<Dialled> {
  return new Promise((resolve) => {
    const socket = connect({ host: target.address, port: target.port, timeout: CONNECT_MS });
    const end = (fault?: string): void => {
      socket.destroy();
      resolve({ ...target, fault });
    };
    socket.on("connect", () => socket.setTimeout(GREETING_MS));
    socket.on("timeout", () => end(socket.connecting ? "no answer" : undefined));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => end(code));
    socket.on("end", () => end("the connection was closed"));
    socket.on("data", (name) =>
      end(String(name) === target.host ? undefined : "another machine answers"),
    );
  });
}
