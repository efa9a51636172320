/** What the judge remembers between its readings. */
export interface AttemptWatch {
  /** Since when the plan's own conditions have held, and since when health has been good as well. */
  readonly heldSinceMs: number | null;
  readonly goodSinceMs: number | null;
  /** The last reading in which a condition did not hold, or replicas were unready. */
  readonly unsteadyAtMs: number | null;
  /** The last reading in which an instance that the plan started was unready. Work counts from then. */
  readonly startingAtMs: number | null;
  readonly harmedSinceMs: number | null;
  readonly hasHeld: boolean;
  readonly hasRecovered: boolean;
  readonly wasInPlace: boolean;
  /** The restart count of each started instance that was ready at the last reading. */
  readonly restarts: ReadonlyMap<string, number>;
}

export const unwatched: AttemptWatch = {
  heldSinceMs: null,
  goodSinceMs: null,
  unsteadyAtMs: null,
  startingAtMs: null,
  harmedSinceMs: null,
  hasHeld: false,
  hasRecovered: false,
  wasInPlace: false,
  restarts: new Map(),
};
