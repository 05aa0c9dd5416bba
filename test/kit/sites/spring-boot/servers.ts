/** One server without the starter, and two with it. */
import type { Builder } from "./build.js";
import type { Site } from "./site.js";

export interface Servers {
  readonly plain: readonly string[];
  readonly one: readonly string[];
  readonly two: readonly string[];
}

export const PROPERTIES = {
  "server.forward-headers-strategy": "native",
  "server.servlet.session.tracking-modes": "cookie",
  "session-mesh.drain-ms": 0,
};

/** The example's cart still needs the collections, which run on any Manager. */
export const withoutStarter = (pom: string): string =>
  pom.replace("session-mesh-spring-boot-starter", "session-mesh-collections");

export async function startServers(builder: Builder, site: Site, boot: string): Promise<Servers> {
  const plainJar = await builder.build(boot, { sources: ["histories"], editPom: withoutStarter });
  const jar = await builder.build(boot, { sources: ["histories", "password"] });
  const [plain, [a, b]] = await Promise.all([
    site.start(plainJar, 0, PROPERTIES),
    // A history holds a request at a gate, which outlasts any wait for a turn.
    site.startBoth(jar, () => ({ ...PROPERTIES, "session-mesh.hand-over-ms": 0 })),
  ]);
  return { plain: [plain.url], one: [a.url], two: [a.url, b.url] };
}
