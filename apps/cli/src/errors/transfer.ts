/** The errors of `import` and `export`. */
export const TRANSFER_ERRORS = {
  SM_TRANSFER_ADDRESS: {
    problem:
      "The address is not HOST:PORT, a URL without password and database, or a socket's path.",
    remedy: "All databases are copied; give the password with `--password-file` or REDISCLI_AUTH.",
  },
  SM_TRANSFER_PASSWORD_FILE: {
    problem: "Cannot read the password file ({reason}).",
    remedy: "Check its path and its mode.",
  },
  SM_TRANSFER_NO_SIDECAR: {
    problem: "No sidecar answers at {place}.",
    remedy: "Name its configuration with `--config`, or its address with `--sidecar`.",
  },
  SM_TRANSFER_NOT_EMPTY: {
    problem: "{place} already holds {count} keys, so nothing was copied.",
    remedy: "Empty it, or pass `--force` to replace the keys of the same name.",
  },
  SM_TRANSFER_FAILED: {
    problem: "The copy failed ({reason}).",
    remedy: "Check the address and the password, and run it again with `--force`.",
  },
} as const;
