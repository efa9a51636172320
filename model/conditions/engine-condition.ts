import type { EntityRef } from '../entity.ts';

/** A condition that is reported as measured values. `kind` is the id of its type in `engine-condition-types.ts`. */
export type EngineCondition = { readonly entity: EntityRef } & (
  | { readonly kind: 'unheard'; readonly heardAtMs: number }
  | {
      readonly kind: 'answers-late';
      readonly tookMs: number;
      readonly peersMs: number;
      readonly what: 'requests' | 'flushes' | 'reads';
    }
  | { readonly kind: 'disk-offline' | 'unfit'; readonly detail: string }
  | { readonly kind: 'unbalanced'; readonly ratio: number; readonly what: 'leaders' | 'data' }
  | {
      readonly kind: 'client-floods';
      readonly clientId: string;
      readonly bytesPerS: number;
      readonly allowedPerS: number;
    }
  | {
      readonly kind: 'consumer-stalled';
      readonly sinceMs: number;
      /** The number of stalled partitions, and their total lag. */
      readonly stalled: number;
      readonly partitions: number;
      readonly lag: number;
      readonly hasMembers: boolean;
      /** Its client assigns itself partitions, so it never has members. */
      readonly isStandalone?: boolean;
      /** A condition gives the cause. */
      readonly isExplained?: boolean;
      /** The first few stalled partitions with their offsets, and the members. */
      readonly detail: string;
    }
  | {
      readonly kind: 'job-looping';
      readonly restarts: number;
      readonly detail: string;
      /** The age of the job's last savepoint, and the maximum age from which it may be restored. */
      readonly savepoint?: { readonly ageMs: number; readonly maxAgeMs: number };
      readonly isIoError?: boolean;
    }
  | { readonly kind: 'job-saturated'; readonly busyRatio: number; readonly detail: string }
  | { readonly kind: 'job-waiting' | 'checkpoints-fail' | 'job-state-lost'; readonly detail: string }
  | { readonly kind: 'job-stalled' | 'job-behind'; readonly forMs: number }
);
