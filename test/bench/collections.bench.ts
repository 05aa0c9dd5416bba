/** A cart in `MeshCollections.list` beside one in an `ArrayList`, on the same two Tomcats. */
import { ROOT } from "../kit/sources.js";
import { atMostTimes, informative, median, type Result } from "./result.js";
import type { Site } from "./site.js";
import { hasTomcat, Sites } from "./tomcat.bench.js";
import { interleave } from "./workload.js";

const SIZES = [10, 100, 1_000];
const ROUNDS = 5;
/** The aim, for a page that shows 100 elements. */
const RATIO_MAX = 2;

/** `share` shortens the rounds of a page that takes long. */
const PAGES = [
  { action: "iterate", title: "iterates over", share: 1 },
  { action: "index", title: "calls get(i) for", share: 1 },
  { action: "replace", title: "removes and adds one of", share: 0.02 },
] as const;

type Kind = "view" | "plain";

/** Each kind and size has its own sticky user. Resolves with the processor time of one page. */
async function click(
  site: Site,
  [kind, action, size]: readonly [Kind, string, number],
  count: number,
): Promise<number> {
  const user = 2 * SIZES.indexOf(size) + Number(kind === "view");
  const before = site.cpuMicros();
  for (let left = count; left > 0; left--)
    await site.visit(user, 0, `list/${kind}-${action}/${size}`);
  return (site.cpuMicros() - before) / count;
}

/** `clicks` is the length of one round, up to 100 elements. */
export async function collectionsBench(clicks: number): Promise<Result[]> {
  if (!hasTomcat()) return [];
  const sites = new Sites({ failedMax: 0 }, "collections");
  try {
    const site = await sites.ours(ROOT);
    for (const kind of ["view", "plain"] as const) {
      for (const size of SIZES) await click(site, [kind, "fill", size], 1);
      // The JVM's best compiler needs thousands of pages.
      for (const { action, share } of PAGES)
        await click(site, [kind, action, 100], 4 * clicks * share);
    }
    const results: Result[] = [];
    for (const { action, title, share } of PAGES) {
      for (const size of SIZES) {
        const count = Math.ceil(clicks * share * (size > 100 ? 0.2 : 1));
        const round = (kind: Kind) => () => click(site, [kind, action, size], count);
        const { ours, peer } = await interleave(ROUNDS, round("view"), round("plain"));
        const measured = {
          name: `${title} ${size.toLocaleString("en-US")} elements`,
          unit: "µs",
          ours: median(ours),
          peer: { name: "ArrayList", value: median(peer) },
        };
        const hasAim = size === 100 && action !== "replace";
        results.push(hasAim ? atMostTimes(RATIO_MAX, measured) : informative(measured));
      }
    }
    return results;
  } finally {
    await sites.close();
  }
}
