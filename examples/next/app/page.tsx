import { cookies } from "next/headers";
import { withSession } from "../session";
import { login } from "./actions";

export default async function Home() {
  const { user, views, campaign } = await withSession(await cookies(), (session) => {
    session.counter("views").increment();
    return { ...session };
  });
  return (
    <form action={login}>
      <p>{`Hello, ${user ?? "stranger"}: ${views} views, campaign ${campaign}`}</p>
      <input name="user" aria-label="Name" />
      <button>Log in</button>
    </form>
  );
}
