import { type NextRequest, NextResponse } from "next/server";
import { withSession } from "./session";

export const config = { matcher: "/" };

export const proxy = (request: NextRequest) =>
  withSession(request, (session) => {
    session.campaign ??= request.nextUrl.searchParams.get("campaign") ?? "none";
    return NextResponse.next();
  });
