import type { Statement } from '../statement.ts';
import type { FailingRoute } from './route.ts';

export const sliSources = ['slo', 'metric', 'access-log', 'probe'] as const;
/** No collector reports the last two. The agent derives them from the rates of an engine or a profile, and from a log line. */
export type SliSource = (typeof sliSources)[number] | 'rate' | 'log';
export type SliState = 'good' | 'bad' | 'unknown';

/** What a source says of the measure that it counts. */
export interface WorkMeasure {
  /** Unique within its workload, and stable across restarts. */
  readonly name: string;
  readonly source: SliSource;
  readonly unit: 'requests' | 'jobs' | 'probes';
  /** Its good counts confirm no repair, because it cannot show a failure or cannot tell health checks from work. */
  readonly cannotConfirm?: true;
  /** It counts the runs of an accepted command. That is only sent from its workload, and measures the whole application. */
  readonly isCommand?: true;
  /** The drafted profile without which it would not be counted this way. */
  readonly draft?: string;
  /** What looks wrong in the owner's definition of it. The API serves it as text. */
  readonly warning?: Statement | string;
}

/** A count of one workload's good and bad work. It needs no objective. */
export interface Sli extends WorkMeasure {
  readonly id: string;
  readonly application: string;
  readonly workloadId: string;
  /** Counts from pushed telemetry, and from log text that the owner has not listed as trusted, are weak evidence. */
  readonly isTrusted: boolean;
  /** It counts only this route. Such an SLI exists from the time that the route fails until shortly after its recovery. */
  readonly route?: FailingRoute;
}

/** What the agent's core must know of the configuration's `slis`. A workload may have any of its names. */
export interface SliSettings {
  readonly disabled: readonly { readonly workload: string; readonly name: string }[];
  readonly probed: readonly { readonly workload: string; readonly path: string; readonly everyMs: number }[];
  readonly trustedLogs?: readonly TrustedLogSli[] | undefined;
}

/** An SLI from log text that the owner trusts. */
export interface TrustedLogSli {
  readonly workload: string;
  readonly name: string;
  /** The words of the line that the workload logs for each finished job; null for its access log. */
  readonly words: string | null;
}

/** The name of every access log's SLI, and the default name of a log line's. */
export const accessLogName = 'access-log';
export const logLineName = 'log-line';

/** The SLI of a command probe has this prefix, because an HTTP probe of the same workload may have the same name. */
export const probeSliPrefix = 'command-';
export const sliNameOfProbe = (name: string): string => `${probeSliPrefix}${name}`;
export const probeNameOf = ({ name }: WorkMeasure): string => name.slice(probeSliPrefix.length);

export const isLogSli = ({ source }: WorkMeasure): boolean => source === 'access-log' || source === 'log';

export interface WorkCounts {
  readonly good: number;
  readonly bad: number;
}

/** The work of one period: good, failed (`bad`) or waiting. */
export interface PeriodWork extends WorkCounts {
  /** An estimate of the jobs that were due and did not end. Requests do not wait: one without an answer has failed. */
  readonly waiting?: number;
  /** The counts are too coarse to leave out the good work from before the fault. */
  readonly includesEarlierWork?: true;
}

/** The work that ended, well or not. */
export const totalWork = ({ good, bad }: WorkCounts): number => good + bad;

export function sumWork(parts: readonly WorkCounts[]): WorkCounts {
  let [good, bad] = [0, 0];
  for (const part of parts) {
    good += part.good;
    bad += part.bad;
  }
  return { good, bad };
}

/** NaN without work. */
export const badRatioOf = (counts: WorkCounts): number => counts.bad / totalWork(counts);

/** One SLI before and after a change. */
export interface WorkComparison extends Pick<Sli, 'id' | 'unit' | 'isTrusted'> {
  readonly before: WorkCounts;
  readonly after: WorkCounts;
}

/** Whether an SLI is trusted to count its own workload's work. A command probe measures the whole application. */
export const countsOwnWork = ({ isTrusted, isCommand }: Sli): boolean => isTrusted && !isCommand;
