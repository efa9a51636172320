import type { ObjectChange, ObjectRef, StatusCause } from '../../../model/conditions/condition.ts';
import type { LogCause } from '../../../model/conditions/user-cause.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import type { CpuPressure } from '../cpu-limits.ts';
import type { Pod } from '../objects.ts';
import type { ScaleUpActivity } from './scale-up/scale-up-reader.ts';
import type { CachedKubeObject } from './shapes.ts';

export interface LogExcerptLine {
  readonly atMs: number;
  /** The log line, with secrets redacted. */
  readonly text: string;
}

export interface ContainerLogRequest {
  /** `Kind/namespace/name` of the workload. */
  readonly owner: string;
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** Read the log of the container's previous run. */
  readonly previous: boolean;
  /** True if the container is failing. Logs of failing containers are read first and more often. */
  readonly isFailing: boolean;
}

/** The errors with which a log begins. */
export interface LogOpening {
  /** Time of the first line. */
  readonly atMs: number;
  /** The templates of the errors in the first minute. */
  readonly templates: readonly string[];
  /** Mean time between those errors. */
  readonly gapMs: number;
}

/** The retained excerpt of one container's log tail. */
export interface LogExcerpt extends ContainerLogRequest {
  readonly readAtMs: number;
  /** Time of the last read attempt, successful or not. */
  readonly askedAtMs: number;
  /** Number of log lines from the first retained error to the end of the read. */
  readonly linesSinceError: number;
  /** Time of the first error in the current series of errors, which may span several reads of the log. */
  readonly errorsSinceMs: number;
  /** Absent until the beginning of the log has been read. */
  readonly opening?: LogOpening | undefined;
  readonly errors: readonly LogExcerptLine[];
  readonly last: readonly LogExcerptLine[];
  /** The log line in which the program reports its listen address. */
  readonly listening: string | null;
  /** The user-defined log rules that this log matches, each with its newest matching line. */
  readonly matches: readonly { readonly cause: LogCause; readonly last: LogExcerptLine }[];
}

export interface KubeCustomResource extends CachedKubeObject {
  readonly kind: string;
  readonly apiVersion: string;
  readonly pending?: PendingReconciliation | undefined;
}

/** What a custom resource waits for its operator to move on from. */
export interface PendingReconciliation {
  /** The index of its row in `operatorProgressRules`. */
  readonly rule: number;
  readonly waitsFor: 'status' | 'generation' | 'state';
  /** The fields and conditions that show the wait. */
  readonly states: readonly string[];
  /** Changes whenever the operator gets a step further. */
  readonly step: string;
  /** Null if the object does not show it. */
  readonly sinceMs: number | null;
  readonly deadlineMs: number;
}

/** Everything that the Kubernetes diagnosis reads. The diagnosis is a pure function of this snapshot. */
export interface DiagnosisSnapshot {
  readonly objects: SyncedKubeObjects;
  readonly custom: readonly KubeCustomResource[];
  readonly scaleUp?: ScaleUpActivity;
  readonly statusCauses: readonly StatusCause[];
  /** The excerpts of a workload's containers, newest first, including those of deleted pods. */
  logsOf(owner: string): readonly LogExcerpt[];
  /** The recorded changes to an object, newest first. */
  changesOf(object: ObjectRef): readonly ObjectChange[];
  /** Absent where usage is not measured over time, as in a scan. */
  readonly cpuPressureOf?: ((pod: Pod, container: string) => CpuPressure | null) | undefined;
  readonly nowMs: number;
}
