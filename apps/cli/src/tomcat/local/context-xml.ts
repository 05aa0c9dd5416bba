/** Adds the Manager's line to the text of `context.xml` and removes it. All other bytes stay. */
import { setupError } from "../../host/setup-error.js";
import { type Element, escapeAttribute, parseRoot } from "./xml.js";

const MESH_MANAGER = "sessionmesh.tomcat.MeshManager";

/** A context can have only one Manager, so an existing one is commented out until `uninstall`. */
const DISABLED = "<!-- disabled by session-mesh: ";
const DISABLED_MANAGER = new RegExp(`${DISABLED}(.*?) -->`, "gs");

/** The element that `install` adds. */
export function managerLine(attributes: Readonly<Record<string, string>>): string {
  const all = Object.entries({ className: MESH_MANAGER, ...attributes });
  return `<Manager ${all.map(([name, value]) => `${name}="${escapeAttribute(value)}"`).join(" ")}/>`;
}

/** The Managers of a context. */
export function managersOf(text: string, file: string): Element[] {
  const root = parseRoot(text, file);
  if (root.name === "Context") return root.children.filter(({ name }) => name === "Manager");
  throw setupError("SM_SETUP_XML", { file, reason: "its root element is not Context" });
}

export const isMeshManager = ({ attributes }: Element): boolean =>
  attributes["className"] === MESH_MANAGER;

/** A MeshManager that is there already stays as the administrator has edited it. */
export function withManager(text: string, file: string, line: string): string {
  const managers = managersOf(text, file);
  if (managers.some(isMeshManager)) return text;
  const { end } = parseRoot(text, file);
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  let edited: string;
  if (text.endsWith("/>", end)) {
    edited = `${text.slice(0, end - 2)}>${newline}    ${line}${newline}</Context>${text.slice(end)}`;
  } else {
    const closeAt = text.lastIndexOf("</", end - 1);
    const lineAt = startOfLine(text, closeAt);
    const added = lineAt === undefined ? line : `    ${line}${newline}`;
    edited = text.slice(0, lineAt ?? closeAt) + added + text.slice(lineAt ?? closeAt);
  }
  for (const manager of managers.reverse()) {
    // A comment cannot contain two hyphens in a row.
    const hidden = text.slice(manager.start, manager.end).replace(/-(?=-)/g, "&#045;");
    edited = `${edited.slice(0, manager.start)}${DISABLED}${hidden} -->${edited.slice(manager.end)}`;
  }
  return edited;
}

export function withoutManager(text: string, file: string): string {
  let edited = text;
  for (const { start, end } of managersOf(text, file).filter(isMeshManager).reverse()) {
    const lineAt = startOfLine(edited, start);
    const [rest] = /^[ \t]*\r?\n/.exec(edited.slice(end)) ?? [];
    const isAlone = lineAt !== undefined && rest !== undefined;
    edited = isAlone
      ? edited.slice(0, lineAt) + edited.slice(end + rest.length)
      : edited.slice(0, start) + edited.slice(end);
  }
  if (managersOf(edited, file).length > 0) return edited;
  return edited.replace(DISABLED_MANAGER, (_, hidden: string) => hidden.replaceAll("&#045;", "-"));
}

/** Undefined if more than indentation stands before `at`. */
function startOfLine(text: string, at: number): number | undefined {
  const start = text.lastIndexOf("\n", at) + 1;
  return text.slice(start, at).trim() === "" ? start : undefined;
}
