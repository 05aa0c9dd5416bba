import type { NextConfig } from "next";

export default {
  cacheComponents: true,
  partialPrefetching: true,
  serverExternalPackages: ["session-mesh"],
} satisfies NextConfig;
