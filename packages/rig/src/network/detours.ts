/** Loaded before a node's program: a connection to another node takes the way that can be cut. */
import net from "node:net";

const detours = JSON.parse(process.env["RIG_DETOURS"] ?? "{}") as Record<number, number>;
const { connect } = net;
net.connect = net.createConnection = ((to: net.TcpNetConnectOpts, listener?: () => void) =>
  connect({ ...to, port: detours[to.port] ?? to.port }, listener)) as typeof connect;
