/** The three tiers of tests. A test's folder says which one it is in. */
import type { Reporter } from "vitest/node";

export interface Tier {
  readonly name: string;
  readonly files: string;
  readonly command: string;
  readonly content: string;
}

export const QUICK = "{{packages,apps}/*/src,test/quick}/**/*.test.ts";

const TIERS: readonly Tier[] = [
  {
    name: "quick",
    files: QUICK,
    command: "npm test",
    content: "units, a sample of the simulation, and one cluster through a deploy",
  },
  {
    name: "processes",
    files: "test/processes/**/*.test.ts",
    command: "npm run test:processes",
    content: "real processes, long simulations and canaries; needs Node and Linux",
  },
  {
    name: "systems",
    files: "test/systems/**/*.test.ts",
    command: "npm run test:systems",
    content: "Tomcat, proxies, browsers, packages and earlier releases",
  },
];

/** `wanted` is the value of SESSION_MESH_TESTS: a tier, several with commas, or all. */
export function tiersLeftOut(wanted: string | undefined): Tier[] {
  if (wanted === "all") return [];
  const names = (wanted || "quick").split(",");
  const others = TIERS.filter(({ name }) => !names.includes(name));
  if (others.length + names.length === TIERS.length) return others;
  throw new Error(`SESSION_MESH_TESTS is "${wanted}". Set it to quick, processes, systems or all.`);
}

/** Ends the run of one tier with the commands for everything else. */
export function tiersReporter(leftOut: readonly Tier[]): Reporter {
  const rows = [
    ...leftOut,
    { command: "mvn verify", content: "the Java code, on embedded Tomcats with real sidecars" },
    { command: "npm run mutants", content: "plants each saved defect, and sees a test fail" },
    {
      command: ".ci/run",
      content: "all tiers and Java; as root on Debian it installs what they need",
    },
  ].map(({ command, content }) => `  ${command.padEnd(24)}${content}`);
  return {
    onTestRunEnd(): void {
      if (leftOut.length > 0) console.info(["Not part of this run:", ...rows].join("\n"));
    },
  };
}

/** The tests that a path names without their tier and ending. Any other word stays as it is. */
export function filesNamedBy(word: string, tests: readonly string[]): string[] {
  const wanted = word.replace(/^\.\//, "");
  if (!/\/|\.test/.test(word) || tests.some((path) => path.includes(wanted))) return [word];
  const plain = (path: string): string =>
    path.replace(/\b(quick|processes|systems)(\/|$)|\.(alone|installed|packed)(?=\.test)/g, "");
  const named = tests.filter((path) => plain(path).includes(plain(wanted)));
  return named.length > 0 ? named : [word];
}
