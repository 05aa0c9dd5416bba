/** What a scene makes of the events of real replicas. */
import { type Scenario, scenario, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { isInTransit } from "./view-model.js";
import { Scene } from "./scene.js";
import { messagesAbout } from "./session-messages.js";

function watched(onFact: (scene: Scene) => void = () => {}): [Scenario, Scene] {
  const scene = new Scene();
  const mesh = scenario({
    nodes: 3,
    record: (fact) => {
      scene.receive(fact);
      onFact(scene);
    },
  });
  return [mesh, scene];
}

function labels(scene: Scene, session: string): string[] {
  const link = scene.mesh.links.find(({ a, b }) => a === "n1" && b === "n2");
  const messages = link ? messagesAbout(link, sessionIdOf(session)) : [];
  return messages.map(({ isFromA, label }) => `${isFromA ? "n1" : "n2"}: ${label}`);
}

test("only the messages about a session are labelled for it", () => {
  const [mesh, scene] = watched();
  mesh.write("n1", "ada", { city: "Paris" }).write("n3", "bob", { city: "Bern" }).run("5s");
  expect(labels(scene, "ada")).toEqual(["n1: change", "n2: confirmed"]);
  mesh.crash("n3").partition(["n1"], ["n2"]).run("10s").destroy("n2", "ada").heal().run("10s");
  expect(labels(scene, "ada").slice(2)).toEqual([
    "n1: what did I miss?",
    "n2: logout",
    "n1: confirmed",
  ]);
  expect(labels(scene, "bob")).toEqual([]);
});

test("a node that stops or loads its sessions is no divergence, but a cut is", () => {
  const seen = new Set<string>();
  const [mesh, scene] = watched(({ mesh: { nodes }, sessions }) => {
    const node = nodes.get("n1");
    if (node && isInTransit(node)) seen.add(`${node.state}, ${sessions.diverged.size} diverged`);
  });
  mesh.write("n2", "ada", { city: "Paris" }).settle().deploy("n1");
  expect([...seen]).toEqual(["draining, 0 diverged", "running, 0 diverged"]);
  mesh.partition(["n1"], ["n2", "n3"]).write("n2", "ada", { city: "Rome" }).run("1s");
  expect(scene.sessions.diverged.size).toBe(1);
});
