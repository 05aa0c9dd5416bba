import type { NextConfig } from "next";

export default { serverExternalPackages: ["session-mesh"] } satisfies NextConfig;
