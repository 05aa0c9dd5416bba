/** The entry points of the package. After a change, `npm run manifests` writes both package.json. */

/** Each subpath that apps can import, and its module in packages/session-mesh/src. */
export const ENTRY_POINTS = {
  ".": "index",
  "./express": "adapters/express",
  "./express/types": "adapters/express-types",
  "./fetch": "adapters/fetch",
  "./next": "adapters/next",
  "./koa": "adapters/koa",
  "./hono": "adapters/hono",
  "./fastify": "adapters/fastify",
  "./express-session": "express-session/mesh-store",
  "./admin": "observe/admin",
  "./records": "records",
  "./lmdb": "storage/lmdb",
  "./browser": "browser/index",
  "./webrtc": "webrtc/index",
  "./observers": "observe/observers",
  "./testing": "testing/index",
};

/** Only the sidecar imports these. Apps get the command as a binary. */
const WORKSPACE_ENTRY_POINTS = {
  "./node-version": "command/node-version",
  "./command": "command/run",
  "./internal": "internal",
};

/**
 * Returns both manifests with their derived fields up to date. `published` is the root's, and takes
 * its peer dependencies from `workspace`, the one in packages/session-mesh.
 */
export function withEntryPoints({ published, workspace }) {
  const { peerDependencies } = workspace;
  const optional = Object.keys(peerDependencies).map((name) => [name, { optional: true }]);
  const peers = { peerDependencies, peerDependenciesMeta: Object.fromEntries(optional) };
  return {
    published: {
      ...published,
      ...peers,
      // For TypeScript's `moduleResolution: "node10"`, which does not read `exports`.
      typesVersions: { "*": { "*": ["./dist/entries/*.d.ts", "./*"] } },
      exports: {
        ".": conditionsOf("index"),
        // Only public subpaths have a file in entries/, which bundle-library.js writes.
        "./*": conditionsOf("entries/*"),
        "./package.json": "./package.json",
      },
    },
    workspace: {
      ...workspace,
      ...peers,
      exports: { ...workspaceExports(), "./package.json": "./package.json" },
    },
  };
}

/** TypeScript finds the declarations beside each file. */
function conditionsOf(module) {
  const file = `./dist/${module}.js`;
  return { "module-sync": file, module: file, import: file, require: `./dist/cjs/${module}.js` };
}

function workspaceExports() {
  const modules = Object.entries({ ...ENTRY_POINTS, ...WORKSPACE_ENTRY_POINTS });
  const targets = modules.map(([subpath, module]) => [
    subpath,
    {
      "session-mesh-source": `./src/${module}.ts`,
      types: `./dist/${module}.d.ts`,
      default: `./dist/${module}.js`,
    },
  ]);
  return Object.fromEntries(targets);
}
