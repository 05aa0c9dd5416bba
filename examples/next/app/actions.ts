"use server";
import { cookies } from "next/headers";
import { redirect } from "next/navigation";
import { withSession } from "../session";

export async function login(form: FormData) {
  await withSession(await cookies(), async (session) => {
    const { returnTo = "/" } = session;
    await session.regenerate();
    session.user = String(form.get("user"));
    redirect(returnTo);
  });
}
