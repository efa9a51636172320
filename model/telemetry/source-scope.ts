/** Configured limits on what one source may report. Anything beyond them is counted and dropped. */
export interface SourceScope {
  /** Entities as `kind/id`, with `*` for any text; null for all. */
  readonly entities: readonly string[] | null;
  /** Names of metrics, with `*` for any text; null for all. */
  readonly metrics: readonly string[] | null;
  /** Maximum number of series; null for no limit other than the store's capacity. */
  readonly seriesMax: number | null;
  /** Maximum bytes accepted per minute; null for no limit other than processing time. */
  readonly bytesPerMinuteMax: number | null;
  /** How far the source's clock may be ahead of the agent's, in ms; null means one minute. */
  readonly aheadMsMax: number | null;
}
