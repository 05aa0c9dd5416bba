export async function register() {
  if (process.env.NEXT_RUNTIME === "nodejs") {
    const { drainOnSignal } = await import("session-mesh");
    const { getMesh } = await import("./session");
    const mesh = await getMesh();
    if (process.env.NODE_ENV === "production") drainOnSignal(mesh);
  }
}
