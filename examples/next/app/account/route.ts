import { redirect } from "next/navigation";
import { withSession } from "../../session";

export const GET = (request: Request) =>
  withSession(request, (session) => {
    if (session.user !== undefined) return Response.json({ user: session.user });
    session.returnTo = "/account";
    redirect("/");
  });
