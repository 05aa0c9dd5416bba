/** session-mesh/testing: several real nodes inside one test, and a browser to visit them. */
export { type Answer, Browser, type BrowserOptions } from "./browser.js";
export {
  createTestCluster,
  type TestCluster,
  type TestClusterOptions,
  type TestNodeOptions,
} from "./cluster.js";
export type { TestClock } from "./movable-clock.js";
