/** The errors of building and placing the jars. */
import { messageOf, type MessageValues } from "@session-mesh/core";

export const JAR_ERRORS = {
  SM_JAR_DIRECTORY: {
    problem: "Cannot create {directory} ({reason}).",
    remedy: "Name a directory that this user can write to.",
  },
  SM_JAR_NO_TOMCAT: {
    problem: "There are no jars of Tomcat to compile against.",
    remedy: "Pass its lib directory with `--tomcat-lib`, or install Debian's libtomcat10-java.",
  },
  SM_JAR_DOWNLOAD: {
    problem: "Cannot download {url} ({reason}).",
    remedy: "Fetch it in another way, and save it as {file}.",
  },
  SM_JAR_NO_JDK: {
    problem: "Cannot run {program}.",
    remedy: "Install JDK 11 or later (Debian: default-jdk-headless).",
  },
  SM_JAR_COMPILE: {
    problem: "{program} failed with the output below.",
    remedy: "Use JDK 11 or later, and the jars of Tomcat 9, 10.1 or 11.",
  },
} as const;

export function jarMessage<Id extends keyof typeof JAR_ERRORS>(
  id: Id,
  values: MessageValues<(typeof JAR_ERRORS)[Id]>,
): string {
  return messageOf(id, JAR_ERRORS[id], values);
}
