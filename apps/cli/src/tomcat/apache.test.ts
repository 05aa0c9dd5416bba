import { expect, test, vi } from "vitest";
import { printApache } from "./apache.js";

function membersOf(addresses: string[], port = "8080"): string[] {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  printApache(addresses, { port });
  return String(write.mock.calls[0]?.[0]).match(/(?<=BalancerMember http:\/\/)\S+/g) ?? [];
}

test("lists each Tomcat once with a health check, and once without", () => {
  expect(membersOf(["web-10", "web-9:81", "web-10:8081", "fd00::1"], "8081")).toEqual([
    "[fd00::1]:8081",
    "web-9:81",
    "web-10:8081",
    "[fd00::1]:08081",
    "web-9:081",
    "web-10:08081",
  ]);
});

test.each([
  [{ app: ["/shop hcexpr=x"] }, "SM_SETUP_APACHE_APP"],
  [{ app: ["x".repeat(30)] }, "SM_SETUP_APACHE_APP"],
  [{ balancer: ["1.2.3.4/33"] }, "SM_SETUP_APACHE_BALANCER"],
  [{ balancer: ["1.2.3.4' || true"] }, "SM_SETUP_APACHE_BALANCER"],
])("refuses %j", (flags, code) => {
  expect(() => printApache(["web"], { port: "8080", ...flags })).toThrow(code);
});

test.each(["http://web", "web:0", "web:65536", "web\nRequire all denied", "[abc]", ""])(
  "refuses the address %j",
  (address) => expect(() => membersOf([address])).toThrow("SM_SETUP_TOMCAT_ADDRESS"),
);
