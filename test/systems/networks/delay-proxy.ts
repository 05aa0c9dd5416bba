/** Delayed TCP links in a process of their own, so that they can run in a network namespace. */
import { TcpLink } from "@session-mesh/rig";

process.on("disconnect", () => process.exit(1));

const { host, delayMs, ways } = JSON.parse(process.argv[2] ?? "");
for (const { port, behind } of ways) {
  const link = new TcpLink();
  Object.assign(link, { port, delayMs, hostBehind: behind.host, portBehind: behind.port });
  await link.listen(host);
}
process.send?.("listening");
