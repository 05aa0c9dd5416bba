import { type NextRequest, NextResponse } from "next/server";
import { withSession } from "./session";

export const config = {
  matcher: [{ source: "/", missing: [{ type: "header", key: "next-router-prefetch" }] }],
};

export const proxy = (request: NextRequest) =>
  withSession(request, (session) => {
    session.campaign ??= request.nextUrl.searchParams.get("campaign") ?? "none";
    return NextResponse.next();
  });
