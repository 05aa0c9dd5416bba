/** The errors of `session-mesh verify`. */
export const VERIFY_ERRORS = {
  SM_CLI_VERIFY_URL: {
    problem: "`verify` needs the URL of one page.",
    remedy: "Begin it with http:// or https://, and put `--` before your command.",
  },
  SM_CLI_VERIFY_TEXT: {
    problem: "`--expect` is missing or empty.",
    remedy: "Pass a text of the page, which with `--cookie-file` must show the login.",
  },
  SM_CLI_VERIFY_COOKIES: {
    problem: "Cannot use the cookie file: {reason}.",
    remedy: "Name a file with a line such as `JSESSIONID=1A2B`, or one that `curl -c` wrote.",
  },
} as const;
