import { expect, test } from "vitest";
import { withSite } from "./saved-site.js";

test("turns off a page, which must not stand beside the application", () => {
  expect(withSite("page=/\n", { hosts: ["a"], app: "/" })).toBe("# page=/\nhosts=a\napp=/\n");
});

test("changes only the lines of its own values, and keeps their comments", () => {
  const text = "# Ours\r\nexport hosts = 'a b' # both\r\npause=12\r\napp=/shop";
  expect(withSite(text, { hosts: ["a", "b", "$&"], app: "/shop", pause: 12, sudo: true })).toBe(
    '# Ours\r\nhosts="a b $&" # both\r\npause=12\r\napp=/shop\nsudo=yes\n',
  );
});
