/** What the command says and does on two machines whose sidecars run under a real systemd. */
import { expect } from "vitest";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";

const outcome = (code: number, output: RegExp) => ({ code, output: expect.stringMatching(output) });

/** Until Tomcat has reported to a sidecar that just started, a warning comes before this. */
const CONNECTED = /2 nodes run and are connected/;

/** Restarts that fail on `two`, and their remedies. The cluster is well before and after. */
export async function expectFailedRestartsRepaired(one: SystemdServer, two: SystemdServer) {
  await two.run("session-mesh status --wait 120; chmod 600 /etc/session-mesh/secret");
  expect((await two.try("systemctl restart session-mesh")).code).not.toBe(0);
  expect(await one.try("session-mesh status")).toEqual(outcome(1, /^\S+ is restarting/));
  expect(await two.try("session-mesh status")).toEqual(outcome(69, /SM_CLI_SERVICE_STOPPED/));
  expect(await two.try("session-mesh doctor")).toEqual(
    outcome(78, /user session-mesh cannot read \/etc\/session-mesh\/secret/),
  );

  await two.run(`chmod 640 /etc/session-mesh/secret
    dd if=/dev/zero of=/var/lib/session-mesh/data/sessions.mdb bs=8192 count=1 conv=notrunc`);
  expect((await two.try("systemctl restart session-mesh")).code).not.toBe(0);
  expect(await two.try("session-mesh doctor")).toEqual(
    outcome(1, /session-mesh refill[^]*session-mesh.service has failed/),
  );
  expect(await two.try("session-mesh refill")).toEqual(outcome(0, CONNECTED));
  expect(await two.try("session-mesh doctor")).toEqual(outcome(0, /as the user session-mesh/));
}

/** What only systemd knows: the next start would fail, although the sidecar runs now. */
export async function expectUnitExamined(server: SystemdServer) {
  const doctorAfter = (fault: string, remedy: string) =>
    server.try(`${fault}; trap '${remedy}' EXIT; session-mesh doctor`);
  expect(await doctorAfter("systemctl mask session-mesh", "systemctl unmask session-mesh")).toEqual(
    outcome(1, /^1 check failed[^]*it is masked/),
  );
  expect(
    await doctorAfter("systemctl disable session-mesh", "systemctl enable session-mesh"),
  ).toEqual(outcome(1, /^1 check failed[^]*will not start after a reboot/));
}

/** `two` leaves, stays away, and joins again. */
export async function expectLeaveToLast(one: SystemdServer, two: SystemdServer) {
  expect(await two.try("session-mesh leave")).toEqual(outcome(0, /has left the cluster/));
  expect((await two.try("systemctl is-enabled session-mesh")).output).toBe("disabled\n");
  expect((await two.try("systemctl start session-mesh")).code).not.toBe(0);
  expect(await one.try("session-mesh status")).toEqual(outcome(0, /^1 node runs alone/));
  await two.run("session-mesh join < join-token");
  expect(await one.try("session-mesh status --wait 60")).toEqual(outcome(0, CONNECTED));
}
