/** Copies a package to a host, and unpacks it there. It installs nothing. */
import { machine } from "node:os";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import type { Result } from "../rollout/ssh.js";
import type { Package } from "./own-package.js";
import { AWAIT_EARLIER_STEP, HostProblem, reasonOf } from "./remote-step.js";
import { fileOf, type Form, programOf, STAGE, type Staged, treeOf } from "./stage.js";

const SLOW_COPY_MS = 20_000;

const COPY_FAILED = 93;

/** A package manager counts only if it manages the system, or has our package already. */
const PROBE = [
  "echo",
  'echo "sudo-user=$SUDO_USER"',
  'echo "processor=$(uname -m)"',
  "[ -d /run/systemd/system -a -e /run/dbus/system_bus_socket ] && echo systemd=yes",
  "{ dpkg-query -W libc6 && command -v apt-get; } >/dev/null 2>&1 && echo deb=yes",
  "{ rpm -q glibc || rpm -q session-mesh; } >/dev/null 2>&1 && echo rpm=yes",
  "true",
].join("; ");

/** Throws a HostProblem unless the program runs there. `onCopy` runs before the host gets a file. */
export async function stageOn(
  host: string,
  asRoot: (script: string, input?: Buffer) => Promise<Result>,
  staged: Staged,
  from: Package,
  onCopy: () => void,
): Promise<{ needsSudo: boolean }> {
  const refuse = (text: string): never => {
    throw new HostProblem(host, text);
  };
  const probe = await asRoot(PROBE);
  if (probe.code !== 0) refuse(errorMessage("SM_SITE_LOGIN", { reason: reasonOf(probe) }));
  const fact = (name: string) => new RegExp(`^${name}=(.+)`, "m").exec(probe.stdout)?.[1];
  if (!fact("systemd")) refuse(errorMessage("SM_SITE_SYSTEM", {}));
  if (fact("processor") !== machine())
    refuse(errorMessage("SM_SITE_PROCESSOR", { architecture: machine() }));

  const form = fact(from.form) ? from.form : "tree";
  const bytes = form === "tree" ? from.tree() : from.file();
  const script = [
    ...(staged === "own" ? [AWAIT_EARLIER_STEP, `rm -rf ${STAGE}`] : []),
    `umask 022; ${unpacking(staged, form)} && ${programOf(staged)} --version || exit ${COPY_FAILED}`,
  ];
  onCopy();
  const line = `${host}: Waiting for the package's copy, or for the step of an earlier run`;
  const timer = setTimeout(say, SLOW_COPY_MS, line);
  const copy = await asRoot(script.join("; "), bytes).finally(() => clearTimeout(timer));
  const id = copy.code === COPY_FAILED ? "SM_SITE_PACKAGE_UNFIT" : "SM_SITE_LOGIN";
  if (copy.code !== 0) refuse(errorMessage(id, { reason: reasonOf(copy) }));
  return { needsSudo: fact("sudo-user") !== undefined };
}

/** The command that reads the package from its standard input. */
function unpacking(staged: Staged, form: Form): string {
  const [file, root, tree] = [fileOf(staged, form), `${STAGE}/${staged}`, treeOf(staged)];
  const commands = {
    deb: `cat >${file} && dpkg-deb -x ${file} ${root}`,
    rpm: `cat >${file} && rpm2archive - <${file} | tar -xz -C ${root}`,
    // The tree may have been unpacked by another user, or under a strict umask.
    tree: `tar -xz --no-same-owner --strip-components=1 -C ${tree} && chmod -R go=rX ${tree}`,
  };
  return `mkdir -p ${tree} && ${commands[form]}`;
}
