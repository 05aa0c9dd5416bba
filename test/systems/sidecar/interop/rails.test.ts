/**
 * Rails' session store over Debian's redis-actionpack and redis-rack, as the recipe says
 * (docs/guides/RECIPES.md): against two sidecars and against a redis-server.
 */
import { describe, expect, test } from "vitest";
import { stackSuite } from "./app-stack.suite.js";
import { startRails } from "./apps.js";
import { missing } from "../../../kit/processes/debian.js";
import { Browser, freePort, startGate, whenOver } from "../../../kit/index.js";
import { startPatientSidecars, startSidecar } from "../../../kit/sidecars/sidecars.js";
import { aimedAt, RECIPE_ADMIN_PORT, recipeBlocks } from "./recipe.js";

const lacking = missing("ruby-redis-actionpack", "ruby-railties", "puma", "ruby-dalli");

const [recipe = ""] = recipeBlocks("Rails", "ruby");
const [dalli = ""] = recipeBlocks("Rails with memcached", "ruby");
const [guard = ""] = recipeBlocks("Run the site", "ruby");

describe.skipIf(lacking !== "")(`rails${lacking}`, () => {
  stackSuite([
    {
      name: "redis-actionpack",
      idleSeconds: 90 * 60,
      overlap: "later",
      lateWrite: "back",
      start: (machine) => startRails(aimedAt(machine, recipe)),
    },
  ]);

  test.each([
    { port: "redis", store: recipe, usual: "6379", running: 500 },
    { port: "memcached", store: dalli, usual: "11211", running: 200 },
  ])(
    "on the $port port, a crash logs nobody out, and the returned sidecar is used at once",
    { timeout: 60_000 },
    async ({ port, store, usual, running }) => {
      const [peer] = await startPatientSidecars(1, { listen: { port: 0 } });
      whenOver(() => peer!.stop());
      const [own, admin] = [{ port: await freePort() }, { port: await freePort() }];
      const config = {
        node: "own",
        listen: { port: await freePort() },
        seeds: [peer!.mesh],
        requirePeers: true,
        ackDeadlineMs: 10_000,
        admin,
        [port]: { listen: `127.0.0.1:${own.port}` },
      };
      let sidecar = await startSidecar(config);
      whenOver(() => sidecar.stop());
      const initializer =
        aimedAt(own, store, usual) +
        aimedAt(own, aimedAt(admin, guard, RECIPE_ADMIN_PORT), "11211");
      const [{ origin, stop }, gate, user] = [
        await startRails(initializer),
        await startGate(),
        new Browser(),
      ];
      whenOver(() => stop().then(gate.close));
      const readiness = async (): Promise<number> =>
        (await new Browser().get(`${origin}/ready`)).status;
      await expect.poll(readiness, { timeout: 20_000 }).toBe(200);
      await user.get(`${origin}/login?user=ada`);
      const paying = user.get(`${origin}/set?key=order&value=paid&gate=${gate.url}`);
      await gate.arrived(1);

      await sidecar.stop("SIGKILL");
      gate.open();
      expect((await paying).status, "a running request loses its write").toBe(running);
      expect(await user.get(`${origin}/show`)).toMatchObject({ status: 503, setCookies: [] });
      expect(await readiness()).toBe(503);

      sidecar = await startSidecar(config);
      await expect.poll(readiness, { timeout: 20_000 }).toBe(200);
      const shown = await Promise.all([1, 2, 3, 4].map(() => user.json(`${origin}/show`)));
      expect(shown).toEqual(shown.map(() => ({ user: "ada" })));
    },
  );
});
