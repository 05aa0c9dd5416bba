import { expect, test } from "vitest";
import { parseAddress } from "./addresses.js";

test.each([" 10.0.0.6:7946", "ws://10.0.0.6:7946\n"])(
  "address parsing ignores the blanks around %j",
  (text) => {
    expect(parseAddress(text)).toEqual({ ok: true, address: "ws://10.0.0.6:7946" });
  },
);
