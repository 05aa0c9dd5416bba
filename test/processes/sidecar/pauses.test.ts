/** A sidecar that stood still for longer than its peers wait, and too briefly to be suspected. */
import { once } from "node:events";
import { connect } from "node:net";
import { expect, test } from "vitest";
import { whenOver } from "../../kit/index.js";
import { type Sidecar, startPatientSidecars } from "../../kit/sidecars/sidecars.js";

const PORTS = [
  {
    name: "Redis",
    portOf: ({ address }: Sidecar) => address.port,
    set: (key: string, value: string) =>
      `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n${value}\r\n`,
  },
  {
    name: "memcached",
    portOf: ({ memcachedPort }: Sidecar) => memcachedPort,
    set: (key: string, value: string) => `set ${key} 0 0 ${value.length}\r\n${value}\r\n`,
  },
];

function clientOf(port: number) {
  const socket = connect({ port, host: "127.0.0.1", noDelay: true });
  whenOver(() => socket.destroy());
  const call = async (command: string): Promise<string> => {
    socket.write(command);
    let reply = "";
    // memcached's END can follow its value in another packet.
    do reply += String(await once(socket, "data"));
    while (reply.startsWith("VALUE") && !reply.endsWith("END\r\n"));
    return reply;
  };
  return { socket, call };
}

test.for(PORTS)(
  "the $name port reads its peers' writes first when it wakes",
  async ({ portOf, set }) => {
    const config = { ackDeadlineMs: 100, memcached: { listen: "127.0.0.1:0" } };
    const [a, b] = (await startPatientSidecars(2, config)) as [Sidecar, Sidecar];
    whenOver(() => Promise.all([a.stop(), b.stop()]));
    const [writer, reader] = [clientOf(portOf(a)), clientOf(portOf(b))];
    await writer.call(set("user", "nobody"));
    expect(await reader.call("get user\r\n")).toContain("nobody");
    for (let round = 0; round < 6; round++) {
      process.kill(b.pid, "SIGSTOP");
      // The first byte puts this socket ahead of the link among those that are ready.
      reader.socket.write("g");
      await writer.call(set("other", `${round}`));
      await writer.call(set("user", `ada-${round}`));
      const reading = reader.call("et user\r\n");
      process.kill(b.pid, "SIGCONT");
      expect(await reading).toContain(`ada-${round}`);
    }
  },
);
