import { Suspense } from "react";
import { login, logout, logoutEverywhere } from "./actions";
import { withCurrentSession } from "./current-session";

async function Greeting() {
  const { user, views, campaign } = await withCurrentSession((session) => {
    session.counter("views").increment();
    return { ...session };
  });
  return <p>{`Hello, ${user ?? "stranger"}: ${views} views, campaign ${campaign}`}</p>;
}

export default function Home() {
  return (
    <main>
      <Suspense>
        <Greeting />
      </Suspense>
      <form action={login}>
        <input name="user" aria-label="Name" />
        <button>Log in</button>
      </form>
      <form action={logout}>
        <button>Log out</button>
      </form>
      <form action={logoutEverywhere}>
        <button>Log out everywhere</button>
      </form>
    </main>
  );
}
