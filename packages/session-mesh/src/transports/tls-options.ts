/** TLS options for incoming and outgoing connections. Frames are still encrypted inside TLS. */
import type { Server } from "node:http";
import {
  type ConnectionOptions,
  createSecureContext,
  type SecureContextOptions,
  type TlsOptions,
} from "node:tls";

/**
 * TLS options for the mesh port, as in `tls.createServer`. `key` and `cert` are required. With `ca`
 * and `requestCert: true`, only nodes with a certificate of that authority can connect.
 */
export type ListenTls = SecureContextOptions &
  Pick<TlsOptions, "requestCert" | "rejectUnauthorized" | "SNICallback">;

/**
 * TLS options for dialling other nodes, as in `tls.connect`. Set `ca` for your own authority, `key`
 * and `cert` if the other node asks for a certificate, and `servername` if all certificates have
 * one name and nodes are dialled by address.
 */
export type DialTls = SecureContextOptions &
  Pick<ConnectionOptions, "servername" | "rejectUnauthorized">;

const LISTEN_ONLY = ["requestCert", "SNICallback"];

/** Whether this server of the app speaks TLS. */
export function isTlsServer(server: Server): boolean {
  return "setSecureContext" in server;
}

/** Returns the problem with `listen.tls`, or undefined if it is valid. */
export function listenTlsProblem(value: unknown): string | undefined {
  const problem = contextProblem(value);
  if (problem !== undefined) return problem;
  const { key, cert, pfx, SNICallback, ca, requestCert } = value as ListenTls;
  const isIdentity = (key && cert) || pfx || SNICallback;
  if (!isIdentity) return "needs `key` and `cert`, the contents of PEM files";
  if (requestCert === true && !ca) {
    return "needs `ca` for `requestCert`: the authority that signs the certificates of nodes";
  }
  return undefined;
}

/** Returns the problem with `tls`, or undefined if it is valid. */
export function dialTlsProblem(value: unknown): string | undefined {
  const problem = contextProblem(value);
  if (problem !== undefined) return problem;
  const misplaced = Object.keys(value as object).find((name) => LISTEN_ONLY.includes(name));
  return misplaced === undefined
    ? undefined
    : `cannot have \`${misplaced}\`; set it in \`listen.tls\``;
}

/** The default for outgoing connections: the certificate and authority of `listen.tls`. */
export function dialTlsFrom(tls: ListenTls | undefined): DialTls | undefined {
  if (!tls) return undefined;
  const { requestCert: _request, SNICallback: _choose, rejectUnauthorized: _lax, ...context } = tls;
  return context;
}

function contextProblem(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return "must be an object, as { key, cert, ca }";
  const remedy = "set the contents of PEM files, not their paths";
  const { ca } = value as SecureContextOptions;
  // A path would be taken for an empty list, and no certificate trusted.
  const isPem =
    ca === undefined || [ca].flat().every((each) => String(each).includes("-----BEGIN"));
  if (!isPem) return `cannot be used (no certificate in \`ca\`); ${remedy}`;
  try {
    createSecureContext(value as SecureContextOptions);
    return undefined;
  } catch (error) {
    return `cannot be used (${(error as Error).message}); ${remedy}`;
  }
}
