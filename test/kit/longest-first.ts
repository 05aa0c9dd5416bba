/** Starts the longest files first, so that no worker is left with one of them at the end. */
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** In a fresh clone, Vitest takes a file's size for its duration. */
const LONG_NAMES =
  "canaries|apps|swarm|situations|deploy-systemd|site-life(-chores)?|debian|portable|tomcat\\d+";
const LONG = new RegExp(`/(${LONG_NAMES})(\\.\\w+)?\\.test\\.ts$`);

/** These take long too. They alternate with other files, so that few of their JVMs run at once. */
const JAVA = ["/test/systems/tomcat/", "/test/systems/spring-boot/"];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const all = await super.sort(files);
    const long = all.filter(({ moduleId }) => LONG.test(moduleId));
    const rest = all.filter((file) => !long.includes(file));
    const java = JAVA.flatMap((folder) => rest.filter(({ moduleId }) => moduleId.includes(folder)));
    const others = rest.filter((file) => !java.includes(file));
    const mixed = java.flatMap((file) => [file, ...others.splice(0, 2)]);
    return [...long, ...mixed, ...others];
  }
}
