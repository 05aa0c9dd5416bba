/**
 * Runs before anything is installed. On an old Node the tools end in a SyntaxError. On one that Vite
 * excludes, pnpm leaves out Vite's native part, and does not add it after an upgrade of Node.
 */
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (!(major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19))) {
  process.stderr.write(
    "Building session-mesh needs Node 20.19 to 20.x, or 22.12 or later, and this is Node " +
      `${process.versions.node}: install a current one from https://nodejs.org, on this machine only.\n`,
  );
  process.exitCode = 1;
}
