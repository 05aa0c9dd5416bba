/**
 * The promises as users meet them. Every row runs in the simulator, over processes, through Express
 * and through the Redis port. Sessions have an idle time of ten minutes.
 */
import {
  crash,
  heal,
  partition,
  type Row,
  settle,
  start,
  stop,
  User,
  waitMinutes,
} from "./steps.js";

const TWO = ["n1", "n2"];
const THREE = ["n1", "n2", "n3"];

const ada = new User("ada");
const bob = new User("bob");
const cy = new User("cy");
const adaAtN1 = new User("ada at n1");
const adaAtN2 = new User("ada at n2");

const FLAT = { Redis: "a field of a hash is one string, without nested objects or lists" };
const M18 = "in a Node app, a deleted object does not come back (M18)";

const WRITES: readonly Row[] = [
  {
    name: "P5: a user who changes nodes with every request sees all earlier writes",
    nodes: THREE,
    steps: [
      ada.sets("n1", { user: "ada", step: 1 }),
      ada.sees("n2", { user: "ada", step: 1 }),
      ada.sets("n3", { step: 2 }),
      ada.sees("n1", { user: "ada", step: 2 }),
      ada.deletes("n2", "step"),
      ada.sees(THREE, { user: "ada" }),
      bob.seesNothing("n1"),
    ],
  },
  {
    name: "P2, M1: a slow request does not undo what another request wrote meanwhile",
    nodes: TWO,
    steps: [
      ada.sets("n1", { colour: "red" }),
      ada.setsSlowly("n1", { size: 1 }, { meanwhile: ada.sets("n2", { colour: "blue" }) }),
      ada.sees(TWO, { colour: "blue", size: 1 }),
    ],
  },
  {
    name: "P6, P8, M1: each side of a network cut serves alone, and all writes merge after the heal",
    nodes: TWO,
    steps: [
      ada.sets("n1", { user: "ada" }),
      partition,
      ada.sets("n1", { left: 1 }),
      ada.sets("n2", { right: 2 }),
      bob.sets("n2", { user: "bob" }),
      ada.sees("n1", { user: "ada", left: 1 }),
      ada.sees("n2", { user: "ada", right: 2 }),
      heal,
      ada.sees(TWO, { user: "ada", left: 1, right: 2 }),
      bob.sees(TWO, { user: "bob" }),
    ],
  },
  {
    name: "M1: two servers set different attributes of one session, and both are kept",
    nodes: TWO,
    except: FLAT,
    steps: [
      ada.sets("n1", { user: "ada", theme: {} }),
      partition,
      ada.sets("n1", { "theme.dark": true }),
      ada.sets("n2", { "theme.size": "large" }),
      heal,
      ada.sees(TWO, { user: "ada", theme: { dark: true, size: "large" } }),
    ],
  },
  {
    name: "M2, M3: the later of two writes to one attribute is kept, and so is a later deletion",
    nodes: TWO,
    steps: [
      ada.sets("n1", { size: 1 }),
      bob.sets("n1", { user: "bob", colour: "red" }),
      cy.sets("n1", { user: "cy", note: "old" }),
      partition,
      ada.sets("n2", { size: 2 }),
      bob.sets("n2", { colour: "blue" }),
      cy.deletes("n1", "note"),
      waitMinutes(0.1),
      ada.sets("n1", { size: 3 }),
      bob.deletes("n1", "colour"),
      cy.sets("n2", { note: "new" }),
      heal,
      ada.sees(TWO, { size: 3 }),
      bob.sees(TWO, { user: "bob" }),
      cy.sees(TWO, { user: "cy", note: "new" }),
    ],
  },
  {
    name: "M4: a basket is emptied, and keeps what was added at the same time",
    nodes: TWO,
    except: { ...FLAT, Express: M18, processes: M18 },
    steps: [
      ada.sets("n1", { basket: { tea: 1 } }),
      partition,
      ada.deletes("n1", "basket"),
      ada.sets("n2", { "basket.milk": 1 }),
      heal,
      ada.sees(TWO, { basket: { milk: 1 } }),
    ],
  },
  {
    name: "P2, P8, M5: a cart is filled on both sides of a network cut, and keeps both halves",
    nodes: TWO,
    except: FLAT,
    steps: [
      ada.sets("n1", { cart: [] }),
      partition,
      ada.pushes("n1", "cart", "tea"),
      ada.pushes("n2", "cart", "milk"),
      heal,
      ada.sees(TWO, { cart: ["milk", "tea"] }),
    ],
  },
  {
    name: "M6, M7: an item is removed on one server and changed on another, and stays removed",
    nodes: TWO,
    except: FLAT,
    steps: [
      ada.sets("n1", { items: [{ tea: 1 }, { milk: 1 }] }),
      partition,
      ada.sets("n1", { "items.1.milk": 2 }),
      ada.deletes("n1", "items.0"),
      ada.sets("n2", { "items.0.tea": 7, "items.1.isGift": true }),
      heal,
      ada.sees(TWO, { items: [{ milk: 2, isGift: true }] }),
    ],
  },
  {
    name: "M8: two servers count visits at the same time, and all of them count",
    nodes: TWO,
    steps: [
      ada.increments("n1", "visits", 1),
      partition,
      ada.increments("n1", "visits", 20),
      ada.increments("n2", "visits", 100),
      ada.increments("n1", "visits", -10),
      heal,
      ada.sees(TWO, { visits: 111 }),
    ],
  },
  {
    name: "P9: a user whose session is behind a cut keeps the id, and both parts merge after the heal",
    nodes: TWO,
    steps: [
      partition,
      ada.sets("n1", { user: "ada" }),
      ada.seesNothing("n2"),
      ada.sets("n2", { cart: "tea" }),
      ada.sees("n2", { cart: "tea" }),
      heal,
      ada.sees(TWO, { user: "ada", cart: "tea" }),
    ],
  },
];

