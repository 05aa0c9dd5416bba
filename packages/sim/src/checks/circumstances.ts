/** The circumstances in which the contract allows an anomaly, each with its plain words. */
export const CIRCUMSTANCES = {
  "a cut": "during a partition",
  "a cut has delayed the heartbeats that tell the time":
    "by a second at most, because a partition delayed the cluster's time",
  "a cookie of a minute has run out in a cut":
    "because the cookie that names those writes had expired during a fault",
  "a fault since the id was replaced": "after a fault had kept the change of id from its node",
  "a holder that started during a fault":
    "because the node that held it had started during a fault, unknown to the others",
  "a late write, through an integration where that recreates it":
    "because a Redis or memcached client stored the whole session again",
  "a node that stalled without any peer, and has not reconnected yet":
    "on a node that had stalled without a connection, before it reconnected",
  "a revoke just before a login without `userAttribute`":
    'because a "log out everywhere" came just before a login that was not dated',
  "a write may have died with its node": "because a write may have been lost with its node",
  "all nodes that confirmed it may have crashed":
    "after so many crashes that no node with the change may have survived",
  "an empty session under an id whose logout is forgotten":
    "as an empty session, after the nodes had run out of room for logouts",
  "beyond the fault model": "after a node had been out of reach for longer than `goneAfterMs`",
  "its holders may have crashed": "after so many crashes that no node with it may have survived",
  "its writer out of reach, through an integration without the stale mark":
    "while the writing node was out of reach, through an integration that cannot mark a response",
  "kept alive only by a node that started during a fault":
    "because only a node that had started during a fault knew of its last use",
  "no holder in reach, through an integration that cannot keep ids":
    "from a Redis or memcached client, while no node that held it was in reach",
  "no peer in reach, and marked as stale": "on a node that reached no other, and marked as stale",
  "no peer in reach, through an integration without the stale mark":
    "on a node that reached no other, where the response could not be marked",
  "still being written, through an integration without cookies":
    "while the write was still running, through an integration without version cookies",
  "still on its way, with replies that do not wait for all nodes":
    "within a second of a write that was configured not to wait for all nodes",
  "still on its way to a node that was paused, and reported as degraded":
    "on a node that had just been paused, after a write that was reported as degraded",
  "version cookies have outlived a forgotten logout":
    "because the user's cookies named a session whose logout was forgotten",
} as const;

export type Circumstance = keyof typeof CIRCUMSTANCES;
