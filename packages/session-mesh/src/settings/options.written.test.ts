import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { doctor } from "../command/doctor.js";
import { createMesh } from "../node/create-mesh.js";
import { checkOptions } from "./options.js";
import { falseSecrets } from "./false-secrets.js";

test("the options of createMesh take units", () => {
  const { limits, discovery } = checkOptions({
    idleMs: "30m",
    discovery: { intervalMs: "2 seconds" },
    limits: { hotBytesMax: "1.5Gi", goneAfterMs: "1d12h" },
  });
  expect([limits.idleMs, limits.hotBytesMax, limits.goneAfterMs, discovery.intervalMs]).toEqual([
    1_800_000, 1_610_612_736, 129_600_000, 2_000,
  ]);
});

test.each(["30 months", "1h30", "-5s", "1,5h", "m", ""])("%j is no duration", (idleMs) => {
  expect(() => checkOptions({ idleMs })).toThrow('a duration such as "30m"');
});

test.each([
  ["${SESSION_MESH_SECRET}", "placeholder"],
  ['"$SESSION_MESH_SECRET"', "placeholder"],
  ["$(openssl rand -hex 32)", "placeholder"],
  ["{{ vault_mesh_secret }}", "placeholder"],
  ["<your secret here>", "placeholder"],
  ["/etc/session-mesh/secret", "path"],
  ["C:\\mesh\\secret.txt", "path"],
  ["# session-mesh secret", "comment"],
  ["CHANGE_ME_IN_PRODUCTION", "example"],
])("%s is reported as a %s", (secret, kind) => {
  expect(falseSecrets("a", { secret })[0]?.values["kind"]).toContain(kind);
});

test("generated secrets are not reported, even those that begin with a slash", () => {
  const secrets = Array.from({ length: 20_000 }, (_, index) =>
    createHash("sha256").update(String(index)).digest("base64"),
  );
  expect(falseSecrets("a", { secret: [...secrets, "#x7Kq$9zLm!2Vb8&w"] })).toEqual([]);
});

test("a node with a placeholder as its secret starts, and log, status and doctor say so", async () => {
  const lines: string[] = [];
  const starting = createMesh({ secret: "${SESSION_MESH_SECRET}", log: (l) => lines.push(l) });
  const mesh = await starting;
  const problems = mesh.problems.list();
  await mesh.close();
  expect(problems).toMatchObject([{ id: "false-secret" }]);
  const { code, lines: checks } = await doctor(
    async () => ({ options: { secret: "/etc/session-mesh/secret" } }),
    0,
  );
  expect([code, checks.join()]).toEqual([1, expect.stringContaining("no secret but a path")]);
  expect(lines).toContainEqual(
    expect.stringMatching(/`secret` of this node is no secret.*SM_FALSE_SECRET/),
  );
});
