import { NestFactory } from "@nestjs/core";
import { drainOnSignal, meshFromEnv, readiness } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { AppModule } from "./app.js";

const mesh = await meshFromEnv();

const app = await NestFactory.create(AppModule);
app.enableShutdownHooks();
app.use("/readyz", readiness(mesh));
app.use(meshSession(mesh, { secret: process.env.SESSION_SECRET, together: [["user", "roles"]] }));
await app.listen(Number(process.env.PORT ?? 3000));
drainOnSignal(mesh, app.getHttpServer());
