/** Loaded before anything else by both binaries, so it uses only syntax that Node 12 knows. */

/** Prints an error and returns true if this Node is older than `engines` allows. */
export function refusesOldNode(): boolean {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  if (major > 20 || (major === 20 && minor >= 19)) return false;
  process.stderr.write(
    `session-mesh needs Node 20.19 or later, and this is Node ${process.versions.node}: ` +
      "install a newer Node, or the .deb or the tarball, which bring their own.\n",
  );
  process.exitCode = 1;
  return true;
}
