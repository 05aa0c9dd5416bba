/** The metrics of the applications on this machine. */
import { Gauge, type Registry } from "prom-client";
import { REMOVED_MS } from "session-mesh/internal";
import { APPLICATION_STATES, type Applications } from "./applications.js";

/** Registers the metrics; their values are taken when they are read. */
export function registerApplicationMetrics(registry: Registry, applications: Applications): void {
  const ofReports = gaugesOf(registry, () => applications.list());
  ofReports("applications", {
    help: "Instances of an application on this machine, by their state",
    labels: ["state"],
    add(gauge, { name: application, state: its }) {
      for (const state of APPLICATION_STATES)
        gauge.inc({ application, state }, Number(state === its));
    },
  });
  ofReports("applications_undeployed", {
    help: "Instances that are gone because they were undeployed, and not replaced",
    add(gauge, { name: application, isRemoved, sinceMs }) {
      gauge.inc({ application }, Number(isRemoved === true && Date.now() - sinceMs >= REMOVED_MS));
    },
  });
  ofReports("application_since_seconds", {
    help: "Unix time at which a release of an application entered its state",
    labels: ["state", "release", "jar"],
    add(gauge, { name: application, state, release, jar, sinceMs }) {
      gauge.set({ application, state, release, jar }, Math.round(sinceMs / 1_000));
    },
  });
  ofReports("application_attributes", {
    help: "How often an attribute stayed local or was unreadable since the last deploy",
    labels: ["attribute", "kind"],
    add(gauge, { name: application, ...its }) {
      for (const kind of ["local", "unreadable"] as const) {
        for (const { name: attribute, count } of its[`${kind}Attributes`])
          gauge.inc({ application, attribute, kind }, count);
      }
    },
  });
  ofReports("application_overlaps", {
    help: "Saves since the last deploy that may have undone another Tomcat's change",
    add: (gauge, { name, overlaps }) => addKnown(gauge, name, overlaps),
  });
  const ofFacts = gaugesOf(registry, () => applications.facts());
  ofFacts("application_hand_over_waits", {
    help: "Requests since the last deploy that had to wait for a request on a leaving Tomcat",
    add: (gauge, { name, handOverWaits }) => addKnown(gauge, name, handOverWaits),
  });
  ofFacts("application_hand_over_timeouts", {
    help: "Those of the waiting requests that went on before the other request had ended",
    add: (gauge, { name, handOverTimeouts }) => addKnown(gauge, name, handOverTimeouts),
  });
}

interface Metric<Instance> {
  readonly help: string;
  /** Besides `application`. */
  readonly labels?: readonly string[];
  add(gauge: Gauge, instance: Instance): void;
}

function gaugesOf<Instance>(registry: Registry, instances: () => readonly Instance[]) {
  return (name: string, { help, labels = [], add }: Metric<Instance>): Gauge =>
    new Gauge({
      name: `session_mesh_${name}`,
      help,
      labelNames: ["application", ...labels],
      registers: [registry],
      collect() {
        this.reset();
        for (const instance of instances()) add(this, instance);
      },
    });
}

function addKnown(gauge: Gauge, application: string, count: number | undefined): void {
  if (count !== undefined) gauge.inc({ application }, count);
}
