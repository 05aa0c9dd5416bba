/** The manual's website, made in a copy of the sources that has nothing installed, and read in Chromium. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import express from "express";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { freePort, Program, scratchDirectory, whenOver } from "../../kit/index.js";
import { pathsByGit, pathsByWalk, ROOT } from "../../kit/sources.js";
import { hasChromium, launchChromium } from "../visualizer/browser/chromium.js";
import { noteComplaints } from "../visualizer/browser/visit.js";
import { SEARCHES } from "./searches.js";

const TIMEOUT_MS = 900_000;
const STEP_MS = 90_000;

describe.skipIf(!hasChromium)("the manual's website", { timeout: TIMEOUT_MS }, () => {
  const files = pathsByGit() ?? pathsByWalk();
  let copy: ReturnType<typeof scratchDirectory>;

  beforeAll(() => {
    copy = scratchDirectory();
    for (const file of files) cpSync(join(ROOT, file), join(copy.path, file));
  });
  afterAll(() => copy.remove());

  function npmRun(script: string, ...words: string[]): Program {
    // Vitest sets NODE_ENV, and Vite would follow it.
    const env = { ...process.env, NODE_ENV: undefined, NO_COLOR: "1" };
    const options = { cwd: copy.path, env, detached: true };
    const program = new Program("npm", ["run", script, "--", ...words], options);
    whenOver(() => program.stop());
    return program;
  }

  /** Appends text to a page of the copy, until the test is over. */
  function append(page: string, text: string): void {
    appendFileSync(join(copy.path, page), text);
    whenOver(() => writeFileSync(join(copy.path, page), readFileSync(join(ROOT, page))));
  }

  test("is built for a path on a host, and needs no other host", async () => {
    append("docs/reference/GLOSSARY.md", "\nText such as {{ a }}, `{{ b }}` and :100: {.stays}\n");
    const build = npmRun("docs:build", "--base", "/project/");
    expect(await build.exited, build.output).toBe(0);
    expect(build.stderr).not.toContain("Error");
    const port = await freePort();
    const built = express.static(join(copy.path, "website/dist"));
    const server = express().use("/project", built).listen(port, "127.0.0.1");
    whenOver(() => server.close());
    const url = `http://127.0.0.1:${port}/project/`;
    const { page, complaints } = await open(url);

    const links = page.locator(".VPSidebar a");
    const sidebar = await links.evaluateAll((all) => all.map((a) => a.getAttribute("href")));
    const manual = files.filter((file) => /^docs\/.+\/.+\.md$/.test(file));
    const paths = manual.map((file) => `/project/${file.replace(/md$/, "html")}`);
    expect(sidebar).toEqual(expect.arrayContaining(paths));

    await searchAndOpenVisualizer(page, url);
    await expectAnswers(page);
    await expectWholeTables(page, url);
    await expectReadableOnAPhone(page, url);
    await expectDownloads(page, url);

    await page.goto(`${url}docs/reference/GLOSSARY.html`);
    await page.getByText("Text such as {{ a }}, {{ b }} and :100: {.stays}").waitFor();

    await page.goto(`${url}docs/internals/CONVERGENCE.html`);
    const source = page.locator('main a[href$=".ts.html"]').first();
    await source.click();
    await page.getByRole("heading", { name: /\.ts\b/, level: 1 }).waitFor();
    const path = page.url().slice(url.length, -".html".length);
    const shown = await page.locator("main pre").textContent();
    expect(shown).toBe(readFileSync(join(ROOT, path), "utf8").trimEnd());
    expect(complaints).toEqual([]);
  });

  test("is served by `npm run docs`, and follows a change to a page", async () => {
    const server = npmRun("docs", "--host", "127.0.0.1", "--port", String(await freePort()));
    const url = await server.untilPrinted(/http:\/\/127\S+/, TIMEOUT_MS);
    const { page } = await open(url);
    await searchAndOpenVisualizer(page, url);
    await expectDownloads(page, url);
    await page.goto(`${url}docs/reference/GLOSSARY.html`);
    await page.getByRole("heading", { level: 1 }).waitFor();
    append("docs/reference/GLOSSARY.md", "\nA new sentence.\n");
    await page.getByText("A new sentence.").waitFor();
  });

  test("is not built with a dead link or a dead anchor", async () => {
    const links = ["NOWHERE.md", "../../scripts/nowhere.ts", "LIMITS.md#nowhere", "#nowhere"];
    append("docs/reference/GLOSSARY.md", links.map((link) => `\n[dead](${link})\n`).join(""));
    append("website/search-keywords.ts", 'KEYWORDS["reference/GLOSSARY"] = { gone: "word" };');
    const build = npmRun("docs:build");
    expect(await build.exited, build.output).toBe(1);
    expect(build.output).toContain("search-keywords.ts: reference/GLOSSARY#gone");
    expect([...new Set(build.output.match(/(?<=GLOSSARY\.html: ).*/g))]).toEqual([
      "./NOWHERE.html",
      expect.stringContaining("scripts/nowhere.ts"),
      "./LIMITS.html#nowhere",
      "#nowhere",
    ]);
  });
});

