/**
 * The kinds of data that the search tries, and what requests do to them.
 *
 * Each request writes a text that no other writes, and adds another power of two to a counter. So
 * every value that a node shows names the request that wrote it.
 */

interface Element {
  id: string;
  note?: string;
  count?: number;
}

/** All attributes that requests write. */
export interface Value {
  x?: string;
  y?: string;
  count?: unknown;
  user?: { a?: string; b?: string; deep?: { c?: string } };
  cart?: Element[];
  tags?: string[];
  [text: string]: unknown;
}

/** What a request can do beside assigning. */
export interface Tools {
  /** The request's own text. */
  readonly text: string;
  /** Increments `count` in the object at a path. */
  increment(object: { count?: unknown }, ...path: string[]): void;
  reset(): void;
  /** These use the sidecar's operations instead of a diff. */
  hset(field: string): void;
  hincrby(field: string): void;
  hdel(field: string): void;
}

type Change = (value: Value, tools: Tools) => unknown;

export interface Edit {
  readonly description: string;
  readonly change: Change;
  /** The paths of the concurrent writes that the merge rules allow it to supersede. */
  readonly supersedes?: RegExp | undefined;
  /** A concurrent write to this attribute may replace all that it writes (M14). */
  readonly isAssignment?: boolean;
}

export interface Data {
  /** What the output calls it. */
  readonly words: string;
  readonly create: Change;
  readonly edits: Readonly<Record<string, Edit>>;
}

const edit = (description: string, change: Change, supersedes?: RegExp): Edit => ({
  description,
  change,
  supersedes,
});
const assignment = (...parts: Parameters<typeof edit>): Edit => ({
  ...edit(...parts),
  isAssignment: true,
});

/** The paths that requests edit inside an element of the cart. */
export const IN_ELEMENT = /^cart\.\*\.(note|count)/;
const ANYTHING = /./;

const createCart: Change = (value) => (value.cart = [{ id: "e1" }, { id: "e2" }, { id: "e3" }]);
const push = edit("pushes to the cart", (value, { text }) =>
  (value.cart ??= []).push({ id: text }),
);
const move = edit("moves the last element to the front", ({ cart }) =>
  cart?.unshift(...cart.splice(-1)),
);
const deleteCart = edit("deletes the cart", (value) => delete value.cart, IN_ELEMENT);
const setCount = edit("sets count to a text", (value, { text }) => (value.count = text), /^count/);

