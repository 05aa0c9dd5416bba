/** Runs before anything is installed, because the tools end in a SyntaxError on an old Node. */
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  process.stderr.write(
    `Building session-mesh needs Node 20.19 or later, and this is Node ${process.versions.node}: ` +
      "install a current one from https://nodejs.org, on this machine only.\n",
  );
  process.exitCode = 1;
}