/** A request to another host is not sent, and counts as a complaint. */
async function open(url: string): Promise<{ page: Page; complaints: string[] }> {
  const browser = await launchChromium();
  whenOver(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1_400, height: 900 } });
  page.setDefaultTimeout(STEP_MS);
  const complaints: string[] = [];
  noteComplaints(page, complaints);
  await page.route(
    ({ origin }) => origin !== new URL(url).origin,
    (route) => {
      complaints.push(`Asked another host: ${route.request().url()}`);
      return route.abort();
    },
  );
  await page.goto(url);
  await page.getByRole("heading", { name: "Start with Tomcat" }).waitFor();
  return { page, complaints };
}

async function searchAndOpenVisualizer(page: Page, url: string): Promise<void> {
  await followResult(page, "sticky", "docs/guides/PROXIES.html#sticky-sessions");
  await page.locator("main #sticky-sessions").waitFor();

  await followResult(page, "SM_SECRET_REQUIRED", "docs/reference/ERRORS.html#SM_SECRET_REQUIRED");
  const row = page.locator("tr#SM_SECRET_REQUIRED");
  expect(await row.textContent()).toContain("Set the same secret on every node");
  const isInView = async () => ((await row.boundingBox())?.y ?? Infinity) < 300;
  await expect.poll(isInView, { timeout: STEP_MS }).toBe(true);

  await page.locator(".VPNavBar").getByRole("link", { name: "Visualizer" }).click();
  await page.getByRole("button", { name: "The network fails" }).click();
  await page.getByText("What happens if the network fails?").waitFor();
  expect(page.url().startsWith(`${url}visualizer/`)).toBe(true);
  expect(await page.getByText("Show my cluster").count()).toBe(0);

  const opened = page.waitForEvent("popup");
  await page.getByRole("link", { name: "use a collection that merges" }).click();
  await (await opened).locator("main #a-collection-that-merges").waitFor();
  await (await opened).close();
  await page.getByRole("link", { name: "Manual" }).click();
  await page.getByRole("heading", { name: "The session-mesh manual" }).waitFor();
}

async function expectAnswers(page: Page): Promise<void> {
  await page.waitForLoadState("networkidle");
  await page.getByRole("button", { name: "Search" }).click();
  const results = page.locator("a.result");
  for (const [words, place] of Object.entries(SEARCHES)) {
    await page.getByRole("searchbox").fill("");
    await results.first().waitFor({ state: "detached" });
    await page.getByRole("searchbox").fill(words);
    await results.first().waitFor();
    const links = await results.evaluateAll((all) => all.map((a) => a.getAttribute("href")));
    expect.soft(links.slice(0, 3).join(" "), words).toMatch(place);
  }
}

async function expectWholeTables(page: Page, url: string): Promise<void> {
  await page.goto(`${url}docs/reference/ERRORS.html`);
  const tables = page.locator("main table:has(tr[id])");
  for (const width of [390, 1_280]) {
    await page.setViewportSize({ width, height: 760 });
    const hidden = await tables.evaluateAll((all) =>
      all.map((table) => table.scrollWidth - table.clientWidth),
    );
    expect(Math.max(...hidden), `hidden pixels at ${width} px`).toBe(0);
  }
}

async function expectReadableOnAPhone(page: Page, url: string): Promise<void> {
  await page.setViewportSize({ width: 360, height: 760 });
  const diagrams = page.locator("main pre").filter({ hasText: /[═▶]/ });
  for (const [path, parts] of [
    ["docs/guides/HOW-IT-WORKS", diagrams],
    ["docs/reference/SYSTEMS", page.locator("main table").first()],
  ] as const) {
    await page.goto(`${url}${path}.html`);
    const hidden = await parts.evaluateAll((all) =>
      all.map((it) => it.scrollWidth - it.clientWidth),
    );
    expect(Math.max(...hidden), `hidden pixels in ${path}`).toBe(0);
  }
  await page.setViewportSize({ width: 1_400, height: 900 });
}

async function expectDownloads(page: Page, url: string): Promise<void> {
  await page.goto(`${url}docs/guides/MONITORING.html`);
  for (const name of ["alerts.yml", "dashboard.json"]) {
    const started = page.waitForEvent("download");
    await page.locator(`main a[href$="${name}"]`).first().click();
    const download = await started;
    expect(download.suggestedFilename()).toBe(name);
    expect(readFileSync(await download.path(), "utf8")).toBe(
      readFileSync(join(ROOT, "docs/monitoring", name), "utf8"),
    );
  }
}

/** The target must be among the first ten results, which fit on one screen. */
async function followResult(page: Page, words: string, target: string): Promise<void> {
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill(words);
  await page.locator(`.results > li:nth-child(-n + 10) a[href$="${target}"]`).click();
  await page.waitForURL(({ href }) => href.endsWith(target));
}
