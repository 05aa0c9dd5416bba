/** An app server in any language, as a process on a free port of loopback. */
import { freePort, Program } from "@session-mesh/rig";

/** How an application is started. */
export interface AppCommand {
  readonly program: string;
  /** Its arguments; the port to listen on is handed in. */
  readonly args: (port: number) => readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

/** An application that answers. */
export interface AppProcess {
  readonly origin: string;
  stop(): Promise<void>;
}

/** Starts an app, and waits until it answers HTTP. */
export async function startApp({ program, args, cwd, env }: AppCommand): Promise<AppProcess> {
  const port = await freePort();
  // In its own process group, because PHP's workers outlive their parent.
  const app = new Program(program, args(port), {
    cwd,
    detached: true,
    env: { ...process.env, ...env },
  });
  const origin = `http://127.0.0.1:${port}`;
  await app.untilAnswers(origin);
  return { origin, stop: async () => void (await app.stop()) };
}
