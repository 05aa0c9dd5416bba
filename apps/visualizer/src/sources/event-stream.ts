/**
 * Reads server-sent events by `fetch`, which, unlike `EventSource`, can send a token in a header.
 */

/** One event: its kind, `message` where none is named, and its data. */
export interface Told {
  readonly kind: string;
  readonly data: unknown;
}

/** How to ask at an address. */
export interface Asking {
  readonly token: string | undefined;
  readonly signal: AbortSignal;
}

/** An answer with an error status. */
export class Refused extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Sends a request, with the token if there is one. Rejects if it fails or is refused. */
export async function ask(
  url: string | URL,
  { token, signal }: Asking,
  init: RequestInit & { readonly headers?: Record<string, string> } = {},
): Promise<Response> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(url, { ...init, headers: { ...init.headers, ...headers }, signal });
  if (response.ok) return response;
  const { error } = (await response.json().catch(() => ({}))) as { error?: string };
  throw new Refused(response.status, error ?? `${response.status} ${response.statusText}`);
}

/** Tells every event until the stream ends. Rejects when it breaks. */
export async function readEvents(
  url: string | URL,
  asking: Asking,
  tell: (told: Told) => void,
): Promise<void> {
  const { body } = await ask(url, asking);
  if (!body) return;
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const parts = (rest + value).split("\n\n");
    rest = parts.pop() ?? "";
    for (const part of parts) {
      const told = parse(part);
      if (told) tell(told);
    }
  }
}

/** Undefined for what only shows that the stream lives. */
function parse(part: string): Told | undefined {
  let kind = "message";
  let data = "";
  for (const line of part.split("\n")) {
    if (line.startsWith("event: ")) kind = line.slice(7);
    else if (line.startsWith("data: ")) data += line.slice(6);
  }
  return data === "" ? undefined : { kind, data: JSON.parse(data) as unknown };
}
