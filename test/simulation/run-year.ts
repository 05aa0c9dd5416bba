/** `npm run sim -- --year`: plays the year, and prints what a node holds every ten days. */
import type { DayReport } from "@session-mesh/sim";
import type { Command } from "./arguments.js";
import { bundleSimulation, type Simulation } from "./bundle.js";

const COLUMNS: Readonly<Record<keyof DayReport, string>> = {
  day: "day",
  sessions: "sessions",
  tombstones: "tombstones",
  rememberedDays: "logouts of days",
  memoryBytes: "memory (B)",
  diskBytes: "disk (B)",
  oldestSessionBytes: "oldest session (B)",
};

function printDay(report: DayReport): void {
  if (report.day % 10 !== 0) return;
  const cells = Object.entries(COLUMNS).map(([name, title]) =>
    report[name as keyof DayReport].toFixed(0).padStart(title.length),
  );
  console.info(cells.join("   "));
}

/** Returns whether every promise was kept. */
export async function runYear({
  days,
  seed,
}: Extract<Command, { kind: "year" }>): Promise<boolean> {
  using bundle = await bundleSimulation();
  const { playYear, SimulationFailure } = (await import(bundle.url)) as Simulation;
  console.info(Object.values(COLUMNS).join("   "));
  try {
    const { loginCount, formula } = playYear({ days, seed, onDay: printDay });
    console.info(`${days} days: ${loginCount} logins, none refused; everything levels off`);
    for (const { name, expected, seen } of formula) {
      console.info(
        `${COLUMNS[name]}: ${expected.toFixed(1)} by the formula, ${seen.toFixed(1)} seen`,
      );
    }
    return true;
  } catch (error) {
    if (!(error instanceof SimulationFailure)) throw error;
    console.error(`FAILED   ${error.message}`);
    return false;
  }
}
