/** `npm run test:all` repeats what `.ci/run` tests, with more versions, seeds and soak time. */
export const IS_EXHAUSTIVE: boolean = process.env["SESSION_MESH_EXHAUSTIVE"] === "1";
