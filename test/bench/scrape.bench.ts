/** How long a request for /metrics occupies a sidecar, with live sessions and with expired ones. */
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { type Sidecar, startSidecars } from "../kit/sidecars/sidecars.js";
import { sidecarOf } from "./builds.js";
import { commandText, Lines } from "./lines.js";
import { atMost, median, type Result } from "./result.js";
import { scrape } from "./scraping.js";
import { AUTH, WITHOUT_STORAGE } from "./set-ups.js";
import { SETTLE_MS } from "./workload.js";

const SCRAPES = 15;
const AIM = { name: "the aim", value: 10 };

/** The main thread's processor time, which other work on the machine hardly changes. */
function busyMs({ pid }: Sidecar): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, "utf8"), 10) / 1e6;
}

async function measure(sidecar: Sidecar): Promise<Result[]> {
  await pause(3 * SETTLE_MS);
  const costs: number[] = [];
  let text = "";
  while (costs.length < SCRAPES) {
    const beforeMs = busyMs(sidecar);
    text = await scrape(sidecar.admin!);
    // The kernel updates the figure when the thread sleeps.
    await pause(10);
    costs.push(busyMs(sidecar) - beforeMs);
  }
  const valueOf = (name: string) => Number.parseInt(text.split(`\nsession_mesh_${name} `)[1]!, 10);
  const held = valueOf('sessions{kind="hot"}') + valueOf('sessions{kind="cold"}');
  const title = `a scrape with ${valueOf("sessions_live")} of ${held} sessions live`;
  return Object.entries({ median: median(costs), longest: Math.max(...costs) }).map(
    ([figure, ours]) => atMost({ name: `${title}: ${figure}`, unit: "ms", ours, peer: AIM }),
  );
}

export async function scrapeBench(sessions: number, checkout: string): Promise<Result[]> {
  const [sidecar] = (await startSidecars(1, WITHOUT_STORAGE, sidecarOf(checkout))) as [Sidecar];
  const lines = await Lines.open(sidecar.address.port, 16, AUTH);
  const write = (count: number, seconds: string): Promise<void> =>
    lines.send(count, (at) => ({
      text: commandText("SET", `sess:${at}`, String(at).padEnd(300), "EX", seconds),
      reply: /^\+OK\r\n$/,
    }));
  try {
    const empty = await measure(sidecar);
    await write(sessions, "1800");
    const live = await measure(sidecar);
    await write(sessions / 2, "1");
    return [...empty, ...live, ...(await measure(sidecar))];
  } finally {
    lines.close();
    await sidecar.stop();
  }
}
