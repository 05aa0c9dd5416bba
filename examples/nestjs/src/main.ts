import { NestFactory } from "@nestjs/core";
import { createMesh, drainOnSignal, readiness } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { AppModule } from "./app.js";

const mesh = await createMesh({
  listen: { host: process.env.MESH_HOST, port: process.env.MESH_PORT ?? 7946 },
  seeds: process.env.MESH_SEEDS?.split(","),
  secret: process.env.MESH_SECRET,
});

const app = await NestFactory.create(AppModule);
app.enableShutdownHooks();
app.use("/readyz", readiness(mesh));
app.use(meshSession(mesh, { secret: process.env.SESSION_SECRET ?? "" }));
await app.listen(Number(process.env.PORT ?? 3000));
drainOnSignal(mesh, app.getHttpServer());
