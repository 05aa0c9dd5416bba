/**
 * The names of the keys that Tomcat's jar writes. PREFIX is its option `keyPrefix`.
 *
 *   PREFIX:APPLICATION:ID[.ROUTE]           a session
 *   PREFIX-sso:HOST:ID                      a single sign-on
 *   renamed-PREFIX:APPLICATION:ID[.ROUTE]   the link from an old id to the new one
 *   ended-PATH-PREFIX:APPLICATION:ID[.ROUTE]  the mark that some Tomcat's listeners have heard the end
 */
import type { Origin } from "session-mesh/internal";

const DEFAULT_PREFIX = "tomcat:";
const TOMCAT_KEY = /^([^:]+:.*?:)([^:.]{16,})(\..*)?$/s;

/** The parts of a key. The prefix ends with its colon, and a route begins with its dot. */
export function parseTomcatKey(
  key: string,
): { prefix: string; id: string; route: string } | undefined {
  const [, prefix, id = "", route = ""] = TOMCAT_KEY.exec(key) ?? [];
  return prefix === undefined ? undefined : { prefix, id, route };
}

/** Undefined for a link or a mark, which is no session. The application is named as `--app` takes it. */
export function originOfPrefix(prefix: string, isOfJar: boolean): Origin | undefined {
  const isDefault = prefix.startsWith(DEFAULT_PREFIX);
  // The jar writes a mark with SET, so it looks like another client's key.
  if (prefix.startsWith("ended-")) return undefined;
  if (!isOfJar && !isDefault) return { keeper: "key" };
  if (prefix.startsWith("renamed-")) return undefined;
  if (/^[^:]*-sso:/.test(prefix)) return { keeper: "sign-on" };
  return { keeper: "tomcat", application: prefix.slice(isDefault ? DEFAULT_PREFIX.length : 0, -1) };
}

/**
 * The route that an id has in its key, if one of these readings of its cookie shows it. A cookie that
 * has moved to the Tomcat "two" is `ID~one~.two`.
 */
export function routeIn(readings: readonly string[], id: string): string | undefined {
  const endings = readings.flatMap((each) => each.split(id).slice(1));
  const routes = endings.flatMap((ending) => {
    const moved = /^((?:~[^\s;"~.]+)*)~\./.exec(ending)?.[1];
    return moved?.replaceAll("~", ".") ?? /^\.[\w.-]+$/.exec(ending)?.[0] ?? [];
  });
  // Some readings have lost what follows their last dot.
  return routes.sort((a, b) => b.length - a.length)[0];
}
