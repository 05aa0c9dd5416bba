/** Stories about deploys, crashes and wrong clocks. */
import { heldSessions } from "../model/view-model.js";
import { isEqual } from "../sources/changes.js";
import {
  type Fields,
  fieldsOn,
  hasEverySession,
  listText,
  type Moment,
  nodesWith,
} from "../sources/moment.js";
import type { Action } from "../sources/source.js";
import type { Step, Story } from "./story.js";

const deploy = (node: string): Action => ({ do: "deploy", node });

const adaVisits = (atMs: number, node: string, item: string): Step => ({
  atMs,
  action: { do: "push", node, session: "ada", list: "cart", item },
});

const CART = ["tea", "figs", "rice", "honey", "plums"];

/** Whether a copy has Ada's login, and the first items that she buys. */
const hasCart = (fields: Fields | undefined, count: number): boolean =>
  fields?.["user"] === "ada" && isEqual(fields["cart"], CART.slice(0, count));

const carriesOn = (node: string, count: number) => (moment: Moment) =>
  moment.session?.writes.at(-1)?.node === node && hasCart(fieldsOn(moment, node), count)
    ? `Ada carries on at ${node}, with ${count === 2 ? "both" : `all ${count}`} items in her cart.`
    : undefined;

function afterDeploy(moment: Moment): string | undefined {
  const { viewModel } = moment;
  const keeping = nodesWith(moment, (fields) => hasCart(fields, CART.length));
  const renewed = keeping.filter(
    (node) =>
      (viewModel.nodes.get(node)?.writers.length ?? 0) > 1 && hasEverySession(viewModel, node),
  );
  if (renewed.length < viewModel.nodes.size) return undefined;
  return `Every server has been replaced, and each holds all ${heldSessions(viewModel).length} sessions. Ada is still logged in, with all ${CART.length} items in her cart.`;
}

/** Every server is replaced while users go on (P7). */
export const DEPLOY: Story = {
  id: "deploy",
  title: "A rolling deploy",
  nodes: 4,
  session: "ada",
  followsRequests: true,
  steps: [
    { atMs: 2_500, action: { do: "write", node: "n1", session: "ada", patch: { user: "ada" } } },
    {
      atMs: 2_500,
      action: { do: "users", count: 24 },
      says: "Ada and two dozen others shop. Each request lands on any server.",
    },
    adaVisits(5_000, "n1", "tea"),
    {
      atMs: 9_000,
      action: deploy("n1"),
      says: "A new version is out. n1 hands its sessions over and exits.",
      shows: carriesOn("n2", 2),
    },
    adaVisits(9_800, "n2", "figs"),
    {
      atMs: 15_000,
      action: deploy("n2"),
      says: "n2 is next.",
      shows: ({ viewModel }) =>
        hasEverySession(viewModel, "n1")
          ? "The new n1 started empty, and has received every session."
          : undefined,
    },
    adaVisits(15_800, "n1", "rice"),
    { atMs: 21_000, action: deploy("n3"), says: "Then n3. The users keep shopping." },
    adaVisits(21_800, "n4", "honey"),
    { atMs: 27_000, action: deploy("n4"), says: "And n4.", shows: carriesOn("n3", 5) },
    adaVisits(27_800, "n3", "plums"),
    {
      atMs: 33_000,
      action: { do: "users", count: 0 },
      shows: afterDeploy,
    },
  ],
  endsAtMs: 39_000,
};

const hasOrder = (fields: Fields | undefined): boolean =>
  fields?.["user"] === "radia" && isEqual(fields["orders"], ["lamp"]);

function whereTheOrderIs(moment: Moment): string | undefined {
  const having = nodesWith(moment, hasOrder);
  if (having.length === 0) return undefined;
  const lacking = nodesWith(moment, (fields) => !hasOrder(fields));
  const rest = lacking.length > 0 ? `, but not yet on ${listText(lacking)}` : "";
  return `The order has survived the crash. It is on ${listText(having)}${rest}.`;
}

/** One of the two servers that have a write dies (P1). */
export const DEATH: Story = {
  id: "death",
  title: "A server dies right after answering",
  nodes: 4,
  session: "radia",
  followsRequests: true,
  steps: [
    {
      atMs: 2_500,
      action: { do: "write", node: "n1", session: "radia", patch: { user: "radia", orders: [] } },
      says: "Radia shops at n1.",
    },
    { atMs: 6_000, action: { do: "cut", a: "n1", b: "n3" } },
    {
      atMs: 6_000,
      action: { do: "cut", a: "n1", b: "n4" },
      says: "The network fails in part: n1 reaches only n2.",
    },
    {
      atMs: 9_500,
      says: "She is about to order a lamp. n1 will wait for a second copy before it answers.",
    },
    {
      atMs: 14_000,
      action: { do: "push", node: "n1", session: "radia", list: "orders", item: "lamp" },
    },
    {
      atMs: 14_200,
      action: { do: "kill", node: "n1" },
      says: "“Thank you for your order.” Then n1 crashes and loses its memory.",
    },
    { atMs: 19_000, shows: whereTheOrderIs },
    {
      atMs: 23_500,
      action: { do: "write", node: "n3", session: "radia", patch: { page: "/orders" } },
      says: "Her next request goes to n3.",
      shows: (moment) =>
        hasOrder(fieldsOn(moment, "n3"))
          ? "She is still logged in, and sees her order."
          : undefined,
    },
    {
      atMs: 28_000,
      action: { do: "heal" },
      says: "The network heals, and n1 restarts empty.",
      shows: (moment) =>
        hasOrder(fieldsOn(moment, "n1")) ? "The others have sent it her session." : undefined,
    },
    { atMs: 28_000, action: { do: "start", node: "n1" } },
    { atMs: 33_000, shows: whereTheOrderIs },
  ],
  endsAtMs: 38_000,
};

/** A later write wins over one with a later clock. */
export const CLOCKS: Story = {
  id: "clocks",
  title: "Clocks that lie",
  nodes: 3,
  session: "leslie",
  steps: [
    {
      atMs: 2_500,
      action: { do: "clock", node: "n2", aheadMs: 40_000 },
      says: "The clock of n2 is 40 seconds ahead.",
    },
    {
      atMs: 7_000,
      action: {
        do: "write",
        node: "n2",
        session: "leslie",
        patch: { user: "leslie", theme: "dark" },
      },
      says: "Leslie chooses the dark theme at n2, whose clock shows 00:00:47.",
    },
    {
      atMs: 12_500,
      action: { do: "write", node: "n1", session: "leslie", patch: { theme: "light" } },
      says: "Then he chooses the light theme at n1, whose clock shows only 00:00:12. Which theme stays?",
    },
    {
      atMs: 18_000,
      shows: (moment) =>
        nodesWith(moment, ({ theme }) => theme === "light").length === moment.viewModel.nodes.size
          ? "The light theme stays. A write always replaces the value that it has read, whatever the clocks say."
          : undefined,
    },
  ],
  endsAtMs: 23_000,
};
