import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const area = document.querySelector("textarea");
const status = document.querySelector("[role=status]");

const response = await fetch("/draft");
document.querySelector(response.ok ? "#editor" : "#login").hidden = false;
if (response.ok) edit((await response.json()).room);

function edit(room) {
  const doc = new Y.Doc();
  bind(doc.getText("body"));
  const url = `${location.origin.replace("http", "ws")}/draft`;
  // Without `disableBc`, the tabs of one browser would also reach each other directly.
  const provider = new WebsocketProvider(url, room, doc, { disableBc: true });
  provider.on("sync", (isSynced) => {
    if (!isSynced) return;
    area.readOnly = false;
    status.textContent = "Connected";
  });
  provider.on("connection-close", (event) => {
    const isTooLarge = event?.code === 1009; // above the server's `maxPayload`
    if (isTooLarge) provider.shouldConnect = false;
    const isFinal = isTooLarge || (event?.code >= 4400 && event.code < 4500);
    const reason = isTooLarge ? "too-large" : event?.reason;
    status.textContent = isFinal ? `Closed (${reason}). Reload the page.` : "Reconnecting";
    area.readOnly ||= isFinal;
    if (event?.reason === "gone") area.value = "";
  });
}

/** Keeps the text area and the shared text equal. A real editor has a Yjs binding for this. */
function bind(text) {
  area.addEventListener("input", () => {
    const [before, after] = [[...text.toString()], [...area.value]];
    const shortest = Math.min(before.length, after.length);
    let [head, tail] = [0, 0];
    while (head < shortest && before[head] === after[head]) head += 1;
    while (head + tail < shortest && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
    const changed = (characters) => characters.slice(head, characters.length - tail).join("");
    const at = before.slice(0, head).join("").length;
    text.doc.transact(() => {
      text.delete(at, changed(before).length);
      text.insert(at, changed(after));
    });
  });
  text.observe(({ delta, transaction }) => {
    if (transaction.local) return;
    let at = 0;
    for (const { retain = 0, insert = "", delete: deleted = 0 } of delta) {
      at += retain;
      area.setRangeText(insert, at, at + deleted, "preserve");
      at += insert.length;
    }
  });
}
