import { getMesh } from "../../session";

export async function GET() {
  const state = (await getMesh()).readiness();
  return Response.json(state, { status: state.ready ? 200 : 503 });
}
