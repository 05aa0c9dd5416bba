/** Keeps `logout --user` and `sessions --user` from an all-clear for sessions without known users. */
import { applicationRows } from "../health/tomcat/application-view.js";
import type { Target } from "./node-client.js";
import { EXIT, type Outcome } from "./output.js";
import { askCluster } from "./status.js";

/** Names the applications that cannot tell their users, of all or of the one that `app` names. */
export async function withUnknownUsers(
  target: Target,
  app: string | undefined,
  running: Promise<Outcome>,
): Promise<Outcome> {
  const [outcome, cluster] = await Promise.all([running, askCluster(target)]);
  // With a `keyPrefix` of its own, an application is named PREFIX:NAME.
  const rows = applicationRows(cluster).filter(
    ({ name }) => app === undefined || app === name || app.endsWith(`:${name}`),
  );
  const known = rows.filter(({ logins }) => logins === "known").map(({ name }) => name);
  const blind = rows.filter(({ name, logins }) => logins && !known.includes(name));
  const unknown = blind.filter(({ logins }) => logins === "unknown");
  // A first login may be too new for the report.
  const named = outcome.code === EXIT.problem ? blind : unknown;
  if (named.length === 0) return outcome;
  const names = [...new Set(named.map(({ name }) => name))];
  const line = `The user may still be logged in to ${names.join(", ")}, where no login names its user. Set \`userAttribute\` of the Manager there, or name another application with --app.`;
  return {
    code: unknown.length > 0 ? EXIT.unconfirmed : outcome.code,
    json: { ...outcome.json, needUserAttribute: names },
    lines: [line, ...outcome.lines],
  };
}
