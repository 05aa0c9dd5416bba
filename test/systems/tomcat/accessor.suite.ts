/** HttpSession.getAccessor() of Tomcat 11, with which other threads use a session. */
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { Browser } from "./browser.js";
import type { Cluster } from "./cluster.js";

const IDLE_SECONDS = 5;

export function accessor(cluster: () => Cluster): void {
  async function keptUser(): Promise<Browser> {
    const user = new Browser();
    await user.get(cluster().first, "add?name=list&value=tea");
    await user.get(cluster().first, "/accessor/keep");
    return user;
  }

  async function access(action: string): Promise<void> {
    expect((await new Browser().get(cluster().first, `/accessor/${action}`)).status).toBe(200);
  }

  describe("an accessor", () => {
    test("has saved what it set or changed in place when it returns", async () => {
      const user = await keptUser();
      await access("set");
      expect((await user.get(cluster().second, "get?name=x")).text).toBe("new");
      await access("clear");
      expect((await user.get(cluster().second, "get?name=list")).text).toBe("[]");
    });

    test("keeps its session alive beyond the idle time", async () => {
      const user = await keptUser();
      await user.get(cluster().first, `idle?value=${IDLE_SECONDS}`);
      const endMs = performance.now() + 1_500 * IDLE_SECONDS;
      while (performance.now() < endMs) {
        await access("touch");
        await pause(100);
      }
      expect((await user.get(cluster().second, "get?name=list")).text).toBe("[tea]");
    });
  });
}
