/** How far a Tomcat is on its way into the mesh or out of it, as its files tell. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { changeOf } from "../install/instance-records.js";
import { isMeshManager, managersOf } from "../local/context-xml.js";

/** While it is "connecting" or "leaving", `context.xml` may have our Manager or not. */
export function liveStateOf(base: string): "plain" | "connecting" | "connected" | "leaving" {
  const file = join(base, "conf/context.xml");
  const managers = existsSync(file) ? managersOf(readFileSync(file, "latin1"), file) : [];
  return changeOf(base) ?? (managers.some(isMeshManager) ? "connected" : "plain");
}