const LOGOUTS: readonly Row[] = [
  {
    name: "P3: a logout holds on every node as soon as it is answered, and ends no other session",
    nodes: THREE,
    steps: [
      ada.sets("n1", { user: "ada" }),
      bob.sets("n1", { user: "bob" }),
      ada.logsOut("n2"),
      ada.seesNothing(THREE),
      bob.sees(THREE, { user: "bob" }),
    ],
  },
  {
    name: "P3, M9: a slow request writes to a session after its logout, and the write is dropped",
    nodes: TWO,
    except: { Redis: "a write after DEL creates a new key, as it does in Redis" },
    steps: [
      ada.sets("n1", { user: "ada" }),
      ada.setsSlowly("n2", { late: true }, { meanwhile: ada.logsOut("n1") }),
      ada.seesNothing(TWO),
    ],
  },
  {
    name: "P3, M9: a logout on one side of a cut wins over a later write on the other side",
    nodes: TWO,
    steps: [
      ada.sets("n1", { user: "ada" }),
      partition,
      ada.logsOut("n1"),
      ada.sets("n2", { cart: "tea" }),
      ada.seesNothing("n1"),
      ada.sees("n2", { user: "ada", cart: "tea" }),
      heal,
      ada.seesNothing(TWO),
    ],
  },
  {
    name: "P3: a logout ends a session that exists only on the other side of a cut",
    nodes: TWO,
    steps: [
      partition,
      ada.sets("n1", { user: "ada" }),
      ada.logsOut("n2"),
      ada.sees("n1", { user: "ada" }),
      heal,
      ada.seesNothing(TWO),
    ],
  },
  {
    name: "M13: a user logs in on both sides of a cut: both new sessions live, and the old one ends",
    nodes: TWO,
    steps: [
      ada.sets("n1", { cart: "tea" }),
      partition,
      ada.getsNewId("n1", adaAtN1),
      ada.getsNewId("n2", adaAtN2),
      heal,
      ada.seesNothing(TWO),
      adaAtN1.sees(TWO, { cart: "tea" }),
      adaAtN1.logsOut("n2"),
      adaAtN2.sees(TWO, { cart: "tea" }),
    ],
  },
];

