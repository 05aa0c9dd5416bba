/** Hosts without ssh, for the tests of the loop. Each has a Tomcat, and may have a proxy. */
import type { Host } from "./host.js";
import { STOPPED } from "./proxy-script.js";

export class FakeHost {
  readonly name: string;
  readonly login = { kind: "shell" };
  isForced = false;
  /** Tomcat's status and facts. Undefined while it is stopped. */
  tomcat: string | undefined;
  /** The lines of /proc/net/tcp beside Tomcat's listener, and the proxy's process. */
  connections = "";
  hasWebServer = false;
  isProxyUp = true;
  readonly #log: string[];

  constructor(name: string, facts: string, log: string[]) {
    [this.name, this.tomcat, this.#log] = [name, `200 ${facts}`, log];
  }

  get asHost(): Host {
    return this as unknown as Host;
  }

  async ask(script: string): Promise<{ code: number; reply: string }> {
    return { code: 0, reply: this.#replyTo(script) };
  }

  async converse(): Promise<object> {
    this.#log.push(`stop proxy ${this.name}`);
    const end = async () => (this.#log.push(`start proxy ${this.name}`), { stderr: "" });
    return { keepBeating() {}, awaitOutput: async () => [STOPPED], end };
  }

  #replyTo(script: string): string {
    const ports = [...(this.tomcat ? ["1F90"] : []), ...(this.hasWebServer ? ["0050"] : [])];
    const listeners = ports.map((port) => `0: 00000000:${port} 00000000:0000 0A 0\n`).join("");
    const xml = '<Server><Service><Connector port="8080"/></Service></Server>';
    const found = `\nsession-mesh-tomcat 1 /tomcat\nsession-mesh-xml\n${xml}`;
    if (script.includes("server.xml")) return listeners + (this.tomcat ? found : "");
    if (script.includes("has-proxy")) return listeners + this.connections;
    const [, status, facts] = /(\d+) (.*)/.exec(this.tomcat ?? "") ?? [];
    const header = status === "404" ? "" : `session-mesh-roll: ${facts} server=${this.name}\r\n`;
    const response = status ? `HTTP/1.1 ${status}\r\n${header}\r\n\n0\n` : "\n1\n";
    const responses = (script.match(/GET /g) ?? []).map(() => response);
    const proxy = this.isProxyUp ? "active\n" : "inactive\n";
    return [listeners, proxy, ...responses].join("session-mesh-part\n");
  }
}
