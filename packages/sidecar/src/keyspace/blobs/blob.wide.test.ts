/** A blob with more fields than a key may have entries. */
import { expect, test } from "vitest";
import { splitBlob } from "./blob.js";

test.each([
  ["json", '{"a":1,"b":2}'],
  ["php", "a|i:1;b|i:2;"],
  ["php_serialize", "a:2:{i:0;N;i:1;N;}"],
  ["msgpack", "\x82\x01\x01\x02\x02"],
] as const)("a %s blob with too many fields is stored whole", (format, text) => {
  const bytes = Buffer.from(text, "latin1");
  expect(splitBlob(bytes, format, 2)?.size).toBe(2);
  expect(splitBlob(bytes, format, 1)).toBeUndefined();
});
