/** Storage in memory, against the suite. */
import { createMemoryStorage, type SessionStorage } from "session-mesh";
import { describeStorage } from "./storage.suite.js";

const places = new Map<string, SessionStorage>();

describeStorage("memory", (folder) => {
  if (!places.has(folder)) places.set(folder, createMemoryStorage());
  return places.get(folder)!;
});
