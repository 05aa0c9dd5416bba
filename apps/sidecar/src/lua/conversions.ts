/** Converts between replies and the values that lua-redis-wasm passes to and from Lua. */
import type { ReplyValue } from "lua-redis-wasm";
import { array, bulkName, error, NULL, ONE, type Protocol, type Reply } from "../reply.js";

export function bytesOf(text: string): Buffer {
  return Buffer.from(text, "latin1");
}

export function textOf(bytes: Buffer): string {
  return bytes.toString("latin1");
}

/** What a script that speaks `protocol` receives for the reply to its call. */
export function valueOfReply(reply: Reply, protocol: Protocol): ReplyValue {
  if ("items" in reply) {
    const items = reply.items.map((item) => valueOfReply(item, protocol));
    if (protocol === 3 && reply.kind === "set") return { set: items };
    if (protocol === 2 || reply.kind !== "map") return items;
    const names = items.filter((_, at) => at % 2 === 0);
    return { map: names.map((name, at) => [name, items[2 * at + 1] ?? null]) };
  }
  switch (reply.kind) {
    case "simple":
      return { ok: bytesOf(reply.text) };
    case "error":
      return { err: bytesOf(reply.text) };
    case "name":
      return bytesOf(reply.text);
    case "verbatim":
      return Buffer.from(reply.text);
    case "bulk":
      return Buffer.from(reply.value);
    case "integer":
      return reply.value;
    case "double":
      return protocol === 3 ? { double: reply.value } : Buffer.from(String(reply.value));
    case "boolean":
      return protocol === 3 ? reply.value : Number(reply.value);
    default:
      return null;
  }
}

/** The reply for what the prelude returned. */
export function replyOfResult(result: ReplyValue, sha: string): Reply {
  if (!Array.isArray(result)) return replyOfValue(result, 2);
  const [protocol, value = null, line] = result;
  if (protocol !== 0) return replyOfValue(value, protocol as Protocol);
  const message = textOf(value as Buffer).replace(
    /__RLUA_E__:global-read:(.*)/,
    "Script attempted to access nonexistent global variable '$1'",
  );
  const code = /^[A-Z][A-Z_]* /.test(message) ? "" : "ERR ";
  const place = line === undefined ? "" : ` script: ${sha}, on @user_script:${line as number}.`;
  return error(code + message + place);
}

function replyOfValue(value: ReplyValue, protocol: Protocol): Reply {
  const all = (values: ReplyValue[]): Reply[] => values.map((item) => replyOfValue(item, protocol));
  const lineOf = (bytes: Buffer): string => textOf(bytes).replace(/[\r\n]/g, " ");
  if (value === null) return NULL;
  if (typeof value === "boolean") {
    if (protocol === 3) return { kind: "boolean", value };
    return value ? ONE : NULL;
  }
  if (typeof value !== "object") return { kind: "integer", value };
  if (Buffer.isBuffer(value)) return bulkName(textOf(value));
  if (Array.isArray(value)) return array(all(value));
  if ("ok" in value) return { kind: "simple", text: lineOf(value.ok) };
  if ("err" in value)
    return error((value.code ? `${textOf(value.code)} ` : "") + textOf(value.err));
  if ("double" in value) return { kind: "double", value: value.double };
  if ("map" in value) return { kind: "map", items: all(value.map.flat(1)) };
  if ("set" in value) return { kind: "set", items: all(value.set) };
  if ("big_number" in value) return bulkName(lineOf(value.big_number));
  return { kind: "verbatim", text: value.verbatim_string.string.toString() };
}
