/** What version cookies cost a user: bytes, questions to peers, and needless stale marks. */
import { type Scenario, sessionIdOf, Visitor } from "@session-mesh/sim";
import type { Script } from "./script.js";

/** A user to whose session every node has written, so long ago that no cookie is left. */
function regular(mesh: Scenario, name: string): Visitor {
  for (const node of mesh.cluster.names) mesh.write(node, name, { [node]: 1 }).run("20ms");
  return new Visitor(mesh, name);
}

/** A page every 7 s: a write on one of the ready nodes in turn, and then a read on each of them. */
function browse(mesh: Scenario, visitor: Visitor, step?: (page: number) => void): void {
  for (let page = 0; page < 20; page++) {
    step?.(page);
    const ready = mesh.cluster.runs().flatMap((run) => (run.isServing ? run.machine : []));
    visitor.load({ writes: [ready[(7 * page) % ready.length]!] }).load({ reads: ready });
    mesh.run("7s");
  }
}

function expectCosts(mesh: Scenario, { costs }: Visitor, bounds: Partial<Visitor["costs"]>): void {
  for (const [name, bound] of Object.entries(bounds)) {
    const cost = costs[name as keyof typeof costs];
    mesh.that(`${name} is at most ${bound}, not ${cost}`, cost <= bound);
  }
}

/** Opens a session without version cookies, as `MeshStore` and a Redis client do. */
function readBare(mesh: Scenario, node: string): { hasAsked: boolean; isStale: boolean } {
  const [run, session] = [mesh.cluster.runOn(node)!, sessionIdOf("ada")];
  let opened = run.input((replica) => replica.open(session, {}));
  const hasAsked = opened.mustAsk;
  if (hasAsked) {
    const ticket = run.ticket((answers) => {
      if (answers.kind === "answers") opened = run.replica.open(session, {}, answers);
    });
    run.input((replica) => replica.ask(ticket, session, {}));
    while (opened.mustAsk) mesh.run("1ms");
  }
  return { hasAsked, isStale: opened.staleness !== undefined };
}

const times = (count: number, node: string): string[] => Array.from({ length: count }, () => node);

