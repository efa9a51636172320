import type { ObjectChange, ObjectRef, StatusCause } from '../../../model/condition.ts';
import type { LogCause } from '../../../model/user-cause.ts';
import type { KnownObjects } from '../cluster.ts';
import type { AnyObject } from './shapes.ts';

export interface LogLine {
  readonly atMs: number;
  /** With secrets redacted. */
  readonly text: string;
}

export interface LogRequest {
  /** `Kind/namespace/name` of the workload. */
  readonly owner: string;
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** Of the run before the current one. */
  readonly previous: boolean;
  /** Failing containers are read first, and more often. */
  readonly isFailing: boolean;
}

/** What is kept of the end of one container's log. */
export interface LogExcerpt extends LogRequest {
  readonly readAtMs: number;
  /** When it was last asked for, with or without an answer. */
  readonly askedAtMs: number;
  /** How many lines were read from the first error on. */
  readonly linesSinceError: number;
  /** When the errors began, as far as this read and the earlier ones show. */
  readonly errorsSinceMs: number;
  readonly errors: readonly LogLine[];
  readonly last: readonly LogLine[];
  /** The line in which the program says where it listens. */
  readonly listening: string | null;
  /** The signatures of the configuration that it meets, each with its newest line. */
  readonly matches: readonly { readonly cause: LogCause; readonly last: LogLine }[];
}

export interface CustomObject extends AnyObject {
  readonly kind: string;
  readonly apiVersion: string;
}

/** All that the diagnosis knows. It is a pure function of this. */
export interface Snapshot {
  readonly objects: KnownObjects;
  readonly custom: readonly CustomObject[];
  readonly statusCauses: readonly StatusCause[];
  /** The excerpts of a workload's containers, the newest first; also of pods that are gone. */
  logsOf(owner: string): readonly LogExcerpt[];
  /** Newest first. */
  changesOf(object: ObjectRef): readonly ObjectChange[];
  readonly nowMs: number;
}
