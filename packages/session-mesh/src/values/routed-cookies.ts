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

/**
 * The value without a balancer's prefix. Of Tomcat's routes, at most the part after a dot stays.
 * A site's own id can look like a server's name, so there may be two readings, the likelier first.
 */
export function withoutRouting(value: string): [string, ...string[]] {
  const ofTomcat = TOMCAT_IDS.map((form) => form.exec(value)?.[1]).find(Boolean);
  if (ofTomcat) return [ofTomcat];
  if (!value.includes("~.")) return [value.slice(value.indexOf("~") + 1)];
  const [first = "", second = "", ...rest] = value.split("~");
  const readings = rest.length > 1 ? [second, first] : [first, second];
  const [likely = first, ...others] = readings.filter(
    (part) => part.length >= ID_LENGTH_MIN && !part.includes("."),
  );
  return [likely, ...others];
}