export const COOKIES: readonly Script[] = [
  {
    name: "P5: on 20 nodes, pages of a write and 20 reads need few version cookies",
    play: (begin) => {
      const mesh = begin({ nodes: 20 });
      const [ada, bob] = [regular(mesh, "ada"), regular(mesh, "bob")];
      mesh.run("80s");
      bob.load({ writes: ["n1"] });
      browse(mesh, ada, () => bob.load({ reads: mesh.cluster.names }));
      // A read may overtake the write before it.
      expectCosts(mesh, ada, { cookiesMax: 10, bytesMax: 450, questions: 100, needlessMarks: 0 });
      // Bob only goes on reading, also just after his cookie has run out.
      expectCosts(mesh, bob, { cookiesMax: 1 });
    },
  },
  {
    name: "P5, P7: in a rollout of 20 nodes, version cookies need no question to the peers",
    play: (begin) => {
      const mesh = begin({ nodes: 20, keepsNodeIds: false });
      const ada = regular(mesh, "ada");
      mesh.run("80s");
      browse(mesh, ada, (page) => mesh.cluster.deploy(`n${page + 1}`, { downMs: 500 }));
      // Newcomers can keep a write unshared until its cookie has run out. Each read of the next
      // page then sets its own, which happens once in this run. Other seeds give 10 cookies.
      expectCosts(mesh, ada, { cookiesMax: 28, bytesMax: 1_300, questions: 0, needlessMarks: 0 });
    },
  },
  {
    name: "P5: parallel writes while a node is down mark no later response as stale",
    play: (begin) => {
      for (const crash of [{}, { silent: true }]) {
        const mesh = begin({ nodes: 2 }).write("n1", "ada", {}).settle().crash("n2", crash);
        const ada = new Visitor(mesh, "ada");
        for (let page = 0; page < 10; page++) {
          ada.load({ writes: times(20, "n1") }).load({ reads: ["n1"] });
          mesh.run("7s");
        }
        expectCosts(mesh, ada, { cookiesMax: 20, questions: 0, needlessMarks: 0 });
      }
    },
  },
  {
    name: "P5: a burst of writes on all running nodes sets few enough cookies for a proxy",
    play: (begin) => {
      const mesh = begin({ nodes: 4 }).write("n1", "ada", {}).settle().crash("n4");
      const writes = ["n1", "n2", "n3"].flatMap((node) => times(33, node));
      const ada = new Visitor(mesh, "ada").load({ writes }).load({ reads: ["n1"] });
      expectCosts(mesh, ada, { cookiesMax: 31, bytesMax: 2_000 });
    },
  },
  {
    name: "P1, P5: a user sees a write on a node that it never reached, after its writer has died",
    play: (begin) => {
      for (const crash of [{}, { silent: true }]) {
        for (const pause of ["1ms", "1s", "9s"] as const) {
          const mesh = begin({ nodes: 4 }).write("n1", "ada", {}).settle();
          for (const far of ["n3", "n4"]) mesh.cut("n1", far).cut(far, "n1");
          const ada = new Visitor(mesh.run("8s"), "ada").load({ writes: ["n1"] });
          mesh.crash("n1", crash).run(pause);
          ada.load({ reads: ["n3"] });
          mesh.expect("n3", "ada", { n: 1 });
          expectCosts(mesh, ada, { rightMarks: 0, needlessMarks: 0 });
        }
      }
    },
  },
  {
    name: "P5: without version cookies, a node that is cut off from the writer alone asks its peers",
    play: (begin) => {
      for (const pause of ["1ms", "1s", "9s"] as const) {
        const mesh = begin({ nodes: 4 }).write("n1", "ada", {}).settle();
        for (const far of ["n3", "n4"]) mesh.cut("n1", far).cut(far, "n1");
        mesh.run("4s");
        for (let n = 1; n <= 120; n++) {
          mesh.run("300ms").write("n1", "ada", { n }).acks("n1", "all");
          if (n === 120) mesh.crash("n1").run(pause);
          mesh.that("the read is not stale", !readBare(mesh, "n3").isStale);
          mesh.expect("n3", "ada", { n });
        }
        mesh.run("30s");
        mesh.that("reads are local again", !readBare(mesh, "n3").hasAsked);
      }
    },
  },
  {
    name: "P6: after a crash or a full partition, reads ask no peer",
    play: (begin) => {
      const faults = [
        (mesh: Scenario) => mesh.crash("n1"),
        (mesh: Scenario) => mesh.crash("n1", { silent: true }),
        (mesh: Scenario) => mesh.pause("n1"),
        (mesh: Scenario) => mesh.partition(["n1"], ["n2", "n3", "n4"]),
      ];
      for (const fault of faults) {
        const mesh = fault(begin({ nodes: 4 }).write("n1", "ada", {}).settle().run("15s"));
        for (let step = 0; step < 200; step++) {
          mesh.that("the read is local", !readBare(mesh.run("100ms"), "n3").hasAsked);
        }
      }
    },
  },
  {
    name: "P5: however many parallel writes the other side of a cut lacks, it says so",
    play: (begin) => {
      for (const count of [5, 28, 60]) {
        const mesh = begin({ nodes: 3 }).write("n1", "ada", {}).settle();
        mesh.partition(["n1", "n2"], ["n3"]).run("15s");
        const ada = new Visitor(mesh, "ada").load({ writes: times(count, "n1") });
        ada.load({ reads: ["n3"] });
        mesh.that("n3 marks its response", ada.costs.rightMarks === 1);
        expectCosts(mesh, ada, { cookiesMax: Math.min(count, 29) });
      }
    },
  },
];
