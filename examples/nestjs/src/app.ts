import {
  Body,
  Controller,
  Get,
  Header,
  Module,
  Post,
  Redirect,
  Req,
  Session,
} from "@nestjs/common";
import type { Request } from "express";
import type { RequestSession } from "session-mesh/express";
import "session-mesh/express/types";

declare module "session-mesh/express" {
  interface SessionData {
    user: string;
    views: number;
  }
}

@Controller()
class AppController {
  @Get()
  @Header("Content-Type", "text/plain")
  home(@Session() session: RequestSession): string {
    session.counter("views").increment();
    return `Hello, ${session.user ?? "stranger"}: ${session.views} views`;
  }

  @Post("login")
  @Redirect("/", 303)
  async login(@Req() req: Request, @Body("user") user: string): Promise<void> {
    // This replaces `req.session`, which a `@Session()` parameter would miss.
    await req.session.regenerate();
    req.session.user = user;
  }

  @Post("logout")
  @Redirect("/", 303)
  async logout(@Session() session: RequestSession): Promise<void> {
    await session.destroy();
  }
}

@Module({ controllers: [AppController] })
export class AppModule {
  onApplicationShutdown(): void {
    console.log("The app's own shutdown hook ran.");
  }
}
