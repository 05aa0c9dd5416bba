/**
 * One small app, which is written once for each integration. A session has a user and a set of
 * marks, and each write adds a mark.
 */
import type { Millis } from "@session-mesh/core";
import type { AppRequest, AppResponse } from "@session-mesh/sim";
import type { WholeValues } from "../whole-values.js";

/** A request with what the browser sends. */
export interface SentRequest extends AppRequest {
  /** The value of the session cookie. */
  readonly cookie: string | undefined;
  readonly versionCookies: ReadonlyMap<string, string>;
  /** Chooses one of several ways to serve it, such as a framework or a command. */
  oneOf<T>(ways: readonly T[]): T;
  /** Lets the handler take its time after the read. Resolves with the true time. */
  think(durationMs?: Millis): Promise<Millis>;
}

export interface VersionCookie {
  readonly name: string;
  readonly value: string;
  readonly lifeMs: Millis;
}

/** A response with the cookies that it sets. */
export interface SentResponse extends AppResponse {
  readonly cookie?: string | undefined;
  readonly versionCookies?: readonly VersionCookie[];
  /**
   * What the request read of the values that writes assign, through an integration of the library.
   */
  readonly wholes?: WholeValues;
}

export interface AppOptions {
  readonly idleMs: Millis;
  readonly acks: number | "all";
  /** The same for Redis and memcached. */
  readonly keyAcks: number | "all";
}

export type App = (request: SentRequest) => Promise<SentResponse>;

export const NO_SESSION: SentResponse = { id: undefined, marks: [], isStale: false };

/** For a write of which the app does not learn how many nodes confirmed it. */
export const UNCOUNTED: AppResponse["confirmed"] = { acks: 0, degraded: true };

export const marksOf = (names: Iterable<string>): string[] =>
  [...names].filter((name) => /^m\d/.test(name));

export const isWrite = ({ action }: AppRequest): boolean =>
  action === "login" || action === "write";
