import formBody from "@fastify/formbody";
import { Authenticator } from "@fastify/passport";
import fastify from "fastify";
import { Strategy } from "passport-local";
import { drainOnSignal, meshFromEnv } from "session-mesh";
import { meshSession } from "session-mesh/fastify";

declare module "session-mesh/fastify" {
  interface SessionData {
    views: number;
  }
}
declare module "fastify" {
  interface PassportUser {
    name: string;
  }
}

const mesh = await meshFromEnv();

const passport = new Authenticator();
passport.use(
  new Strategy({ usernameField: "user" }, (name, password, done) =>
    done(null, password === "demo" && { name }),
  ),
);
passport.registerUserSerializer(async (user: { name: string }) => user.name);
passport.registerUserDeserializer(async (name: string) => ({ name }));

const app = fastify();
app.get("/readyz", (_, reply) => {
  const state = mesh.readiness();
  return reply.code(state.ready ? 200 : 503).send(state);
});
await app.register(formBody);
await app.register(meshSession, {
  mesh,
  secret: process.env.SESSION_SECRET,
  together: [["passport", "roles"]],
});
await app.register(passport.initialize());
await app.register(passport.secureSession());

app.get("/", async ({ session, user }) => {
  session.counter("views").increment();
  return `Hello, ${user?.name ?? "stranger"}: ${session.get("views")} views`;
});
app.post("/login", passport.authenticate("local", { successRedirect: "/" }));
app.post("/logout", async ({ session }, reply) => {
  await session.destroy();
  return reply.redirect("/", 303);
});

await app.listen({ host: "0.0.0.0", port: Number(process.env.PORT ?? 3000) });
drainOnSignal(mesh, app.server);
