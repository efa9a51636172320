/** Steady-state formulas for a pool of servers with Poisson arrivals and exponential service times (M/M/c). */
export interface Station {
  readonly arrivalsPerMs: number;
  /** The mean time for which a task holds a server, computing or waiting. */
  readonly serviceMs: number;
  /** May be fractional, as when a replica is up for a part of a step. */
  readonly servers: number;
}

/** Erlang C: the probability that a task finds every server busy; 1 at or above capacity. */
export function waitProbability({ arrivalsPerMs, serviceMs, servers }: Station): number {
  const offered = arrivalsPerMs * serviceMs;
  if (offered >= servers) return 1;
  if (offered <= 0) return 0;
  if (servers <= 1) return offered / servers;
  // The inverse of Erlang B as a series, which needs about the square root of `servers` terms and no factorial.
  let [inverse, term] = [1, 1];
  for (let k = servers; k > 0 && term > 1e-9 * inverse && inverse < 1e12; k--) {
    term *= Math.max(1, k) / offered;
    inverse += term * Math.min(1, k);
  }
  return servers / (inverse * (servers - offered) + offered);
}

/** The mean wait of the tasks that have to wait, which is exponentially distributed. */
function delayedWaitMs({ arrivalsPerMs, serviceMs, servers }: Station): number {
  return serviceMs / Math.max(0, servers - arrivalsPerMs * serviceMs);
}

/** The mean wait for a server; infinite at or above capacity. */
export function meanWaitMs(station: Station): number {
  return waitProbability(station) * delayedWaitMs(station);
}

/** The share of tasks that wait longer than `limitMs` for a server. */
export function shareWaitingOver(station: Station, limitMs: number): number {
  return waitProbability(station) * Math.exp(-limitMs / delayedWaitMs(station));
}
