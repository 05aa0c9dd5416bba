/**
 * Chromium, for tests that need a browser: CHROMIUM, or `chromium` in the path. `.ci/run` installs it;
 * where there is none such tests are left out, and say so.
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { type Browser, chromium } from "playwright-core";
import { closedLater } from "../../../kit/cleanup.js";

/** Nothing here needs a sandbox, a screen or a network. */
const FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  // Node does not find what Chromium names by multicast DNS instead of telling its addresses.
  "--disable-features=WebRtcHideLocalIpsWithMdns",
];

const executablePath = chromiumPath();

/** Whether there is a browser here. */
export const hasChromium: boolean = executablePath !== undefined;

if (!hasChromium) {
  console.warn("SKIPPED: no Chromium here; install one, or name it in CHROMIUM");
}

/** Starts it, without a window, and in a network namespace if one is named. */
export function launchChromium(namespace?: string): Promise<Browser> {
  if (!namespace) return chromium.launch({ executablePath: executablePath ?? "", args: FLAGS });
  return chromium.launch({
    executablePath: fileURLToPath(new URL("in-namespace.sh", import.meta.url)),
    env: { ...process.env, NAMESPACE: namespace, PROGRAM: executablePath ?? "" },
    args: FLAGS,
  });
}

/** The same, until the test is over. */
export async function startChromium(namespace?: string): Promise<Browser> {
  return closedLater(await launchChromium(namespace));
}

function chromiumPath(): string | undefined {
  const { CHROMIUM } = process.env;
  if (CHROMIUM) return CHROMIUM;
  // The full browser also renders its own toolbars for each window, which nobody sees.
  for (const name of ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"]) {
    try {
      return execFileSync("which", [name], { encoding: "utf8" }).trim();
    } catch {
      // Not this one.
    }
  }
  return undefined;
}
