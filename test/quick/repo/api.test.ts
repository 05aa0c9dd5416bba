/** docs/reference/EXPORTS.md is what the source says. `npm run api` writes it again. */
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { type Export, findExports, pageOf } from "./api/exports-page.js";
import { ROOT } from "../../kit/sources.js";

let all: Export[] = [];

beforeAll(() => {
  all = findExports();
}, 120_000);

test("values, types and what comes from core are found with their signatures", () => {
  const signatureOf = (wanted: string) => all.find(({ name }) => name === wanted)?.signature;
  expect(signatureOf("createMesh")).toMatch(/^function createMesh\(.*\): Promise<Mesh>;$/);
  expect(signatureOf("MeshOptions")).toContain("seeds?:");
  expect(signatureOf("atomic")).toMatch(/^function atomic/);
});

test("every export has a doc comment and a signature", () => {
  const lacking = all.filter(({ summary, signature }) => summary === "" || signature === "");
  expect(lacking.map(({ subpath, name }) => `${subpath}: ${name}`)).toEqual([]);
});

test("EXPORTS.md is current; if not, run `npm run api`", async () => {
  await expect(pageOf(all)).toMatchFileSnapshot(join(ROOT, "docs/reference/EXPORTS.md"));
});
