import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Job } from '../../model/cluster/job.ts';
import type { ObjectRef } from '../../model/conditions/condition.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { RestClient } from '../../net/rest-client.ts';

/** The web UI of a driver, or the History Server. */
export type SparkUi = Pick<RestClient, 'get' | 'text'>;

export type SparkConf = Readonly<Record<string, string>>;

export interface ExecutorExit {
  readonly id: string;
  readonly atMs: number;
  readonly reason: string;
}

/** The latest run of one application, as its cluster manager reports it. */
export interface SparkRun {
  readonly job: Job;
  /** Spark's application id; empty until one is assigned. */
  readonly appId: string;
  readonly object: ObjectRef;
  readonly endedAtMs: number | null;
  /** When its event log was last written, if nothing else tells whether its driver lives. */
  readonly writtenAtMs?: number | undefined;
  readonly ui: SparkUi | null;
  /** The entities under which other integrations report the application and its pods. */
  readonly aliases?: readonly EntityRef[];
  /** Why the driver ended. */
  readonly diagnostics?: string;
  /** The driver's container exceeded its memory limit. */
  readonly isDriverOomKilled?: boolean;
  readonly readDriverLog?: (signal: AbortSignal) => Promise<string>;
  readonly exits?: readonly ExecutorExit[];
  readonly conf?: SparkConf;
  /**
   * True if the application runs under a standalone Spark master. A failure without a known cause is then left to other
   * rules, such as the one for a lost worker.
   */
  readonly isStandalone?: true;
}

export interface DiscoveredSparkRuns {
  readonly runs: readonly SparkRun[];
  readonly findings: readonly IntegrationCheckFinding[];
}

export interface SparkTaskLoad {
  readonly durationMs: number;
  readonly records: number;
}

/** One attempt of a stage. */
export interface SparkStage {
  readonly id: number;
  readonly attempt: number;
  readonly name: string;
  readonly endedAtMs: number | null;
  readonly failure: string | null;
  readonly spilledBytes: number;
  readonly tasks?: { readonly median: SparkTaskLoad; readonly slowest: SparkTaskLoad };
}

export interface MicroBatch {
  readonly id: number;
  readonly atMs: number;
  /** Rows per second. */
  readonly inputRate: number;
  readonly processingRate: number;
  /** Offsets that a Kafka source has yet to read; available only from event logs. */
  readonly lag?: number;
}

/** One run of a Structured Streaming query. */
export interface StreamingQuery {
  readonly id: string;
  readonly runId: string;
  /** Empty if the query has no name. */
  readonly name: string;
  readonly state: 'running' | 'failed' | 'finished';
  readonly error?: string;
  readonly batch?: MicroBatch | undefined;
  /** The current streak of consecutive batches in which the query fell further behind. */
  readonly behind?: { readonly sinceMs: number; readonly batches: number } | undefined;
  /** When the Spark job of the batch in progress was submitted. */
  readonly busySinceMs?: number | undefined;
}

/** What Spark itself has recorded of a run: from its driver, the History Server or its event log. */
export interface SparkTelemetry {
  readonly conf: SparkConf;
  readonly exits: readonly ExecutorExit[];
  readonly stages: readonly SparkStage[];
  /** The streaming query runs, with each query's current run before its earlier ones. */
  readonly queries: readonly StreamingQuery[];
  /** From an event log that has no end: the jobs under way, and the longest that one has taken. */
  readonly unfinished?: { readonly jobs: number; readonly longestJobMs: number };
}

/** How an application ended, according to its event log. */
export interface SparkRunEnd {
  readonly exitCode: number | null;
  readonly endedAtMs: number | null;
}

/** An application in the History Server or in the event log directory. */
export interface ArchivedSparkApp {
  readonly appId: string;
  /** Null while the application's log is still being written. */
  readonly endedAtMs: number | null;
  readonly writtenAtMs?: number;
  /** @returns null until the reader has caught up with a long log */
  read(signal: AbortSignal): Promise<(SparkTelemetry & SparkRunEnd) | null>;
}

export interface SparkArchive {
  list(endedSinceMs: number, signal: AbortSignal): Promise<ArchivedSparkApp[]>;
}

export const checkpointRootKey = 'spark.sql.streaming.checkpointLocation';
const usedSettings =
  /^spark\.((driver|executor)\.memory(Overhead)?|driver\.maxResultSize|sql\.shuffle\.partitions|sql\.adaptive\.(skewJoin\.)?enabled)$/;

/** Only the settings that a diagnosis uses; the others may contain secrets. */
export const relevantSparkConf = (all: Iterable<readonly [string, string]>): SparkConf =>
  Object.fromEntries(
    [...all].flatMap(([key, value]) => {
      // A storage URL may carry credentials.
      if (key === checkpointRootKey)
        return [
          [
            key,
            value
              .slice(0, 2_000)
              .replace(/(?<=\/\/)[^/]*:.*@|\?.*/g, '')
              .slice(0, 200),
          ],
        ];
      return usedSettings.test(key) ? [[key, value.slice(0, 40)]] : [];
    }),
  );

/** Truncates a stack trace, since traces are cached for hundreds of runs and the cause is at the top. */
export const truncateStackTrace = (text: string): string => text.slice(0, 2_000);

/** Parses a memory setting such as `512m` or `4g` to MiB, which is also the default unit. */
export function parseSparkMemoryMiB(setting = ''): number | undefined {
  const [, amount, unit = 'm'] = /^(\d+)(?:([kmgt])b?)?$/.exec(setting.trim().toLowerCase()) ?? [];
  return amount === undefined ? undefined : Math.ceil(Number(amount) * 1024 ** ('kmgt'.indexOf(unit) - 1));
}

export const hasJobEnded = ({ state }: Job): boolean =>
  state === 'failed' || state === 'succeeded' || state === 'stopped';
