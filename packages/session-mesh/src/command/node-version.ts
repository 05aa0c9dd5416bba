/** Loaded before anything else by both binaries, so it uses only syntax that Node 12 knows. */

const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
const isOld = major < 20 || (major === 20 && minor < 19);

/** Prints an error and returns true if this Node is older than `engines` allows. */
export function refusesOldNode(): boolean {
  return isOld && refuse("session-mesh");
}

/**
 * The same for the sidecar, which also needs `zlib.crc32`. Node 22.2 has that, and is let through.
 * The message names 22.3, because storage needs it.
 */
export function refusesNodeForSidecar(): boolean {
  const lacksCrc32 = major === 21 || (major === 22 && minor < 2);
  return (isOld || lacksCrc32) && refuse("The sidecar of session-mesh");
}

function refuse(program: string): true {
  process.stderr.write(
    `${program} needs Node 20.19 to 20.x, or 22.3 or later, and this is Node ${process.versions.node}: ` +
      "install a newer Node, or the .deb or the tarball, which bring their own.\n",
  );
  process.exitCode = 1;
  return true;
}
