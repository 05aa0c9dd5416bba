import type { RequestSession } from "session-mesh/fetch";

declare global {
  namespace App {
    interface Locals {
      session: RequestSession;
    }
  }
}
