/** Converts the Apache file of 0.21, which also passed on every path below the readiness route. */
import { existsSync, readFileSync } from "node:fs";
import { errorMessage } from "../../errors.js";
import { accessOf, say, writeWhole } from "../../host/changes.js";
import { run } from "../../host/system.js";
import { ROUTE } from "../stage.js";
import { APACHE, isActive, ROUTE_FILE, ROUTE_PATTERN, ROUTE_TARGET } from "./apache-route.js";

const WIDE_SECTION = new RegExp(`<Location ${ROUTE}>(.*?)</Location>`, "s");
const WIDE_LINE = new RegExp(`ProxyPass (\\S+)${ROUTE}`);

/** Keeps the Connector, its secret, and any line that the administrator has added. */
export function narrowed(text: string): string {
  return text.replace(WIDE_SECTION, (_, lines: string) => {
    const exact = lines.replace(WIDE_LINE, (_line, origin: string) => {
      return `ProxyPassMatch ${origin}${ROUTE_TARGET}`;
    });
    return `<LocationMatch ${ROUTE_PATTERN}>${exact}</LocationMatch>`;
  });
}

/** Only warns of a failure, because an upgrade must go on to start the stopped Tomcat. */
export function narrowRouteFile(): void {
  if (!existsSync(ROUTE_FILE)) return;
  try {
    replaceFile();
  } catch (error) {
    const reason = (error as Error).message.replace(/\s+/g, " ");
    say(`Warning: ${errorMessage("SM_SITE_ROUTE_WIDE", { file: ROUTE_FILE, reason })}`);
  }
}

function replaceFile(): void {
  const [text, access] = [readFileSync(ROUTE_FILE, "utf8"), accessOf(ROUTE_FILE)];
  if (narrowed(text) === text) return;
  writeWhole(ROUTE_FILE, narrowed(text), access);
  try {
    run("apache2ctl", "configtest");
    if (isActive(APACHE)) run("systemctl", "reload", APACHE);
  } catch (error) {
    writeWhole(ROUTE_FILE, text, access);
    throw error;
  }
  say(`Wrote ${ROUTE_FILE}`);
}
