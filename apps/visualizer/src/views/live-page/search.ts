/** The one search of a live page. The list of results and the session's panel both show it. */
import type { Millis } from "@session-mesh/core";
import { useEffect, useState } from "preact/hooks";
import { answerOf } from "session-mesh/browser-internal";
import { isLive } from "../../model/view-model.js";
import type { Player } from "../../player.js";
import type { Found, Query } from "../../sources/lookup.js";

const [REST_MS_MIN, REST_MS_MAX] = [2_000, 30_000];

/** A sidecar goes through all its keys for a search, which may take this share of its time. */
const BUSY_SHARE_MAX = 1 / 20;

/** The nodes' latest answer to a query. Undefined until the first one has come. */
export function useFound(player: Player, query: Query | undefined): Found | undefined {
  const [latest, setLatest] = useState<{ query: Query; found: Found }>();
  const found = latest && latest.query === query ? latest.found : undefined;
  useEffect(() => {
    if (!query) return undefined;
    let isOpen = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let before = found;
    const renew = async (): Promise<void> => {
      const beganAtMs = performance.now();
      const answer = await player.source.search?.(query);
      if (!isOpen || !answer) return;
      before = query.by === "hash" ? withKeeper(answer, before) : answer;
      setLatest({ query, found: before });
      const dueMs: Millis = (performance.now() - beganAtMs) / BUSY_SHARE_MAX;
      const restMs = Math.min(REST_MS_MAX, Math.max(REST_MS_MIN, dueMs));
      timer = setTimeout(() => void renew(), restMs);
    };
    void renew();
    return () => {
      isOpen = false;
      clearTimeout(timer);
    };
  }, [player, query, outlineOf(player, found)]);
  return found;
}

/** A typed text may be the page's own id of a session, which no node knows. */
export function queryOf(player: Player, by: Query["by"], typed: string): Query {
  const text = typed.trim();
  const id = [...player.viewModel.sessions.keys()].find((each) => player.nameOf(each) === text);
  return id === undefined ? { by, text } : { by: "hash", text: id };
}

/** When this changes, the answer is outdated, and is renewed at once. */
function outlineOf({ viewModel: { nodes, sessions } }: Player, found: Found | undefined): string {
  const fates = found && "node" in found ? answerOf(found).fates : [];
  const ended = fates.filter(({ name = "", reason }) => {
    const copies = sessions.get(name)?.copies;
    return reason === "live" && copies && ![...copies.values()].some(isLive);
  });
  return [ended.length, ...[...nodes.values()].map(({ state }) => state)].join();
}

/** A sidecar's tombstone does not name its application, so the earlier answer has to. */
function withKeeper(found: Found, before: Found | undefined): Found {
  if ("error" in found || found.background.subjects[0]?.keeper) return found;
  const subjects = before && "node" in before ? before.background.subjects : undefined;
  return subjects ? { ...found, background: { ...found.background, subjects } } : found;
}
