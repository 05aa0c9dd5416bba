/**
 * Django's cache sessions and Flask-Session over Debian's redis-py, as the recipes say
 * (docs/guides/RECIPES.md): against two sidecars and against a redis-server.
 */
import { describe } from "vitest";
import { stackSuite } from "./app-stack.suite.js";
import { startPython } from "./apps.js";
import { missing } from "../../../kit/debian.js";
import { aimedAt, recipeBlocks } from "./recipe.js";

const DAY_SECONDS = 86_400;

const lacking = missing("python3-django-redis", "python3-flask-session");

const [django = ""] = recipeBlocks("Django", "python");
const [flask = ""] = recipeBlocks("Flask", "python");

describe.skipIf(lacking !== "")(`python${lacking}`, () => {
  stackSuite([
    {
      name: "Django with django-redis",
      idleSeconds: 14 * DAY_SECONDS,
      db: 1,
      overlap: "later",
      lateWrite: "refused",
      start: (machine) => startPython("django_app.py", aimedAt(machine, django)),
    },
    {
      name: "Flask-Session",
      idleSeconds: 31 * DAY_SECONDS,
      overlap: "later",
      lateWrite: "back",
      start: (machine) => startPython("flask_app.py", aimedAt(machine, flask)),
    },
  ]);
});
