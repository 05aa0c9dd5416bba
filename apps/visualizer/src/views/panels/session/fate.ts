/** What has become of a session that has ended or was lost. */
import { holdersOf, type Moment } from "../../../sources/moment.js";

const ENDS = {
  logout: "its user has logged out",
  expiry: "it has expired",
  loss: "every node that had it has stopped, so without storage it is lost",
};

/** Undefined while a node has the session. */
export function endText(moment: Moment): string | undefined {
  const { session } = moment;
  if (!session || holdersOf(moment).length > 0) return undefined;
  return `No running node has the session: ${ENDS[session.end ?? "loss"]}.`;
}

/** Also tells of a loss that a later request has covered up. */
export function fateText(moment: Moment): string | undefined {
  const recreated =
    "Every node that had the session has stopped, and a later request has created it anew.";
  return endText(moment) ?? (moment.session?.isRecreated ? recreated : undefined);
}
