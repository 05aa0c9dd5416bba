/** Tests start, wait, connect and keep cookies with test/kit, and not with copies of their own. */
import type { Findings } from "./rules.js";
import { isTest, type Source, withoutComments } from "../../../kit/sources.js";

interface Copy {
  readonly pattern: RegExp;
  /** What the kit has for it. */
  readonly use: string;
  readonly except?: RegExp;
}

const COPIES: readonly Copy[] = [
  {
    pattern: /\b(function (until|eventually)\b|const (until|eventually) = (async )?\()/,
    use: "until",
  },
  { pattern: /\bwhile \(.*\)\s+await (sleep|pause|delay|new Promise.*setTimeout)\(/, use: "until" },
  { pattern: /\b(function|const) (until|all|are)Linked\b/, use: "untilLinked" },
  { pattern: /\b(function|const) whenOver\b/, use: "whenOver" },
  { pattern: /\bclass Gate\b/, use: "Gate" },
  { pattern: /\.listen\(0, "127\.0\.0\.1"/, use: "listenOnLoopback or freePort" },
  {
    pattern: /(?<![.#])\b(fork|spawn)\([^)]/,
    use: "startChild, runNode or Program",
    except: /^test\/\w+\/(repo\/package|site|compat\/versions)\//,
  },
  {
    pattern: /(= await|return) createMesh\(/,
    use: "startCluster or startNode",
    // These nodes outlive a test, or the test makes their start and their end fail.
    except:
      /\/session-mesh\/(failures\/|storage\/cut-file)|\/required\.test\.ts$|(?<!\.test|\.suite)\.ts$/,
  },
  {
    pattern: /\(\[\^=\]\+\)=\(\[\^;\]\*\)|\bcookies = new Map(<.*>)?\(\)/,
    use: "Browser",
    // It records the raw headers, and replays earlier cookies.
    except: /^test\/\w+\/session-mesh\/express\/dialogues/,
  },
  {
    pattern: /\bcreate\w*Server\([^;]*=> \{\s+const \w+ = connect\(/,
    use: "TcpLink",
  },
];

/** Finds the usual forms of such copies. In benchmarks, the way of waiting is part of the measurement. */
export function kitCopies(files: readonly Source[]): Findings {
  return files
    .filter(({ path }) => isTest(path) && !/^test\/(kit\/|bench\/|quick\/repo\/tidy)/.test(path))
    .flatMap(({ path, text }) => {
      const code = withoutComments(text);
      return COPIES.flatMap(({ pattern, use, except }) => {
        const at = except?.test(path) ? -1 : code.search(pattern);
        if (at < 0) return [];
        return [`${path}:${code.slice(0, at).split("\n").length}: use ${use} from test/kit`];
      });
    });
}
