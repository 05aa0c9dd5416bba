/** The tests as one project that ends at its first failure, for runs against a planted defect. */
import { ROOT } from "../sources.js";

const conditions = ["session-mesh-source"];

export default {
  root: ROOT,
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    bail: 1,
    isolate: false,
    testTimeout: 60_000,
    hookTimeout: 60_000,
    execArgv: ["--no-warnings"],
    setupFiles: [
      "test/kit/runner/patience.ts",
      "test/kit/runner/properties.ts",
      "test/kit/runner/after-each.ts",
    ],
    provide: { isSample: true },
    strictTags: false,
  },
};
