/** Shows what a host prints. In a job's log, each line names its host. */

/** A longer line is broken. */
const LINE_LENGTH_MAX = 65_536;

/** ssh says this, and logs in once more, if sshd's `MaxSessions` is below what a command needs. */
const NO_SESSION = /^mux_client_request_session: session request failed/;

/** Whose output it is, and which of its lines are not for people. */
export interface Source {
  readonly host: string;
  readonly hides?: (line: string) => boolean;
}

export class HostOutput {
  readonly #stream: NodeJS.WriteStream;
  readonly #source: Source;
  #unfinished = "";

  constructor(stream: NodeJS.WriteStream, source: Source) {
    this.#stream = stream;
    this.#source = source;
  }

  write(text: string): void {
    // At a terminal, a question or a progress bar has no end of line to wait for.
    if (this.#stream.isTTY && !this.#source.hides) return void this.#stream.write(text);
    const lines = (this.#unfinished + text).split("\n");
    this.#unfinished = lines.pop()!;
    for (const line of lines) this.#show(line);
    if (this.#unfinished.length > LINE_LENGTH_MAX) this.end();
  }

  end(): void {
    if (this.#unfinished !== "") this.#show(this.#unfinished);
    this.#unfinished = "";
  }

  #show(line: string): void {
    const { host, hides } = this.#source;
    if (hides?.(line) || NO_SESSION.test(line)) return;
    // A terminal that ssh has made raw needs the host's CR.
    this.#stream.write(this.#stream.isTTY ? `${line}\n` : `${host}: ${line.replace(/\r+$/, "")}\n`);
  }
}
