/** The verbs that set a machine up: `init`, `join`, `confirm`, `refill`, `tomcat`, `grant` and `apache`. */
import { Argument, Command, InvalidArgumentError } from "commander";
import { errorMessage, withoutUnit } from "session-mesh/internal";
import { printApache } from "../tomcat/apache.js";
import { confirm } from "../machine/confirm.js";
import { grant } from "../tomcat/grant.js";
import { init, join } from "../machine/machine.js";
import { refill } from "../machine/refill.js";
import { checkVerb } from "../tomcat/release/check.js";
import { deployVerb } from "../tomcat/release/deploy.js";
import { setupError } from "../host/setup-error.js";
import { installTomcat, uninstallTomcat } from "../tomcat/install/install.js";

const WAIT_SECONDS_MAX = 3_600;

export function setupVerbs(): Command[] {
  const initVerb = machineVerb("init")
    .description("sets up the first machine of a cluster: keys, configuration and service")
    .option("--from-token", "rebuilds a lost cluster, with the keys of the token on standard input")
    .action(init);
  const joinVerb = machineVerb("join")
    .description("sets up a further machine, with the token of `init` on standard input")
    .option("--wait <seconds>", "how long to wait for the cluster to answer", parseSeconds, 10)
    // The parser's own complaint would repeat a token that was passed by mistake.
    .allowExcessArguments()
    .allowUnknownOption()
    .action((flags, { args }: Command) => {
      if (args.length > 0) throw setupError("SM_SETUP_TOKEN_ARGUMENT", {});
      return join(flags);
    });
  const install = tomcatVerb("install")
    .description("keeps the sessions of all applications of a Tomcat in the sidecar")
    .option(
      "--user <name>",
      "the user that Tomcat runs as; default: the owner of its work directory",
    )
    .action(installTomcat);
  const uninstall = tomcatVerb("uninstall").description("undoes `install`").action(uninstallTomcat);
  const tomcat = new Command("tomcat")
    .description("connects a Tomcat to the sidecar, and checks and deploys releases")
    .exitOverride()
    .addCommand(install)
    .addCommand(uninstall);
  for (const verb of releaseVerbs()) tomcat.addCommand(verb);
  const grantVerb = new Command("grant")
    .description("gives the user of a Spring Boot application the sidecar's password and the key")
    .exitOverride()
    .argument("<user>", "the user that the application runs as")
    .action(grant);
  const confirmVerb = new Command("confirm")
    .description("says whether this machine has moved, or is a copy that must stay apart")
    .exitOverride()
    .addArgument(
      new Argument("<what>", "moved: dial the remembered members again; copy: never").choices([
        "moved",
        "copy",
      ]),
    )
    .option("-c, --config <file>", "the sidecar's configuration, if it is not that of `init`")
    .action(confirm);
  return [initVerb, joinVerb, confirmVerb, refillVerb(), tomcat, grantVerb, apacheVerb()];
}

const collect = (value: string, earlier: string[] = []): string[] => [...earlier, value];

function apacheVerb(): Command {
  return new Command("apache")
    .description("prints Apache's configuration for the Tomcats of this cluster")
    .exitOverride()
    .argument("[tomcats...]", "HOST or HOST:PORT of each Tomcat; default: this cluster's machines")
    .option("--port <port>", "Tomcat's HTTP port", "8080")
    .option("--app <path>", "an application that a ready Tomcat must serve; repeatable", collect)
    .option("--balancer <network>", "a public address that may claim https; repeatable", collect)
    .option("--notice <seconds>", "how long a stop waits for the load balancer", parseSeconds, 7)
    .option("--no-sticky", "spread each user's requests over all Tomcats")
    .action(printApache);
}

function refillVerb(): Command {
  return new Command("refill")
    .description("sets a damaged storage aside, and fetches the sessions from the other machines")
    .exitOverride()
    .option("-c, --config <file>", "the sidecar's configuration, if it is not that of `init`")
    .option("--alone", "even if no other machine answers; the sidecar then starts empty")
    .action(refill);
}

function releaseVerbs(): Command[] {
  const check = releaseVerb("check")
    .description("says which live sessions a release could not read")
    .option("--json", "print the result as JSON")
    .action(checkVerb);
  const deploy = releaseVerb("deploy")
    .description("checks a release and deploys it on this machine, or leaves the old one")
    .option("--restart", "stop Tomcat to replace the WAR")
    .option("--path <path>", "a page that must answer with a status below 400")
    .option("--wait <seconds>", "how long the release may take to serve", parseSeconds, 120)
    .option("--force", "even if users would lose data, or the release cannot be checked")
    .option("--no-rollback", "leave a release in place that does not serve")
    .action(deployVerb);
  return [check, deploy];
}

function releaseVerb(name: string): Command {
  return new Command(name)
    .exitOverride()
    .argument("<war>", "the release")
    .option("--app <path>", "the application, as /PATH or HOST/PATH; default: by the WAR's name")
    .option("--tomcat <dir>", "Tomcat's directory (CATALINA_BASE); default: the only Tomcat found")
    .option("--all", "try all sessions instead of a sample")
    .option("--timeout <seconds>", "the check's time for each 1,000 sessions", parseSeconds, 60)
    .option("--memory <megabytes>", "the check's heap", parseMegabytes, 512);
}

function parseMegabytes(text: string): number {
  if (/^[1-9]\d+$/.test(text)) return Number(text);
  throw new InvalidArgumentError(errorMessage("SM_RELEASE_MEMORY", {}));
}

function machineVerb(name: string): Command {
  return new Command(name)
    .exitOverride()
    .option("--address <ip>", "the address at which the other machines reach this one")
    .option("--port <port>", "the port for the other machines (default: 7946)", parsePort)
    .option("--redis-port <port>", "the port for the app server (default: 6379)", parsePort)
    .option("--admin-port <port>", "the port for probes and metrics (default: 9464)", parsePort)
    .option("--no-start", "only write the files");
}

function tomcatVerb(name: string): Command {
  return new Command(name)
    .exitOverride()
    .argument("[dir]", "Tomcat's directory (CATALINA_BASE); default: the only Tomcat found")
    .option("--restart", "if Tomcat runs: stop it, make the changes, and start it");
}

/** The service cannot open the ports below 1024. */
function parsePort(text: string): number {
  const port = Number(text);
  if (Number.isInteger(port) && port >= 1_024 && port <= 65_535) return port;
  throw new InvalidArgumentError(errorMessage("SM_SETUP_PORT_NUMBER", {}));
}

function parseSeconds(text: string): number {
  const seconds = /[a-z]/i.test(text) ? Number(withoutUnit("waitMs", text)) / 1_000 : Number(text);
  if (seconds > 0 && seconds <= WAIT_SECONDS_MAX) return seconds;
  throw new InvalidArgumentError(errorMessage("SM_CLI_WAIT", { limit: WAIT_SECONDS_MAX }));
}
