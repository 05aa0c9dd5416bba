import { redirect } from "@sveltejs/kit";
import type { Actions, PageServerLoad } from "./$types";

export const load: PageServerLoad = ({ locals: { session } }) => {
  session.counter("views").increment();
  return { user: session.user, views: session.views };
};

export const actions: Actions = {
  async default({ request, locals: { session } }) {
    const form = await request.formData();
    const { returnTo = "/" } = session;
    await session.regenerate();
    session.user = String(form.get("user"));
    redirect(303, returnTo);
  },
};