const EXPIRY: readonly Row[] = [
  {
    name: "P4, M10: requests to one node keep a session alive on all, and an idle one expires on all",
    nodes: TWO,
    steps: [
      ada.sets("n1", { user: "ada" }),
      bob.sets("n1", { user: "bob" }),
      waitMinutes(8),
      ada.sees("n2", { user: "ada" }),
      waitMinutes(3),
      bob.seesNothing(TWO),
      ada.sees(TWO, { user: "ada" }),
      waitMinutes(11),
      ada.seesNothing(TWO),
    ],
  },
  {
    name: "P9, P4: a session in use on the other side of a cut is not treated as expired",
    nodes: TWO,
    steps: [
      ada.sets("n1", { user: "ada" }),
      waitMinutes(7),
      partition,
      ada.sees("n1", { user: "ada" }),
      waitMinutes(4),
      ada.sets("n2", { cart: "tea" }),
      ada.sees("n2", { cart: "tea" }),
      heal,
      ada.sees(TWO, { user: "ada", cart: "tea" }),
    ],
  },
  {
    name: "P3, P9: a logout where the session looks expired also ends it on the other side of the cut",
    nodes: TWO,
    steps: [
      ada.sets("n1", { user: "ada" }),
      waitMinutes(7),
      partition,
      ada.sees("n1", { user: "ada" }),
      waitMinutes(4),
      ada.seesNothing("n2"),
      ada.logsOut("n2"),
      ada.sees("n1", { user: "ada" }),
      heal,
      ada.seesNothing(TWO),
    ],
  },
];

const RESTARTS: readonly Row[] = [
  {
    name: "P1, P6: a node crashes right after its response, and the last node continues with the write",
    nodes: TWO,
    steps: [
      ada.sets("n1", { user: "ada" }),
      crash("n1"),
      ada.sees("n2", { user: "ada" }),
      ada.sets("n2", { paid: true }),
      ada.sees("n2", { user: "ada", paid: true }),
      ada.logsOut("n2"),
      ada.seesNothing("n2"),
    ],
  },
  {
    name: "P7: server 1 goes down for a deploy, its users continue on server 2, and return",
    nodes: TWO,
    steps: [
      ada.sets("n1", { cart: "tea" }),
      bob.sets("n1", { user: "bob" }),
      stop("n1"),
      ada.sets("n2", { paid: true }),
      ada.sees("n2", { cart: "tea", paid: true }),
      start("n1"),
      settle,
      stop("n2"),
      ada.sees("n1", { cart: "tea", paid: true }),
      bob.sees("n1", { user: "bob" }),
    ],
  },
  {
    name: "P9: a new node serves an existing session with its first request",
    nodes: ["n1"],
    steps: [
      ada.sets("n1", { user: "ada" }),
      start("n2"),
      ada.sees("n2", { user: "ada" }),
      ada.sets("n2", { cart: "tea" }),
      ada.sees(TWO, { user: "ada", cart: "tea" }),
    ],
  },
  {
    name: "P10: the power of all machines fails at once, and users continue where they were",
    nodes: TWO,
    hasStorage: true,
    steps: [
      bob.sets("n1", { user: "bob" }),
      bob.logsOut("n2"),
      ada.sets("n1", { cart: "book" }),
      crash("n1", "n2"),
      start("n2"),
      ada.sees("n2", { cart: "book" }),
      start("n1"),
      ada.sees("n1", { cart: "book" }),
      bob.seesNothing(TWO),
    ],
  },
  {
    name: "P10, P3: a node restarts with an old disk, and no logout is undone",
    nodes: TWO,
    hasStorage: true,
    steps: [
      ada.sets("n1", { user: "ada" }),
      crash("n1"),
      ada.logsOut("n2"),
      start("n1"),
      settle,
      ada.seesNothing(TWO),
    ],
  },
];

export const TABLE: readonly Row[] = [...WRITES, ...LOGOUTS, ...EXPIRY, ...RESTARTS];
