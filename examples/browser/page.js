// Each tab is a node. Open index.html#a and index.html#b, and add lines in both.
import { createBrowserNode } from "session-mesh/browser";
import { createWebRtcTransport } from "session-mesh/webrtc";

// Tabs of one browser can pass WebRTC's offers through a channel. Other browsers need a server.
const name = location.hash.slice(1) || "a";
const channel = new BroadcastChannel("signals");
const signalling = {
  name,
  send(to, signal) {
    channel.postMessage({ from: name, to, signal });
    return true;
  },
  listen(received) {
    channel.onmessage = ({ data }) => data.to === name && received(data.from, data.signal);
    return () => channel.close();
  },
};

const node = await createBrowserNode({
  transport: createWebRtcTransport({ signalling, frameBytesMax: 2 ** 25 }),
  seeds: ["webrtc://a", "webrtc://b"],
  // Every visitor can read this, and then read and change all sessions of the cluster.
  secret: "never the secret of your servers",
  onEvent: ({ type }) => type.startsWith("session-") && setTimeout(show),
});

function show() {
  const items = (node.read("list")?.lines ?? []).map((textContent) =>
    Object.assign(document.createElement("li"), { textContent }),
  );
  document.querySelector("#list").replaceChildren(...items);
}

document.querySelector("#add").onclick = () =>
  node.update("list", (session) => (session.lines ??= []).push(`from tab ${name}`));
document.body.dataset.started = "";
