import { expect, test } from "vitest";
import { shownOf } from "./remote-step.js";

test.each([
  "/manager serves.",
  "/manager: moved 0 of 0 sessions",
  "/host-manager: adopted 2 of 2 sessions.",
  "/etc/tomcat10/Catalina/localhost/manager.xml has a <Manager> of its own, so",
  "Waiting up to 120 s for /host-manager, /manager",
  "Wrote /etc/tomcat10/context.xml",
])("leaves out: %s", (line) => expect(shownOf(line)).toBeUndefined());

test.each([
  "/manager: adopted 1 of 2 sessions.",
  "Cannot tell whether /manager serves as it did before. Try one of its pages.",
  "/shop-manager serves.",
  "/shop: adopted 2 of 2 sessions.",
])("shows: %s", (line) => expect(shownOf(line)).toBe(line));

test("leaves the admin applications out of a list", () => {
  expect(shownOf("Waiting up to 9 s for /, /manager, /shop")).toBe(
    "Waiting up to 9 s for /, /shop",
  );
});
