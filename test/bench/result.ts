/** One figure beside its peer's, measured in the same run. */
export interface Result {
  readonly name: string;
  readonly unit: string;
  readonly ours: number;
  /** Null where there is nobody to compare with: then the target is a figure of its own. */
  readonly peer: number | null;
  readonly peerName: string;
  /** Ours over the peer's, or over the limit where there is no peer. */
  readonly ratio: number;
  /** What the ratio should reach: `>=` for rates, `<=` for times and sizes. */
  readonly target: string;
  readonly met: boolean;
  /** Processor time of one operation in all processes that take part, in microseconds. */
  readonly cpuMicros?: { readonly ours: number; readonly peer: number };
}

interface Measured {
  readonly name: string;
  readonly unit: string;
  readonly ours: number;
  readonly peer: { readonly name: string; readonly value: number };
}

/** A rate: more is better. */
export function atLeast(ratioMin: number, measured: Measured): Result {
  const ratio = measured.ours / measured.peer.value;
  return result(measured, ratio, `>= ${ratioMin}x`, ratio >= ratioMin);
}

/** A time or a size against a limit: less is better. */
export function atMost(measured: Measured): Result {
  const ratio = measured.ours / measured.peer.value;
  return result(measured, ratio, `<= ${measured.peer.value} ${measured.unit}`, ratio <= 1);
}

/** One run under load. */
export interface Load {
  /** Operations a second. */
  readonly rate: number;
  /** Processor time of one operation in all processes that take part. */
  readonly cpuMicros: number;
}

/** Compares the median rates of two sides, with their processor times. */
export function compareLoads(
  name: string,
  loads: { readonly ours: readonly Load[]; readonly peer: readonly Load[] },
  { peerName, target }: { readonly peerName: string; readonly target?: number | undefined },
): Result {
  const [ours, peer] = [medianLoad(loads.ours), medianLoad(loads.peer)];
  const rates = { name, unit: "/s", ours: ours.rate, peer: { name: peerName, value: peer.rate } };
  const compared = target === undefined ? informative(rates) : atLeast(target, rates);
  return { ...compared, cpuMicros: { ours: ours.cpuMicros, peer: peer.cpuMicros } };
}

/** The median of each figure. */
export function medianLoad(loads: readonly Load[]): Load {
  return {
    rate: median(loads.map(({ rate }) => rate)),
    cpuMicros: median(loads.map(({ cpuMicros }) => cpuMicros)),
  };
}

/** A cost as a multiple of another: less is better. */
export function atMostTimes(ratioMax: number, measured: Measured): Result {
  const ratio = measured.ours / measured.peer.value;
  return result(measured, ratio, `<= ${ratioMax}x`, ratio <= ratioMax);
}

/** A figure that explains another one, and has no target of its own. */
export function informative(measured: Measured): Result {
  return result(measured, measured.ours / measured.peer.value, "none", true);
}

function result(
  { name, unit, ours, peer }: Measured,
  ratio: number,
  target: string,
  met: boolean,
): Result {
  return { name, unit, ours, peer: peer.value, peerName: peer.name, ratio, target, met };
}

/** The value that half of `values` are below. */
export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** The value that the share `q` of `values` is below. */
export function quantile(values: readonly number[], q: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * q))] ?? Number.NaN;
}

/** A table for people. */
export function printResults(results: readonly Result[]): void {
  console.table(
    results.map(({ name, unit, ours, peer, peerName, ratio, target, met, cpuMicros }) => ({
      name,
      ours: round(ours),
      peer: peer === null ? "" : round(peer),
      unit,
      peerName,
      ratio: Number.isFinite(ratio) ? `${round(ratio)}x` : "",
      target,
      met,
      "processor µs": cpuMicros ? `${round(cpuMicros.ours)} / ${round(cpuMicros.peer)}` : "",
    })),
  );
}

function round(value: number): number {
  const digits = value >= 100 ? 0 : value >= 1 ? 2 : 4;
  return Number(value.toFixed(digits));
}
