"use server";
import { redirect } from "next/navigation";
import { getMesh } from "../session";
import { withCurrentSession } from "./current-session";

export async function login(form: FormData) {
  await withCurrentSession(async (session) => {
    const { returnTo = "/" } = session;
    await session.regenerate();
    session.user = String(form.get("user"));
    redirect(returnTo);
  });
}

export async function logout() {
  await withCurrentSession((session) => session.destroy());
  redirect("/");
}

export async function logoutEverywhere() {
  const user = await withCurrentSession((session) => session.user);
  if (user !== undefined) await (await getMesh()).sessions.revoke({ user });
  await logout();
}
