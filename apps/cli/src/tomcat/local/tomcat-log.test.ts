import { expect, test } from "vitest";
import { errorsIn } from "./tomcat-log.js";

const FRAMES = "\t\tat shop.Shop.doGet(Shop.java:7)\n\t\tat shop.Filter.run(Filter.java:9)";
const head = (i: number): string =>
  `28-Dec-2026 10:00:${10 + i}.${i} SEVERE [http-nio-8080-exec-${i}] Servlet.service() threw exception`;

test.each<[string, (i: number) => string, string[]]>([
  [
    "with a root cause",
    () =>
      `\tjava.lang.IllegalStateException: no orders\n${FRAMES}\n\tCaused by: shop.Sql: no table\n${FRAMES}`,
    ["java.lang.IllegalStateException: no orders", "Caused by: shop.Sql: no table"],
  ],
  [
    "that names its request",
    (i) => `\tshop.Failure: request 4f${i}a\n${FRAMES}`,
    ["shop.Failure: request 4f39a"],
  ],
  [
    "with a long message",
    () => `\tjava.sql.SQLException: no table\n  SELECT *\n  FROM orders\n  Position: 15\n${FRAMES}`,
    ["java.sql.SQLException: no table", "FROM orders", "Position: 15"],
  ],
])("an exception %s is shown once, however many requests have logged it", (_, body, lines) => {
  const log = Array.from({ length: 40 }, (_, i) => `${head(i)}\n${body(i)}`).join("\n");
  expect(errorsIn(log)).toEqual([head(39), ...lines]);
});
