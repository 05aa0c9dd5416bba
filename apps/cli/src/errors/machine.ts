/** The errors of setting a machine up. */
export const MACHINE_ERRORS = {
  SM_SETUP_LINUX: {
    problem: "`{verb}` works only on Linux.",
    remedy: "Write the configuration by hand, and run `session-mesh serve`.",
  },
  SM_SETUP_ROOT: {
    problem: "`{verb}` needs root.",
    remedy: "Run `sudo session-mesh {verb}`.",
  },
  SM_SETUP_PROGRAM_HIDDEN: {
    problem: "The service cannot read {path}.",
    remedy:
      "Move the program to a place that all users can read, such as /opt, and run it from there.",
  },
  SM_SETUP_WHICH_ADDRESS: {
    problem: "Cannot choose among the addresses of this machine: {addresses}.",
    remedy: "Pass the one that the other machines reach with `--address`.",
  },
  SM_SETUP_FOREIGN_ADDRESS: {
    problem: "{given} is not an address of this machine, which has {addresses}.",
    remedy: "Pass one of those with `--address`, without a port.",
  },
  SM_SETUP_FOREIGN_HOST: {
    problem:
      "The sidecar cannot start, because `listen.host` is {host}, which is not this machine.",
    remedy: "Set `listen.host` in {file} to this machine's address, and run this command again.",
  },
  SM_SETUP_ORIGINAL_RUNS: {
    problem: "{node} still runs at {address}, so this machine is a clone, and has not moved.",
    remedy:
      "Stop the original for good, or set this machine up anew: docs/guides/RECOVERY.md#join-a-machine-anew has the steps.",
  },
  SM_SETUP_LOOPBACK: {
    problem: "The other machines cannot reach {host}.",
    remedy: "Pass another `--address`, or none.",
  },
  SM_SETUP_PORT: {
    problem: "Cannot listen on {place} ({reason}).",
    remedy: "Stop the program that has this port, or choose another with `{flag}`.",
  },
  SM_SETUP_PORT_NUMBER: {
    problem: "The service cannot open that port.",
    remedy: "Pass a number from 1024 to 65535.",
  },
  SM_SETUP_TOKEN: {
    problem: "Standard input holds {problem}.",
    remedy:
      "Copy /etc/session-mesh/join-token from a machine of the cluster, and run `session-mesh join < join-token`.",
  },
  SM_SETUP_TOKEN_ARGUMENT: {
    problem:
      "`join` takes only the options of `--help`, and never the join token: any user can read command lines.",
    remedy: "Run `session-mesh join < join-token`.",
  },
  SM_SETUP_OTHER_CLUSTER: {
    problem: "{file} does not match the join token, and keys are never overwritten.",
    remedy:
      "Use a current join token of this cluster, or follow docs/guides/RECOVERY.md#join-a-machine-anew to get into its cluster.",
  },
  SM_SETUP_TOKEN_KEYS: {
    problem:
      "Tomcat's keys in {file} and in the join token are more than one step of a key change apart.",
    remedy:
      "Use a current join token, or copy that file from a machine with the current keys and run `session-mesh tomcat install --restart`.",
  },
  SM_SETUP_CONFIGURED: {
    problem: "{file} exists, and differs from `{flag}`.",
    remedy: "Leave the flag out, or edit the file and restart the sidecar.",
  },
  SM_SETUP_NO_CLUSTER: {
    problem: "{file} exists, but lacks a secret, an id key or `listen.port`.",
    remedy: "Add them, or move the file away to get a new one.",
  },
  SM_SETUP_UNREACHABLE: {
    problem: "Cannot reach {seed} ({reason}).",
    remedy:
      "Start the sidecar there and open TCP port {port} on that machine, or if it is gone, use the join token of another.",
  },
  SM_SETUP_NONE_REACHED: {
    problem: "No machine of the join token answers.",
    remedy:
      "If the whole cluster is lost, rebuild it with `session-mesh init --from-token < join-token`.",
  },
  SM_SETUP_NOT_LOST: {
    problem: "The cluster of this join token still runs at {seed}.",
    remedy: "Add this machine to it with `session-mesh join < join-token`.",
  },
  SM_SETUP_NO_WAY_BACK: {
    problem: "{seed} cannot reach this machine at {own} ({reason}).",
    remedy: "Open TCP port {port} on this machine to the others, or pass another `--address`.",
  },
  SM_SETUP_REFUSED: {
    problem: "{seed} refuses the join token ({reason}).",
    remedy: "Run `session-mesh init` there, which writes a current join token and changes no key.",
  },
  SM_SETUP_CLOCK: {
    problem: "This machine's clock is {seconds} s {direction} that of {seed}.",
    remedy: "Set both clocks, for example with `timedatectl set-ntp true`.",
  },
  SM_SETUP_START: {
    problem: "The service stopped right after its start.",
    remedy: "Read `journalctl -u session-mesh`.",
  },
  SM_SETUP_COMMAND: {
    problem: "`{command}` failed ({reason}).",
    remedy: "Correct that, and run this command again.",
  },
  SM_SETUP_SYSTEM: {
    problem: "The system refused a step ({reason}).",
    remedy: "Correct that, and run this command again.",
  },
  SM_SETUP_MISSING: {
    problem: "This machine is not set up: {file} does not exist.",
    remedy: "Run `session-mesh init` on the first machine, or `session-mesh join` on any other.",
  },
  SM_SETUP_UNREADABLE: {
    problem: "The service cannot start, because its user {user} cannot read {file}.",
    remedy: "Give the file to the group {user} with mode 640, and let that group enter its folder.",
  },
  SM_SETUP_PORT_TAKEN: {
    problem: "The sidecar could not listen on {place}, the port of `{name}` ({reason}).",
    remedy: "Stop the program that has the port, or configure another address.",
  },
  SM_REFILL_NO_STORAGE: {
    problem: "{file} configures no storage, so there is nothing to set aside.",
    remedy: "Restart the sidecar, which then fetches all sessions from its peers.",
  },
  SM_REFILL_RUNNING: {
    problem: "A sidecar is using the storage in {place}.",
    remedy: "Stop it, and run this again.",
  },
  SM_REFILL_ALONE: {
    problem:
      "No other machine answers, so nothing could refill the storage, and it was not touched.",
    remedy: "Start another machine, or pass `--alone` to start empty and then restore a backup.",
  },
} as const;
