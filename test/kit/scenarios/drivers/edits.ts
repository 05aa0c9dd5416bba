/** Makes an edit in a session's plain data, as an application would. */
import type { Edit } from "../steps.js";

type Container = Record<string, unknown>;

export function applyEdit(session: object, edit: Exclude<Edit, { kind: "increment" }>): void {
  if (edit.kind === "set") {
    for (const [path, value] of Object.entries(edit.values)) {
      const [parent, name] = locate(session, path);
      parent[name] = value;
    }
    return;
  }
  const [parent, name] = locate(session, edit.path);
  if (edit.kind === "push") (parent[name] as unknown[]).push(edit.item);
  else if (Array.isArray(parent)) parent.splice(Number(name), 1);
  else delete parent[name];
}

function locate(session: object, path: string): [parent: Container, name: string] {
  const names = path.split(".");
  const last = names.pop() as string;
  return [names.reduce((parent, name) => parent[name] as Container, session as Container), last];
}
