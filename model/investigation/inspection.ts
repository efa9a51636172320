/** What an integration has read on request, and what it could not read. */
export interface Inspection<Item = string> {
  readonly found: readonly Item[];
  readonly gaps: readonly string[];
}

/** The log of one run of a container, unredacted. Each line begins with its time and a space. */
export interface ContainerLog {
  readonly container: string;
  readonly lines: readonly string[];
}

/** How many of a period's newest lines are read from one container. */
export const searchedLinesMax = 20_000;

export interface MetricRequest {
  /** PromQL, or null to list the names of metrics. */
  readonly query: string | null;
  /** The only namespaces whose series may be read; null for all series. */
  readonly namespaces: readonly string[] | null;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface SeriesSearchRequest {
  /** The integration's own id. */
  readonly instanceId: string;
  /** The integration's own id of its workload. If set, all replicas are added up, also those that have been replaced. */
  readonly workloadId?: string | undefined;
  /** The period before the fault, which is the baseline. */
  readonly before: { readonly fromMs: number; readonly toMs: number };
  readonly toMs: number;
}

/** A series that left its baseline. A counter's values are rates per second. */
export interface SeriesDeviation {
  /** Its name and labels, unredacted. */
  readonly series: string;
  readonly isRate: boolean;
  readonly baseline: number;
  readonly value: number;
  /** The distance from the baseline, in units of the baseline's spread. */
  readonly score: number;
  /** The replicas with the lowest and the highest value now, if they are far apart. */
  readonly extremes?: readonly { readonly instanceId: string; readonly value: number }[];
}