export const DATA: Readonly<Record<string, Data>> = {
  flat: {
    words: "plain attributes",
    create: (value) => (value.x = "x0"),
    edits: {
      setX: edit("sets x", (value, { text }) => (value.x = text), /^x/),
      deleteX: edit("deletes x", (value) => delete value.x, /^x/),
      setY: edit("sets y", (value, { text }) => (value.y = text), /^y/),
    },
  },
  counter: {
    words: "a counter",
    create: (value, tools) => tools.increment(value),
    edits: {
      increment: edit("increments count", (value, tools) => tools.increment(value), /^count$/),
      reset: edit("resets count", (value, tools) => value.count && tools.reset(), /^count$/),
      delete: edit("deletes count", (value) => delete value.count, /^count$/),
      text: setCount,
    },
  },
  object: {
    words: "a nested object",
    create: (value) => (value.user = { a: "a0", b: "b0" }),
    edits: {
      setA: edit("sets user.a", (value, { text }) => ((value.user ??= {}).a = text), /^user\.a/),
      setDeep: edit(
        "sets user.deep.c",
        (value, { text }) => (((value.user ??= {}).deep ??= {}).c = text),
        /^user\.deep/,
      ),
      deleteA: edit("deletes user.a", (value) => delete value.user?.a, /^user\.a/),
      assign: assignment(
        "assigns another user",
        (value, { text }) => (value.user = { a: text, b: `${text}b` }),
        /^user/,
      ),
      delete: edit("deletes the user", (value) => delete value.user, /^user/),
    },
  },
  list: {
    words: "a list of objects",
    create: createCart,
    edits: {
      push,
      thin: edit(
        "removes every other element",
        ({ cart = [] }) => {
          for (let i = 0; i < cart.length; i++) cart.splice(i, 1);
        },
        IN_ELEMENT,
      ),
      move,
      annotate: edit(
        "edits the last element",
        ({ cart }, { text }) => cart?.length && (cart.at(-1)!.note = text),
        IN_ELEMENT,
      ),
      assign: assignment(
        "assigns another cart",
        (value, { text }) => (value.cart = [{ id: text }, { id: `${text}b` }]),
        /^cart/,
      ),
      delete: deleteCart,
    },
  },
  // Fewer edits reach deeper. With x, a generation is not empty once its list is gone.
  moves: {
    words: "moves in a list",
    create: (value, tools) => createCart(Object.assign(value, { x: "x0" }), tools),
    edits: { push, move, delete: deleteCart },
  },
  element: {
    words: "a counter in a list element",
    create: (value, tools) => {
      value.cart = [{ id: "e1" }, { id: "e2" }];
      tools.increment(value.cart[1]!, "cart", "1");
    },
    edits: {
      count: edit("increments a counter in the last element", ({ cart }, tools) => {
        if (cart?.length) tools.increment(cart.at(-1)!, "cart", `${cart.length - 1}`);
      }),
      move,
      pop: edit("removes the last element", ({ cart }) => cart?.pop(), IN_ELEMENT),
      delete: deleteCart,
    },
  },
  texts: {
    words: "a list of strings",
    create: (value) => (value.tags = ["e1"]),
    edits: {
      push: edit("appends a tag", (value, { text }) => (value.tags ??= []).push(text)),
      unshift: edit("prepends a tag", (value, { text }) => (value.tags ??= []).unshift(text)),
      shift: edit("removes the first tag", ({ tags }) => tags?.shift()),
      empty: assignment("assigns an empty list", (value) => (value.tags = []), /^tags/),
      delete: edit("deletes the tags", (value) => delete value.tags),
    },
  },
  kinds: {
    words: "a value that changes its type",
    create: (value) => (value.x = "x0"),
    edits: {
      text: setCount,
      field: edit(
        "sets a field in count",
        (value, { text }) => {
          const object = value.count?.constructor === Object ? value.count : {};
          value.count = Object.assign(object, { [text]: text });
        },
        /^count/,
      ),
      push: edit(
        "pushes to count",
        (value, { text }) =>
          Array.isArray(value.count) ? value.count.push(text) : (value.count = [text]),
        /^count/,
      ),
      increment: edit("increments count", (value, tools) => tools.increment(value), /^count/),
      delete: edit("deletes count", (value) => delete value.count, /^count/),
    },
  },
  // For groups, in which any write may supersede any other.
  mixed: {
    words: "a list, an object and a string",
    create: (value) => Object.assign(value, { cart: [{ id: "e1" }], x: "x0" }),
    edits: {
      push: { ...push, supersedes: ANYTHING },
      setX: edit("sets x", (value, { text }) => (value.x = text), ANYTHING),
      setA: edit("sets user.a", (value, { text }) => ((value.user ??= {}).a = text), ANYTHING),
      delete: { ...deleteCart, supersedes: ANYTHING },
    },
  },
  hash: {
    words: "a Tomcat session or Redis hash",
    create: (_, tools) => {
      tools.hset("x");
      tools.hincrby("n");
    },
    edits: {
      hset: edit("runs HSET x", (_, tools) => tools.hset("x"), /^h\.x/),
      hdelX: edit("runs HDEL x", (_, tools) => tools.hdel("x"), /^h\.x/),
      hincrby: edit("runs HINCRBY n", (_, tools) => tools.hincrby("n")),
      hdelN: edit("runs HDEL n", (_, tools) => tools.hdel("n")),
    },
  },
  tiny: {
    words: "a string and a counter",
    create: (value, tools) => tools.increment(Object.assign(value, { x: "x0" })),
    edits: {
      write: edit("adds an attribute and increments count", (value, tools) => {
        value[tools.text] = tools.text;
        tools.increment(value);
      }),
    },
  },
};

/** The single writes that a value consists of, such as `cart.*.id=t2` and `count+=4`. */
export function factsIn(value: unknown, path = ""): string[] {
  if (value instanceof Uint8Array) return [`${path}=${Buffer.from(value)}`];
  if (Array.isArray(value)) return value.flatMap((item) => factsIn(item, `${path}.*`));
  if (typeof value === "number" && Number.isInteger(value) && value >= 0) {
    const bits = [...value.toString(2)].reverse();
    return bits.flatMap((bit, power) => (bit === "1" ? `${path}+=${2 ** power}` : []));
  }
  if (typeof value !== "object" || value === null) return [`${path}=${value}`];
  if (path === "cart.*" && !("id" in value)) return ["an element without its id"];
  return Object.entries(value).flatMap(([name, field]) =>
    factsIn(field, path ? `${path}.${name}` : name),
  );
}

/** A value as JSON, with sorted names, and bytes as text. */
export function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return `"${Buffer.from(value)}"`;
  if (Array.isArray(value)) return `[${value.map(textOf).join()}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => `"${name}":${textOf(field)}`);
  return `{${fields.sort().join()}}`;
}
