import { cookies } from "next/headers";
import { connection } from "next/server";
import type { RequestSession } from "session-mesh/fetch";
import { withSession } from "../session";

export async function withCurrentSession<Result>(
  handle: (session: RequestSession) => Result | Promise<Result>,
): Promise<Result> {
  await connection();
  return withSession(await cookies(), handle);
}
