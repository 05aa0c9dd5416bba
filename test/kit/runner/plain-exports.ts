/**
 * Vitest turns each use of an import into a dictionary lookup and a getter's call, which V8 cannot
 * inline. No export of these packages is ever reassigned, so they can be plain properties.
 */
import type { Plugin } from "vitest/config";

const SOURCE = /\/packages\/(core|sim|session-mesh)\/src\/.*(?<!\.test)\.ts$/;

/**
 * A value that an import cycle has left undefined keeps its getter. V8 takes an object out of
 * dictionary mode when it serves as a prototype.
 */
const EPILOGUE = `
for (const [name, value] of Object.entries(__vite_ssr_exports__)) {
  if (value !== undefined) Object.defineProperty(__vite_ssr_exports__, name, { value });
}
for (const _ in Object.create(__vite_ssr_exports__)) break;`;

export const plainExports: Plugin = {
  name: "plain-exports",
  enforce: "post",
  transform(code, id) {
    if (!SOURCE.test(id) || /^export let /m.test(code)) return undefined;
    return { code: code + EPILOGUE, map: null };
  },
};
