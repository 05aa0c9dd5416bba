/** Applications that are deployed while Tomcat runs, on the host that undeploys old versions. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { until } from "../../../kit/index.js";
import { Browser } from "../browser.js";
import type { Tomcat } from "../../../kit/sites/tomcats.js";
import { type Scenario, text } from "./scenario.js";
import { otherHost, type Site } from "./site.js";

const PATIENCE_MS = 60_000;

/** Three rounds of Tomcat's background thread, which would undeploy. */
export const UNDEPLOY_MS = 3_000;

function descriptorOf({ base }: Tomcat, name: string): string {
  return join(base as string, `conf/Catalina/localhost/${name}.xml`);
}

export function isDeployed(tomcat: Tomcat, name: string): boolean {
  return existsSync(descriptorOf(tomcat, name));
}

async function untilLogged(tomcat: Tomcat, line: string, act: () => void): Promise<void> {
  const from = tomcat.log().length;
  act();
  await until(line, () => tomcat.log().includes(line, from), PATIENCE_MS);
}

/** Deploys the probe under a name such as `shop##1`, which `/shop/version` then answers. */
export async function deploy(tomcat: Tomcat, name: string): Promise<void> {
  const file = descriptorOf(tomcat, name);
  const root = readFileSync(descriptorOf(tomcat, "ROOT"), "utf8");
  const parameter = `><Parameter name="version" value="${name}"/></Context>`;
  writeFileSync(`${file}.new`, root.replace("/>", parameter));
  await untilLogged(tomcat, `${name}.xml] has finished`, () => renameSync(`${file}.new`, file));
}

export async function redeploy(tomcat: Tomcat, name: string): Promise<void> {
  const remove = (): void => rmSync(descriptorOf(tomcat, name));
  await untilLogged(tomcat, `Undeploying context [/${name}]`, remove);
  await pause(UNDEPLOY_MS);
  await deploy(tomcat, name);
}

export const DEPLOYS: readonly Scenario[] = [
  {
    name: "parallel deployment keeps a user on the old version, which goes with its last session",
    seen: ["shop##1", "shop##2", "shop##2", "shop##1", "shop##1"],
    async run(site, user) {
      const [first, second] = site.map(otherHost) as unknown as Site;
      for (const tomcat of site) await deploy(tomcat, "shop##1");
      const seen = [await text(user, first, "/shop/version")];
      for (const tomcat of site) await deploy(tomcat, "shop##2");
      const newcomer = new Browser();
      for (const tomcat of [first, second]) {
        seen.push(await text(newcomer, tomcat, "/shop/version"));
      }
      await pause(UNDEPLOY_MS);
      for (const tomcat of [second, first]) seen.push(await text(user, tomcat, "/shop/version"));
      await user.get(first, "/shop/invalidate");
      const isGone = (): boolean => !site.some((each) => isDeployed(each, "shop##1"));
      await until("the old version is undeployed", isGone, PATIENCE_MS);
      return seen;
    },
  },
];
