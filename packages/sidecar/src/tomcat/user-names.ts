/**
 * Finds the name of the user in a Tomcat's session. The session's index has only hashes of the name,
 * so each text in its fields is tried. No other text can match, so no other attribute is shown.
 */
import { createDecipheriv, createHash, createHmac } from "node:crypto";
import type { SealedLogin } from "session-mesh/internal";

/** The length of a hashed name. */
export const USER_HASH_LENGTH = 22;

/** How many texts of a field are tried, and how long one can be. */
const TEXTS_MAX = 256;
const TEXT_BYTES_MAX = 1_024;

/** In Java's object stream, this byte, two bytes of length and the text are a String. */
const TC_STRING = 0x74;

const NONCE_END = 13;
const TAG_BYTES = 16;
const KEY_BYTES = 16;

/** The name that Tomcat's jar gives a user of one application, or of all. */
export function nameOfUser(user: string, application = ""): string {
  const hash = createHash("sha256").update(`${application}\0${user}`);
  return hash.digest("base64url").slice(0, USER_HASH_LENGTH);
}

/** The text in a field that has one of these hashes. */
export function userInField(
  name: string,
  value: Buffer,
  hashes: readonly string[],
): string | undefined {
  return textsIn(name, value).find((text) => hashes.includes(nameOfUser(text)));
}

/** Whether the jar's `Sealer` has encrypted a value. */
export function isSealed(value: Buffer): boolean {
  return value[0] === 0 && value.length >= NONCE_END + TAG_BYTES;
}

/** Decrypts a session's fields with Tomcat's keys, and returns its user. */
export function userInSealed(login: SealedLogin, keys: readonly string[]): string | undefined {
  for (const key of keys) {
    const derived = createHmac("sha256", key).update(`seal ${login.key}`).digest();
    for (const [name, value] of login.fields) {
      const plain = unsealed(derived.subarray(0, KEY_BYTES), name, Buffer.from(value, "base64"));
      const user = plain && userInField(name, plain, login.hashes);
      if (user !== undefined) return user;
    }
  }
  return undefined;
}

function unsealed(key: Buffer, name: string, value: Buffer): Buffer | undefined {
  try {
    const cipher = createDecipheriv("aes-128-gcm", key, value.subarray(1, NONCE_END));
    cipher.setAAD(Buffer.from(name)).setAuthTag(value.subarray(-TAG_BYTES));
    return Buffer.concat([cipher.update(value.subarray(NONCE_END, -TAG_BYTES)), cipher.final()]);
  } catch {
    // Another key has sealed it.
    return undefined;
  }
}

/** `p` is the container's login. Other values begin with a tag, which is `j` for an object. */
function textsIn(name: string, value: Buffer): string[] {
  if (name === "p") return value.toString().split("\0", 2).slice(1);
  if (value.toString("latin1", 0, 1) !== "j") return [value.toString("utf8", 1, TEXT_BYTES_MAX)];
  const texts = uuidIn(value);
  let at = value.indexOf(TC_STRING);
  for (; at >= 0 && at + 3 < value.length; at = value.indexOf(TC_STRING, at + 1)) {
    const length = value.readUInt16BE(at + 1);
    if (length > TEXT_BYTES_MAX) continue;
    if (texts.push(value.toString("utf8", at + 3, at + 3 + length)) === TEXTS_MAX) break;
  }
  return texts;
}

/** A UUID's two numbers follow the description of its class, the less significant one first. */
function uuidIn(stream: Buffer): string[] {
  const lastField = "mostSigBitsxp";
  const at = stream.indexOf(lastField) + lastField.length;
  if (at < lastField.length) return [];
  const hex = stream.toString("hex", at + 8, at + 16) + stream.toString("hex", at, at + 8);
  return [hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")];
}
