import { getMesh } from "../session.server";

export async function loader() {
  const state = (await getMesh()).readiness();
  return Response.json(state, { status: state.ready ? 200 : 503 });
}
