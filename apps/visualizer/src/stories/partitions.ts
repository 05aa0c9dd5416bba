/** A story about a partition. The lesson shows the other merge rules. */
import { isEqual } from "../sources/changes.js";
import { nodesWith } from "../sources/moment.js";
import type { Story } from "./story.js";

const ADDRESS = { city: "Nuenen", street: "Plantaanstraat 5" };

/** A string and an object are written to the same key (M12). */
export const KINDS: Story = {
  id: "kinds",
  title: "A string and an object under one name",
  // With more, an audit may bring the other value first, and audits do not report their merges.
  nodes: 2,
  session: "edsger",
  steps: [
    {
      atMs: 2_500,
      action: { do: "write", node: "n1", session: "edsger", patch: { user: "edsger" } },
      says: "Edsger is about to choose how his order is delivered.",
    },
    {
      atMs: 6_500,
      action: { do: "part", groups: [["n1"], ["n2"]] },
      says: "Just then the network splits in two.",
    },
    {
      atMs: 10_000,
      action: { do: "write", node: "n1", session: "edsger", patch: { delivery: "pick up" } },
      says: "On one side “delivery” becomes a string.",
    },
    {
      atMs: 14_000,
      action: {
        do: "write",
        node: "n2",
        session: "edsger",
        patch: { delivery: ADDRESS },
      },
      says: "A little later the other side makes it an object with two fields. It cannot be both.",
    },
    { atMs: 20_000, action: { do: "heal" }, says: "The network heals." },
    {
      atMs: 24_000,
      shows: (moment) =>
        nodesWith(moment, ({ delivery }) => isEqual(delivery, ADDRESS)).length ===
        moment.viewModel.nodes.size
          ? "Both servers show the type that was written last: the complete object."
          : undefined,
    },
  ],
  endsAtMs: 29_000,
};
