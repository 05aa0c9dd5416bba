/** Makes the property tests repeatable. Without the variable, fast-check draws its own seeds. */
const seed = process.env["SESSION_MESH_FUZZ_SEED"];
if (seed !== undefined) (await import("fast-check")).configureGlobal({ seed: Number(seed) });
