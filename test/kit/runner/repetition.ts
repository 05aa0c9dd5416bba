/** A part of CI runs its files with more versions, seeds and soak time than `npm test -- FILE`. */
export const IS_EXHAUSTIVE: boolean = process.env["SESSION_MESH_EXHAUSTIVE"] === "1";
