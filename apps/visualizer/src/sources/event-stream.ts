/**
 * Reads server-sent events by `fetch`, which, unlike `EventSource`, can send a token in a header.
 */

/** One event. Its kind is `message` if the server names none. */
export interface ServerSentEvent {
  readonly kind: string;
  readonly data: unknown;
}

/** The token and abort signal of a request. */
export interface Access {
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
  { token, signal }: Access,
  init: RequestInit & { readonly headers?: Record<string, string> } = {},
): Promise<Response> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(url, { ...init, headers: { ...init.headers, ...headers }, signal });
  if (response.ok) return response;
  const { error } = (await response.json().catch(() => ({}))) as { error?: string };
  throw new Refused(response.status, error ?? `${response.status} ${response.statusText}`);
}

/** Calls `emit` for each event until the stream ends. Rejects if it breaks. */
export async function readEvents(
  url: string | URL,
  access: Access,
  emit: (told: ServerSentEvent) => void,
): Promise<void> {
  const { body } = await ask(url, access);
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
      if (told) emit(told);
    }
  }
}

/** Undefined for a keep-alive comment. */
function parse(part: string): ServerSentEvent | undefined {
  let kind = "message";
  let data = "";
  for (const line of part.split("\n")) {
    if (line.startsWith("event: ")) kind = line.slice(7);
    else if (line.startsWith("data: ")) data += line.slice(6);
  }
  return data === "" ? undefined : { kind, data: JSON.parse(data) as unknown };
}
