/**
 * Express with connect-redis 7 to 11, each with every client that it supports, as the recipe says
 * (docs/guides/RECIPES.md): unmodified packages, against two sidecars and against a redis-server.
 */
import { type Stack, stackSuite } from "./app-stack.suite.js";
import { startExpress } from "./apps.js";
import { ONE_TARGET, sidecarsWith } from "./machines.js";
import { aimedAt, recipeBlocks } from "./recipe.js";

const [withNodeRedis = ""] = recipeBlocks("Express", "js");
const [ioredis = ""] = recipeBlocks("Express", "js ioredis");

/** The recipe with the other client: its two lines in place of those that name node-redis. */
function withIoredis(): string {
  const [importing = "", creating = ""] = ioredis.trim().split("\n");
  return withNodeRedis
    .replace(/^import .* from "redis";$/m, importing)
    .replace(/^const client = .*\nawait client.connect\(\);$/m, creating);
}

/** The recipe with other versions of the two packages than those that its names stand for here. */
function recipe(store: string, client: string): string {
  const text = client.startsWith("ioredis") ? withIoredis() : withNodeRedis;
  return text
    .replace('import { RedisStore } from "connect-redis"', (line) =>
      store === "connect-redis-7" ? 'import RedisStore from "connect-redis"' : line,
    )
    .replace('"connect-redis"', JSON.stringify(store))
    .replace(/"(io)?redis"/, JSON.stringify(client));
}

function stack(store: string, client: string): Stack {
  return {
    name: `${store} over ${client}`,
    idleSeconds: 1800,
    overlap: "later",
    lateWrite: "back",
    start: (machine) => startExpress(aimedAt(machine, recipe(store, client))),
  };
}

const stacks = [
  ...["redis-4", "redis", "ioredis-5", "ioredis-6"].flatMap((client) => [
    stack("connect-redis-7", client),
    stack("connect-redis-8", client),
  ]),
  stack("connect-redis", "redis"),
  stack("connect-redis", "redis-6"),
  stack("connect-redis-10", "redis-6"),
  stack("connect-redis-11", "redis-6"),
];

stackSuite(stacks, ONE_TARGET);

const [merging = ""] = recipeBlocks("Express", "json");
stackSuite(
  [
    { ...stack("connect-redis-11", "redis-6"), overlap: "both" },
    { ...stack("connect-redis-8", "ioredis-6"), overlap: "both" },
  ],
  sidecarsWith("two sidecars that keep attributes apart", JSON.parse(merging)),
);
