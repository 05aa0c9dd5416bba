/** The installed sidecar in an empty folder: it starts, answers a Redis client, and stops without a loss. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";

const options = ["--listen.port", "0", "--redis.listen", "127.0.0.1:0"];
const sidecar = spawn("node_modules/.bin/session-mesh", ["serve", ...options], {
  stdio: ["ignore", "pipe", "inherit"],
});
const exited = once(sidecar, "exit");
const [line] = await Promise.race([once(createInterface(sidecar.stdout), "line"), exited]);
const [address] = JSON.parse(line).redis;
const client = connect(Number(address.split(":").at(-1)), "127.0.0.1");
client.write("SET greeting hello EX 60\r\nGET greeting\r\nDEL greeting\r\n");
let answer = "";
for await (const data of client) {
  answer += data;
  if (answer.endsWith(":1\r\n")) break;
}
sidecar.kill("SIGTERM");
const [code, signal] = await exited;
console.log(`${answer.trim().split(/\s+/).join(" ")} ${code ?? signal}`);
