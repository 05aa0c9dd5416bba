import { expect, test } from "vitest";
import { isAdmitted } from "./authentication.js";
import { DEFAULT_REDIS_SETTINGS } from "./redis-settings.js";

const password = "пароль-密码-ü";
const settings = { ...DEFAULT_REDIS_SETTINGS, password };
const user = Buffer.from("default");

test("a password with letters of any script is accepted as its UTF-8", () => {
  expect(isAdmitted(settings, user, Buffer.from(password))).toBe(true);
});

test("a password that shares only the last byte of each letter is refused", () => {
  expect(isAdmitted(settings, user, Buffer.from(password, "latin1"))).toBe(false);
});

test("a user's name with letters of any script is accepted as its UTF-8", () => {
  const named = { ...settings, user: "Жозе" };
  expect(isAdmitted(named, Buffer.from("Жозе"), Buffer.from(password))).toBe(true);
  expect(isAdmitted(named, Buffer.from("Жозе", "latin1"), Buffer.from(password))).toBe(false);
});
