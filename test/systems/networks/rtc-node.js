// A node of the tests behind NAT. Started with { mesh, stunHost, iceServers } as JSON: one that has a
// `stunHost` tells others how they are seen (STUN); one without `iceServers` has no WebRTC. Answers what
// it is asked over the channel to the test: { write } a value, { read } a session, or whom it is linked
// with.
import { createSocket } from "node:dgram";
import wrtc from "@roamhq/wrtc";
import { createMesh } from "session-mesh";
import { webRtc } from "session-mesh/webrtc";

process.on("disconnect", () => process.exit(1));

const STUN_PORT = 3478;
const HEADER_BYTES = 20;
const BINDING_REQUEST = 0x0001;
const BINDING_RESPONSE = 0x0101;
const XOR_MAPPED_ADDRESS = 0x0020;

const { mesh: options, stunHost, iceServers } = JSON.parse(process.argv[2]);

// RFC 8489: the response contains the address and port that the request came from.
function answerStun() {
  const socket = createSocket("udp4");
  socket.on("message", (request, { address, port }) => {
    if (request.length < HEADER_BYTES || request.readUInt16BE(0) !== BINDING_REQUEST) return;
    const response = Buffer.alloc(HEADER_BYTES + 12);
    request.copy(response, 0, 0, HEADER_BYTES);
    response.writeUInt16BE(BINDING_RESPONSE, 0);
    response.writeUInt16BE(12, 2);
    response.writeUInt16BE(XOR_MAPPED_ADDRESS, HEADER_BYTES);
    response.writeUInt16BE(8, HEADER_BYTES + 2);
    response.writeUInt16BE(1, HEADER_BYTES + 4);
    response.writeUInt16BE(port ^ request.readUInt16BE(4), HEADER_BYTES + 6);
    for (const [i, octet] of address.split(".").entries()) {
      response[HEADER_BYTES + 8 + i] = Number(octet) ^ request[4 + i];
    }
    socket.send(response, port, address);
  });
  socket.bind(STUN_PORT, stunHost);
}

if (stunHost) answerStun();
const mesh = await createMesh({
  ...options,
  ...(iceServers && { webRtc: webRtc({ wrtc, iceServers }) }),
});

async function answer({ write, read }) {
  if (write !== undefined) {
    const session = mesh.sessions.create();
    session.value.written = write;
    await session.commit({ acks: 0 });
    return session.id;
  }
  if (read !== undefined) {
    const found = await mesh.sessions.load(read);
    return found.status === "found" ? found.session.value.written : found.status;
  }
  const linked = mesh.status().members.filter(({ isLinked }) => isLinked);
  return linked.map(({ node }) => node).sort();
}

process.on("message", async (question) => process.send({ answer: await answer(question) }));
process.send({ isUp: true });
