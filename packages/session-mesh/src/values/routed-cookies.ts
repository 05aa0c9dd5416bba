/**
 * What load balancers and Tomcat add to a session cookie for routing:
 *
 *   web1~ID              HAProxy's `cookie … prefix`
 *   ID.web.one           Tomcat's `jvmRoute`
 *   ID~web~one~.web.two  the same after a failover, with `rebindRoute`
 */

/** Our Manager's ids, and Tomcat's own. A server's name can be longer than either. */
const TOMCAT_IDS = [/(?:^|~)([\w-]{48})(?:[.~]|$)/, /(?:^|~)([\dA-F]{32,})(?:[.~]|$)/];

/** A shorter part of a cookie is more likely a name, a setting or a format's version than an id. */
export const ID_LENGTH_MIN = 16;

/** The value without a balancer's prefix. Of Tomcat's routes, at most the part after a dot stays. */
export function withoutRouting(value: string): string {
  const ofTomcat = TOMCAT_IDS.map((form) => form.exec(value)?.[1]).find(Boolean);
  if (ofTomcat) return ofTomcat;
  if (!value.includes("~.")) return value.slice(value.indexOf("~") + 1);
  const [first = "", second = ""] = value.split("~");
  return second.length >= Math.max(first.length, ID_LENGTH_MIN) ? second : first;
}
