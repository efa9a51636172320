import type { ConditionType, StatusCause } from './condition.ts';

export interface LogSignature {
  /** A line matches if it contains all of these strings, ignoring case. */
  readonly contains: readonly string[];
  readonly atLeast: number;
  readonly withinMs: number;
}

/** One entry of `causes:`, with exactly one of `alert`, `log` and `status`. */
export interface UserCause extends ConditionType {
  /** Name of the alerting rule. */
  readonly alert?: string;
  readonly log?: LogSignature;
  readonly status?: Omit<StatusCause, 'id'>;
}

/**
 * A user-defined cause that matches log lines, for integrations that search their own logs. They report a match with
 * `id` as the condition's `type`.
 */
export interface LogCause extends LogSignature {
  readonly id: string;
}
