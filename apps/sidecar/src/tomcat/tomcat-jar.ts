/** The verb `tomcat-jar`, which writes the jars of Tomcat's session manager to a directory. */
import { placeJars, TomcatJarError } from "@session-mesh/tomcat";
import { Command } from "commander";

/** The verb; `log` takes what went wrong, in lines for people. */
export function tomcatJarVerb(log: (line: string) => void): Command {
  return new Command("tomcat-jar")
    .description("writes the jars for Tomcat 9, 10.1 and 11 to a directory, such as Tomcat's lib")
    .argument("<directory>", "created if it does not exist")
    .option("--tomcat-lib <directory>", "compile them against the jars in this lib directory")
    .action((directory: string, { tomcatLib }: { tomcatLib?: string }) => {
      try {
        for (const file of placeJars(directory, tomcatLib)) process.stdout.write(`${file}\n`);
      } catch (error) {
        if (!(error instanceof TomcatJarError)) throw error;
        log(`session-mesh: ${error.message}`);
        process.exitCode = 1;
      }
    });
}
