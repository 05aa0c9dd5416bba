/** A logged-in user's cookies, as a `Cookie` header or as the file that `curl -c` writes. */
import { readFile } from "node:fs/promises";
import { decodeText } from "../../settings/saved-text.js";
import { usageError } from "../output.js";
import type { Cookie } from "./browser-cookies.js";

/** People also paste a `Set-Cookie` header. */
const ATTRIBUTE = /^(path|domain|expires|max-age|samesite|secure|httponly|partitioned)(=|$)/i;

/** No error repeats the file's text, or its name, which may be a cookie that was given by mistake. */
export async function readCookieFile(file: string, { hostname }: URL): Promise<Cookie[]> {
  const refusal = (reason: string): Error => usageError("SM_CLI_VERIFY_COOKIES", { reason });
  const text = await readFile(file)
    .then(decodeText)
    .catch(({ code, message }: NodeJS.ErrnoException) => {
      throw refusal(`it cannot be read (${code ?? message})`);
    });
  const cookies = text
    .split("\n")
    .map((line) => line.trim().replace(/^#HttpOnly_/, ""))
    .filter((line) => !line.startsWith("#"))
    .flatMap((line) => (/\t(TRUE|FALSE)\t/.test(line) ? ofCurl(line, hostname) : ofHeader(line)));
  if (cookies.length === 0) throw refusal(`it has no cookie for ${hostname}`);
  if (cookies.every(({ name, value }) => /^[!-~]+$/.test(name) && /^[ -~]*$/.test(value)))
    return cookies;
  throw refusal("a part of it is not NAME=VALUE");
}

/** The file may also hold the cookies of other sites, which this one must not get. */
function ofCurl(line: string, hostname: string): Cookie[] {
  const [domain = "", hasSubdomains, path = "/", , , name = "", value = ""] = line.split("\t");
  const host = domain.replace(/^\./, "").toLowerCase();
  const isBelow = hasSubdomains === "TRUE" && hostname.endsWith(`.${host}`);
  return isBelow || [host, `[${host}]`].includes(hostname) ? [{ name, value, path }] : [];
}

function ofHeader(line: string): Cookie[] {
  return line
    .replace(/^(["'])(.*)\1$/, "$2")
    .replace(/^(set-)?cookie:/i, "")
    .split(";")
    .map((part) => part.trim())
    .filter((part) => part !== "" && !ATTRIBUTE.test(part))
    .map((part) => {
      const [, name = "", value = ""] = /^(.*?)\s*=\s*(.*)$/.exec(part) ?? [];
      return { name, value };
    });
}
