import { Form, redirect } from "react-router";
import { sessionContext } from "../session.server";
import type { Route } from "./+types/home";

export function loader({ context }: Route.LoaderArgs) {
  const session = context.get(sessionContext);
  session.counter("views").increment();
  return { user: session.user, views: session.views };
}

export async function action({ context, request }: Route.ActionArgs) {
  const form = await request.formData();
  const session = context.get(sessionContext);
  await session.regenerate();
  session.user = String(form.get("user"));
  return redirect("/", 303);
}

export default function Home({ loaderData: { user, views } }: Route.ComponentProps) {
  return (
    <Form method="post">
      <p>{`Hello, ${user ?? "stranger"}: ${views} views`}</p>
      <input name="user" aria-label="Name" />
      <button>Log in</button>
    </Form>
  );
}
