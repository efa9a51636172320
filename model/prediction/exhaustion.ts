import type { Statement } from '../statement.ts';
import type { LimitDoubt } from './limit.ts';
import type { ExhaustionPattern } from './resource.ts';

/**
 * What the time left calls for.
 * - `listed`: a row in `forecast`. It is far off, or could still be a warm-up or a batch.
 * - `notify`: within the resource's notice; an incident is open.
 * - `page`: somebody must act now, unless the agent does.
 * - `full`: it has run out.
 */
export const exhaustionStages = ['listed', 'notify', 'page', 'full'] as const;
export type ExhaustionStage = (typeof exhaustionStages)[number];

/** A resource that will run out, or has. It is part of a `Forecast`, which holds the times, the limit and the chart. */
export interface Exhaustion {
  /** The resource's name, such as `memory`, and which one if the entity has several. */
  readonly resource: string;
  readonly part: string | null;
  readonly stage: ExhaustionStage;
  readonly doubt?: LimitDoubt;
  /** The usage at the time of the forecast; for an expiry, the time left. */
  readonly used: number;
  readonly pattern: ExhaustionPattern;
  /** The share of past predictions with such evidence that came true; null for an expiry, a full resource, or growth that may still level off. */
  readonly probability: number | null;
  /** When the growth began. */
  readonly sinceMs: number;
  /** The version with which it began; absent if no deploy is known at that time. */
  readonly version?: string;
  /** Set if the workload ran out of it before, or was restarted to prevent that. */
  readonly recurs?: { readonly times: number; readonly everyMs: number };
  /** In the future tense, without the time: `api-1 will run out of memory`. */
  readonly title: Statement;
  /** The measurement first. */
  readonly reasons: readonly Statement[];
  readonly advice: Statement;
}
