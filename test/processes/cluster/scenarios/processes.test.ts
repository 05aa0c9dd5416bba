/** The table over processes, with real sockets, signals and LMDB. */
import { vi } from "vitest";
import { bundled } from "../../../kit/processes/bundled.js";
import { httpRequests } from "../../../kit/scenarios/drivers/http.js";
import { processMachines } from "./drivers/processes.js";
import { playTable } from "../../../kit/scenarios/play.js";

const program = bundled("test", "processes/cluster/scenarios/drivers/app-process.ts");

// A row spends half of its time waiting for new nodes to finish their join.
vi.setConfig({ maxConcurrency: 2 });

playTable(
  "processes",
  async (row, { onTestFinished }) => {
    const origins = new Map<string, string>();
    return {
      ...processMachines(row, { program, origins, onTestFinished }),
      ...httpRequests(origins),
    };
  },
  { concurrent: true },
);
