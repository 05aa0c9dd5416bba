/** Durations and sizes with units, such as `"30m"` and `"512MB"`. A setting's name gives its kind. */
import type { Millis } from "@session-mesh/core";

/** Milliseconds, or a text such as `"30m"` or `"1h 30m"`. */
export type Duration = Millis | string;

type Units = readonly (readonly [name: RegExp, factor: number])[];

const DURATION_UNITS: Units = [
  [/^(ms|msecs?|millis|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
];

/** Powers of 1024 in every spelling, as for the JVM, nginx and Docker. */
const SIZE_UNITS: Units = [
  [/^(b|bytes?)$/, 1],
  [/^ki?b?$/, 2 ** 10],
  [/^mi?b?$/, 2 ** 20],
  [/^gi?b?$/, 2 ** 30],
  [/^ti?b?$/, 2 ** 40],
];

const PART = /(\d+(?:\.\d+)?)\s*([a-z]+)\s*/gy;

/** Whether a setting is a duration or a size, judged by its name, such as `ackDeadlineMs`. */
export function quantityOf(name: string): "duration" | "size" | undefined {
  if (/Ms(?![a-z])/.test(name)) return "duration";
  return name.includes("Bytes") ? "size" : undefined;
}

/** The number that a text with units stands for. Any other value is returned as it is. */
export function withoutUnit(name: string, value: unknown): unknown {
  const quantity = quantityOf(name);
  if (typeof value !== "string" || quantity === undefined) return value;
  const units = quantity === "duration" ? DURATION_UNITS : SIZE_UNITS;
  const text = value.trim().toLowerCase();
  let sum = 0;
  let readLength = 0;
  for (const [part, amount, unit = ""] of text.matchAll(PART)) {
    const [, factor] = units.find(([pattern]) => pattern.test(unit)) ?? [];
    if (factor === undefined) return value;
    sum += Number(amount) * factor;
    readLength += part.length;
  }
  return readLength > 0 && readLength === text.length ? Math.round(sum) : value;
}

/** Settings whose durations and sizes are numbers. */
export type InNumbers<Settings> = {
  readonly [Name in keyof Settings]: Name extends `${string}${"Ms" | "Bytes"}${string}`
    ? Exclude<Settings[Name], string>
    : Name extends "limits" | "discovery"
      ? InNumbers<Settings[Name]>
      : Settings[Name];
};

/** Converts the options of `createMesh`. A text that has no valid unit is left for the checks. */
export function inNumbers<Settings extends object>(settings: Settings): InNumbers<Settings> {
  const read: Record<string, unknown> = Object.create(Object.getPrototypeOf(settings));
  for (const [name, value] of Object.entries(settings)) {
    const isGroup = (name === "limits" || name === "discovery") && typeof value === "object";
    read[name] = isGroup && value !== null ? inNumbers(value) : withoutUnit(name, value);
  }
  return read as InNumbers<Settings>;
}
