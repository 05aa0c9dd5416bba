/** Finds the running Tomcats of a host and their ports, from what a short script prints. No I/O. */
import { expand, type RunningTomcat } from "../tomcat/local/running-tomcat.js";
import { descendants, type Element, parseRoot } from "../tomcat/local/xml.js";

const TOMCAT = "session-mesh-tomcat";
const XML = "session-mesh-xml";

/** Every account can read these tables. 0A is the state LISTEN. */
export const LISTENERS = "grep -hs ' 0A ' /proc/net/tcp /proc/net/tcp6";

/** Prints the listeners, and for each Tomcat its user, its base, its properties and its server.xml. */
export const FIND_TOMCATS: string = [
  LISTENERS,
  "for file in $(grep -las -e '-Dcatalina[.]base=' /proc/[0-9]*/cmdline)",
  `do options=$(tr '\\0' '\\n' <$file | sed -n 's/^-D//p')`,
  `base=$(printf '%s\\n' "$options" | sed -n 's/^catalina[.]base=//p' | tail -n 1)`,
  `printf '\\n%s\\n' "${TOMCAT} $(stat -c %u $file) $(readlink -f "$base")" "$options"`,
  `timeout 5 grep -s '^[^#]*=' "$base/conf/catalina.properties"`,
  `echo ${XML}`,
  `timeout 5 head -c 200000 "$base/conf/server.xml"`,
  "done 2>/dev/null",
  ":",
].join("; ");

/** An address is one at which the host itself reaches the port. */
interface Listener {
  readonly address: string;
  readonly port: number;
}

export interface Connector extends Listener {
  readonly isTls: boolean;
}

export interface HostTomcat {
  /** Undefined if only its port is known. */
  readonly base: string | undefined;
  /** The HTTP Connectors that are open, those without TLS first. */
  readonly http: readonly Connector[];
  /** The ports of all its Connectors, also those for AJP. */
  readonly ports: readonly number[];
}

/** One line of /proc/net/tcp or tcp6. */
interface Socket extends Listener {
  readonly peer: string;
  readonly isListening: boolean;
}

export function socketsIn(text: string): Socket[] {
  const lines = text.matchAll(/^ *\d+: ([\dA-F]+):([\dA-F]{4}) ([\dA-F]+):[\dA-F]{4} (\w\w) /gm);
  return [...lines].map(([, address, port, peer, state]) => ({
    address: addressIn(address!),
    port: Number.parseInt(port!, 16),
    peer: addressIn(peer!),
    isListening: state === "0A",
  }));
}

export const listenersIn = (text: string): Listener[] =>
  socketsIn(text).flatMap(({ address, port, isListening }) =>
    isListening ? { address, port } : [],
  );

/** The kernel prints words of 32 bits, which are little-endian on the processors that we support. */
function addressIn(hex: string): string {
  const bytes = Buffer.from(hex, "hex").swap32();
  if (bytes.every((each) => each === 0)) return "127.0.0.1";
  const isV4 = bytes.length === 4 || bytes.toString("hex").startsWith(`${"0".repeat(20)}ffff`);
  return isV4 ? bytes.subarray(-4).join(".") : bytes.toString("hex").match(/.{4}/g)!.join(":");
}

/**
 * The Tomcats whose server.xml the account can read, or only that in `wanted`. Any user can start a
 * process that looks like a Tomcat, so those of system accounts come first.
 */
export function tomcatsIn(output: string, wanted?: string): HostTomcat[] {
  const [sockets = "", ...blocks] = output.split(`\n${TOMCAT} `);
  const listeners = listenersIn(sockets);
  const tomcats = new Map<string, HostTomcat>();
  for (const block of blocks.sort((a, b) => Number.parseInt(a) - Number.parseInt(b))) {
    const [head = "", xml = ""] = block.split(`\n${XML}\n`);
    const base = /^\d+ (.*)/.exec(head)?.[1] ?? "";
    const pairs = [...head.matchAll(/^\s*([^\s=]+)\s*=\s*(.*)/gm)];
    const properties = Object.fromEntries(pairs.map(([, name, value]) => [name!, value!.trim()]));
    const names = [base, properties["catalina.base"]].map((each) => each?.replace(/\/+$/, ""));
    if (wanted !== undefined && !names.includes(wanted.replace(/\/+$/, ""))) continue;
    const connectors = connectorsIn(xml, properties);
    const http = connectors
      .filter(({ isAjp }) => !isAjp)
      .flatMap(({ port, isTls }) => {
        const listener = listeners.find((each) => each.port === port);
        return listener ? { ...listener, isTls } : [];
      })
      .sort((a, b) => Number(a.isTls) - Number(b.isTls));
    if (connectors.length > 0)
      tomcats.set(base, { base, http, ports: connectors.map(({ port }) => port) });
  }
  return [...tomcats.values()];
}

function connectorsIn(xml: string, properties: Record<string, string>) {
  let server: Element;
  try {
    server = parseRoot(xml.replace(/^\ufeff/, ""), "server.xml");
  } catch {
    return [];
  }
  const tomcat = { properties, launch: { env: {} } } as RunningTomcat;
  const valueOf = ({ attributes }: Element, name: string) => expand(tomcat, attributes[name] ?? "");
  return descendants(server, "Connector")
    .filter((each) => Number(valueOf(each, "port")) > 0)
    .map((each) => ({
      port: Number(valueOf(each, "port")) + (Number(valueOf(server, "portOffset")) || 0),
      isAjp: /ajp/i.test(valueOf(each, "protocol")),
      isTls: valueOf(each, "SSLEnabled") === "true",
    }));
}
