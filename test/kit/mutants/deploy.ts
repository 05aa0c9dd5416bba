/** Saved defects in `tomcat deploy`. */
import type { Mutant } from "./mutant.js";

const RELEASE = "apps/cli/src/tomcat/release";

export const DEPLOY_MUTANTS: readonly Mutant[] = [
  {
    name: "a release that could not be checked is deployed",
    file: `${RELEASE}/refusals.ts`,
    find: "if (!checkResult) throw",
    replace: "if (!checkResult) return;\n  if (!checkResult) throw",
    tests: [`${RELEASE}/refusals.test.ts`],
  },
  {
    name: "a release that answers 500 counts as serving",
    file: `${RELEASE}/page.ts`,
    find: "(status < 400 || status === 401",
    replace: "(status < 400 || status === 500 || status === 401",
    tests: [`${RELEASE}/war-replacement.test.ts`],
  },
  {
    name: "a rollback does not restore the context file",
    file: `${RELEASE}/release-files.ts`,
    find: "context?.restore();",
    replace: "",
    tests: [`${RELEASE}/war-replacement.test.ts`],
  },
  {
    name: "a front page may turn into a 404",
    file: `${RELEASE}/page.ts`,
    find: "hadPage || isNewError",
    replace: "isNewError",
    tests: [`${RELEASE}/page.test.ts`],
  },
  {
    name: "old code that answers counts as the new release",
    file: `${RELEASE}/war-replacement.ts`,
    find: 'findings?.includes("other-files")',
    replace: "false",
    tests: [`${RELEASE}/war-replacement.test.ts`],
  },
  {
    name: "Tomcat deletes a folder that still has its links",
    file: `${RELEASE}/unpacked-folder.ts`,
    find: "own.detach();",
    replace: "",
    tests: [`${RELEASE}/war-replacement.test.ts`],
  },
  {
    name: "uploads between the copy and the stop are lost",
    file: `${RELEASE}/war-replacement.ts`,
    find: 'this.#tomcat.at("stop", prepareForDeletion)',
    replace: "prepareForDeletion()",
    tests: [`${RELEASE}/war-replacement.test.ts`],
  },
  {
    name: "a release gets users before its page has passed",
    file: `${RELEASE}/war-replacement.ts`,
    find: "this.#tomcat.failHealthChecks(before.startId);",
    replace: "true;",
    tests: [`${RELEASE}/war-replacement.test.ts`],
  },
  {
    name: "a machine that is off counts as serving",
    file: "apps/cli/src/tomcat/clearance/servers.ts",
    find: " && answering.includes(row.node)",
    replace: "",
    tests: [`${RELEASE}/clearance.test.ts`],
  },
  {
    name: "a Tomcat that is out for another deploy counts as serving",
    file: "apps/cli/src/tomcat/clearance/clearance.ts",
    find: " && !isDeploying",
    replace: "",
    tests: [`${RELEASE}/clearance.test.ts`],
  },
  {
    name: "a Tomcat stays ready although another takes the users",
    file: `${RELEASE}/war-replacement.ts`,
    find: "if (isLast) this",
    replace: "if (true) this",
    tests: [`${RELEASE}/war-replacement.test.ts`],
  },
];
