/** The errors of a node's ports and state. */
export const NODE_ERRORS = {
  SM_PORT_IN_USE: {
    code: "listen",
    problem: "Cannot listen on {place}: the port is in use.",
    remedy:
      "Choose another `listen.port` (0 takes any free one), or stop the process that uses it.",
  },
  SM_UNKNOWN_ADDRESS: {
    code: "listen",
    problem: "Cannot listen on {place}: this machine does not have that address.",
    remedy:
      'Set `listen.host` to an address of this machine, or to "0.0.0.0" together with `advertise`.',
  },
  SM_PORT_FORBIDDEN: {
    code: "listen",
    problem: "Cannot listen on {place}: permission denied.",
    remedy: "Choose a `listen.port` above 1023.",
  },
  SM_CANNOT_LISTEN: {
    code: "listen",
    problem: "Cannot listen on {place} ({reason}).",
    remedy: "Choose another port or address.",
  },
  SM_ADDRESS_TAKEN: {
    code: "listen",
    problem: "The address {address} is already in use.",
    remedy: "Choose another name.",
  },
  SM_ROOM_UNAVAILABLE: {
    code: "listen",
    problem: "Cannot open the room ({reason}).",
    remedy: "Reload the page.",
  },
  SM_WORKER_PORTS_TAKEN: {
    code: "listen",
    problem: "Cannot listen on {host}: all ports from {first} to {last} are in use.",
    remedy: "Raise `workerPorts`, choose another `listen.port`, or start fewer workers.",
  },
  SM_MESH_NOT_STARTED: {
    code: "closed",
    problem: "The mesh has not started.",
    remedy: "Wait for `await createMesh(…)`.",
  },
  SM_MESH_CLOSED: {
    code: "closed",
    problem: "The mesh is closed.",
    remedy: "Close the app's server before the mesh, as drainOnSignal does.",
  },
  SM_TEST_NOT_SETTLED: {
    code: "failed",
    problem: "The test cluster did not settle: {obstacle}.",
    remedy: "Stop writing while it settles, and set `mesh.log` to see why nodes refuse each other.",
  },
  SM_INTERNAL_ERROR: {
    code: "failed",
    problem: "A bug in session-mesh stopped this node: {reason}.",
    remedy: "Restart the process and report this error with its stack trace.",
  },
} as const;
