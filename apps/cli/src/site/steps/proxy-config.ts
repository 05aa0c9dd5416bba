/** Reads from a proxy's configuration which servers it passes requests to. No I/O. */

/** `balances`: it knows other machines' servers too, so its stop would take those out as well. */
export type Leads = "here" | "balances" | "unknown";

const AJP_PORT = 8_009;

/** A line of a balancer's list, in Apache, nginx and HAProxy. */
const MEMBER = /^\s*(BalancerMember|server)\s/i;
const PASSING =
  /^\s*(ProxyPass(Match)?|RewriteRule|BalancerMember|proxy_pass|server|reverse_proxy)\s/i;
const PLACE = /(?:\b(\w+):\/\/)?(\[[\da-f:]+\]|[\w.-]+)(?::(\d+))?/gi;

interface Target {
  readonly host: string;
  readonly port: number;
  readonly isMember: boolean;
}

/** `ports` are those of this machine's Tomcat. */
export async function leadsOf(
  text: string,
  ports: readonly number[],
  isOwn: (host: string) => Promise<boolean>,
): Promise<Leads> {
  const statements = text.replace(/(^|\s)#.*/g, "").split(/[\n;]|(?<!\$|%)\{/);
  let leads: Leads = "unknown";
  for (const { host, port, isMember } of [
    ...statements.flatMap(targetsIn),
    ...workersIn(statements),
  ]) {
    const isTomcats = ports.includes(port);
    if (!isTomcats && !isMember) continue;
    if (!(await isOwn(host))) return "balances";
    if (isTomcats) leads = "here";
  }
  return leads;
}

function targetsIn(statement: string): Target[] {
  if (!PASSING.test(statement)) return [];
  const isMember = MEMBER.test(statement);
  return [...statement.matchAll(PLACE)].flatMap(([, scheme, host = "", digits]) => {
    const port = Number(digits) || { ajp: AJP_PORT, http: 80, https: 443 }[scheme ?? ""];
    return port ? { host: host.replace(/^\[|\]$/g, ""), port, isMember } : [];
  });
}

/** mod_jk's workers, which count only if a path is mounted, beside its own two status pages. */
function workersIn(statements: readonly string[]): Target[] {
  if (!statements.some((each) => /^\s*JkMount(?!.*\bjk-(status|manager)\b)/i.test(each))) return [];
  const text = statements.join("\n");
  const values = new Map(
    [...text.matchAll(/\bworker\.([\w-]+\.(?:host|port))\s*=\s*(\S+)/g)].map(([, key, value]) => [
      key,
      value,
    ]),
  );
  const names = new Set([...values.keys()].map((key) => key!.split(".")[0]));
  return [...names].map((name) => ({
    host: values.get(`${name}.host`) ?? "localhost",
    port: Number(values.get(`${name}.port`) ?? AJP_PORT),
    isMember: true,
  }));
}
