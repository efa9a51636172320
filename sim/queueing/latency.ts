import { meanWaitMs, type Station, waitProbability } from '../twin/queueing.ts';

export interface Latency {
  readonly meanMs: number;
  readonly varianceMs2: number;
}

export const noLatency: Latency = { meanMs: 0, varianceMs2: 0 };

/**
 * Fits both moments with a constant, to which a share of the items adds an exponential time. That is exact for constant
 * times and for M/M/1.
 */
function fitMoments({ meanMs, varianceMs2 }: Latency) {
  const deviationMs = Math.sqrt(varianceMs2);
  if (deviationMs <= meanMs) return { fixedMs: meanMs - deviationMs, share: 1, scaleMs: Math.max(1e-9, deviationMs) };
  const share = 2 / (1 + varianceMs2 / meanMs ** 2);
  return { fixedMs: 0, share, scaleMs: meanMs / share };
}

/** The share of items that exceed a timeout, and the mean time that a client with this timeout spends. */
export function withinTimeout(latency: Latency, timeoutMs: number): { lateRatio: number; meanMs: number } {
  const { fixedMs, share, scaleMs } = fitMoments(latency);
  if (timeoutMs <= fixedMs) return { lateRatio: 1, meanMs: timeoutMs };
  const lateRatio = share * Math.exp((fixedMs - timeoutMs) / scaleMs);
  return { lateRatio, meanMs: fixedMs + (share - lateRatio) * scaleMs };
}

export function latencyQuantileMs(latency: Latency, quantile: number): number {
  const { fixedMs, share, scaleMs } = fitMoments(latency);
  return fixedMs + scaleMs * Math.max(0, Math.log(share / (1 - quantile)));
}

/** Above this, a steady state takes too long to build up, and the simulated backlog takes over. */
const steadyUtilizationMax = 0.98;

/** The wait for a server in steady state: Erlang C, with the Allen-Cunneen correction for the service times. */
export function steadyWait(offered: Station, serviceCv: number): { meanMs: number; waitsRatio: number } {
  const capacity = offered.servers / offered.serviceMs;
  const station = { ...offered, arrivalsPerMs: Math.min(offered.arrivalsPerMs, steadyUtilizationMax * capacity) };
  return { meanMs: (meanWaitMs(station) * (1 + serviceCv ** 2)) / 2, waitsRatio: waitProbability(station) };
}

/** The share of arrivals that find all servers and all of `room` taken (M/M/c/K), below capacity. */
export function overflowRatio(utilization: number, waitsRatio: number, room: number): number {
  const busy = Math.min(steadyUtilizationMax, utilization);
  const beyond = waitsRatio * busy ** room;
  return ((1 - busy) * beyond) / (1 - busy * beyond);
}

/** Averages a rate over about five ticks, since the formulas need the mean and not one tick's chance. */
export const smoothRate = (recent: number, rate: number): number => recent + (rate - recent) / 5;
