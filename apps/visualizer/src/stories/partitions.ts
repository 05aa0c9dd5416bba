/** Stories about partitions. */
import type { Action } from "../sources/source.js";
import type { Story } from "./story.js";

const IN_TWO: Action = {
  do: "part",
  groups: [
    ["n1", "n2"],
    ["n3", "n4"],
  ],
};

/** Both sides add to one list (M1, M5). */
export const CART: Story = {
  id: "cart",
  title: "A cart filled on both sides of a partition",
  nodes: 4,
  session: "ada",
  steps: [
    {
      atMs: 2_500,
      action: { do: "write", node: "n1", session: "ada", patch: { user: "ada", cart: ["bread"] } },
      says: "Ada logs in at n1. A moment later every server has her session.",
    },
    {
      atMs: 8_000,
      action: IN_TWO,
      says: "The network splits in two. Both halves keep serving requests.",
    },
    {
      atMs: 12_500,
      action: { do: "push", node: "n1", session: "ada", list: "cart", item: "tea" },
      says: "On one side Ada puts tea into her cart.",
    },
    {
      atMs: 16_500,
      action: { do: "push", node: "n3", session: "ada", list: "cart", item: "honey" },
      says: "Her other tab landed on the other side. There she adds honey: now the two copies differ.",
    },
    {
      atMs: 22_000,
      action: { do: "heal" },
      says: "The network heals. The servers find out what each of them lacks, and send only that.",
    },
    {
      atMs: 27_000,
      says: "One cart again, with tea and honey. The changes of both sides were merged.",
    },
    {
      atMs: 33_000,
      says: "On Tomcat, a cart merges like this only if each item is an attribute of its own.",
    },
  ],
  endsAtMs: 39_000,
};

/** A logout meets a write that did not know of it (M9, P3). */
export const LOGOUT: Story = {
  id: "logout",
  title: "A logout during a partition",
  nodes: 4,
  session: "grace",
  steps: [
    {
      atMs: 2_500,
      action: {
        do: "write",
        node: "n2",
        session: "grace",
        patch: { user: "grace", role: "admin" },
      },
      says: "Grace is logged in, as an administrator. All four servers know her.",
    },
    { atMs: 7_500, action: IN_TWO, says: "The network splits in two." },
    {
      atMs: 11_000,
      action: { do: "log-out", node: "n1", session: "grace" },
      says: "Grace logs out. The logout cannot reach the other half.",
    },
    {
      atMs: 15_500,
      action: { do: "write", node: "n4", session: "grace", patch: { theme: "dark" } },
      says: "After the logout, a forgotten tab writes to her session on the other side.",
    },
    {
      atMs: 21_000,
      action: { do: "heal" },
      says: "The network heals. Which wins, the logout or the later write?",
    },
    {
      atMs: 25_000,
      says: "The logout. It is final everywhere, whatever was written meanwhile.",
    },
  ],
  // An ended session leaves the picture 8 s after its last change.
  endsAtMs: 28_000,
};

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
        patch: { delivery: { city: "Nuenen", street: "Plantaanstraat 5" } },
      },
      says: "A little later the other side makes it an object with two fields. It cannot be both.",
    },
    { atMs: 20_000, action: { do: "heal" }, says: "The network heals." },
    {
      atMs: 24_000,
      says: "Both servers show the type that was written last: the complete object.",
    },
  ],
  endsAtMs: 29_000,
};
