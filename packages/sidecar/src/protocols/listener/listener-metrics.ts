/** The metrics of the Redis and memcached ports. */
import { Counter, Gauge, type Registry } from "prom-client";
import type { SocketListener } from "./listener.js";

/** Registers the metrics; their values are taken when they are read. */
export function registerListenerMetrics(
  registry: Registry,
  server: SocketListener,
  name = "redis",
): void {
  const { counts, settings } = server;
  const shown = { registry, prefix: `session_mesh_${name}` };
  gauge(shown, "clients", "Open connections", () => server.clients.size);
  gauge(shown, "clients_bytes", "What connections hold, in and out", () => server.clientsBytes());
  counter(shown, "connections_total", "Connections taken in", () => counts.connectionCount);
  counter(shown, "commands_total", "Commands started", () => counts.commandCount);
  counter(shown, "error_replies_total", "Errors answered", () => counts.errorReplyCount);
  const fill = new Gauge({
    name: `${shown.prefix}_fill_ratio`,
    help: "How full a bound of the front door is, 1 at its limit",
    labelNames: ["bound"],
    registers: [registry],
    collect() {
      fill.set({ bound: "clientsMax" }, server.clients.size / settings.clientsMax);
      fill.set({ bound: "clientsBytesMax" }, server.clientsBytes() / settings.clientsBytesMax);
    },
  });
  const refused = new Counter({
    name: `${shown.prefix}_refused_total`,
    help: "Commands refused because they are not supported or exceed a bound",
    labelNames: ["command"],
    registers: [registry],
    collect() {
      refused.reset();
      for (const [command, count] of server.refused.counts) refused.inc({ command }, count);
    },
  });
  const closed = new Counter({
    name: `${shown.prefix}_closed_total`,
    help: "Connections closed or refused for a bound, or for bytes that were no frame",
    labelNames: ["bound"],
    registers: [registry],
    collect() {
      closed.reset();
      for (const [bound, count] of Object.entries(counts.closedByBound)) {
        closed.inc({ bound }, count);
      }
    },
  });
}

interface MetricsTarget {
  readonly registry: Registry;
  readonly prefix: string;
}

function gauge(
  { registry, prefix }: MetricsTarget,
  name: string,
  help: string,
  read: () => number,
): void {
  new Gauge({
    name: `${prefix}_${name}`,
    help,
    registers: [registry],
    collect() {
      this.set(read());
    },
  });
}

function counter(
  { registry, prefix }: MetricsTarget,
  name: string,
  help: string,
  read: () => number,
): void {
  new Counter({
    name: `${prefix}_${name}`,
    help,
    registers: [registry],
    collect() {
      this.reset();
      this.inc(read());
    },
  });
}
