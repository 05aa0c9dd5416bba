/** The paths by which the daemon recognizes a machine that was set up as a service. */

export const KEY_FOLDER = "/etc/session-mesh";
export const STATE_FOLDER = "/var/lib/session-mesh";
export const TOKEN_FILE: string = `${KEY_FOLDER}/join-token`;
