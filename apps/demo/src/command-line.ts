/** What the command lines of both demos share. */

/** The options of the load and of the output. */
export interface LoadOptions {
  readonly users: number;
  /** The minimum duration of the traffic. It goes on until the storyline ends. */
  readonly seconds: number;
  /** The file for the JSON report. */
  readonly reportFile: string | undefined;
  /** Print plain lines, without the live table. */
  readonly isHeadless: boolean;
}

/** The flags of {@link LoadOptions}, for `parseArgs`. */
export const LOAD_FLAGS = {
  users: { type: "string", default: "12" },
  seconds: { type: "string", default: "30" },
  report: { type: "string" },
  headless: { type: "boolean" },
  help: { type: "boolean", short: "h" },
} as const;

const SECONDS_MAX = 86_400;

export function loadOptionsOf(
  values: { users: string; seconds: string; report?: string; headless?: boolean },
  usersMax: number,
): LoadOptions {
  return {
    users: wholeNumber("users", values.users, { min: 1, max: usersMax }),
    seconds: wholeNumber("seconds", values.seconds, { min: 1, max: SECONDS_MAX }),
    reportFile: values.report,
    isHeadless: values.headless === true || !process.stdout.isTTY,
  };
}

/** Prints the usage if `read` returns nothing. If it throws, this exits 2 with its message. */
export function fromCommandLine<Options>(
  read: () => Options | undefined,
  usage: string,
): Options | undefined {
  try {
    const options = read();
    if (!options) process.stdout.write(usage);
    return options;
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${usage}`);
    process.exit(2);
  }
}

/** Reads a whole number from `min` to `max`; throws with the option's name. */
export function wholeNumber(
  name: string,
  text: string,
  { min, max }: { min: number; max: number },
): number {
  const value = Number(text);
  if (text.trim() !== "" && Number.isInteger(value) && value >= min && value <= max) return value;
  throw new Error(`--${name} must be a whole number from ${min} to ${max}, not ${text}`);
}
