/** The paths on a machine that was set up by `init` or `join`. */
import { KEY_FOLDER } from "@session-mesh/sidecar";

export { KEY_FOLDER, STATE_FOLDER, TOKEN_FILE } from "@session-mesh/sidecar";

/** The user and the group of the service, and the name of its unit. */
export const SERVICE = "session-mesh";

export const CONFIG_FILE = "/etc/session-mesh.json";
/** The starter for Spring Boot looks here, in the folder of its user. */
export const USERS_FOLDER = "/etc/session-mesh-users";

export const SECRET_FILE: string = `${KEY_FOLDER}/secret`;
export const ID_KEY_FILE: string = `${KEY_FOLDER}/id-key`;
export const PASSWORD_FILE: string = `${KEY_FOLDER}/redis-password`;
/** Signs the values in Tomcat's sessions. The sidecar cannot read it, and so cannot forge them. */
export const TOMCAT_KEY_FILE: string = `${KEY_FOLDER}/tomcat-key`;
/** For each copy of that file, a digest of the keys that it was given. */
export const KEY_COPIES_FOLDER: string = `${KEY_FOLDER}/tomcat-key-digests`;
/** A file for each Tomcat that `tomcat install` has connected. */
export const INSTANCES_FOLDER: string = `${KEY_FOLDER}/tomcats`;
/** A file for each running Tomcat whose Manager is being changed. */
export const CHANGES_FOLDER: string = `${KEY_FOLDER}/changing-tomcats`;
/** Apart from CONFIG_FILE, in which older versions refuse keys that they do not know. */
export const SITE_FILE: string = `${KEY_FOLDER}/site.conf`;
