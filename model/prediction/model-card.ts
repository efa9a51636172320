import type { Operator } from '../plans/approval.ts';
import type { Statement } from '../statement.ts';

export const modelTasks = ['forecast', 'failure', 'detect'] as const;
export type ModelTask = (typeof modelTasks)[number];

/** The provenance of a model's parameters. A field is null if a built-in model's file does not record it. */
export interface ModelLineage {
  /** Incremented each time the model is fitted. */
  readonly version: number;
  readonly fittedAtMs: number | null;
  /** The time range of the training data. */
  readonly dataFromMs: number | null;
  readonly dataToMs: number | null;
  readonly samples: number | null;
  readonly parameters: Readonly<Record<string, number>>;
  /** Backtest error on unseen data, relative to a naive (persistence) forecast. Null without a backtest. */
  readonly backtestRatio: number | null;
}

/** One of the models that compete to predict a series. The best one, the champion, is the one in use. */
export interface ModelContender {
  readonly model: string;
  /**
   * `serves`: the model is in use. `shadows`: it is only being scored. `needs-history`: it has too little data.
   * User-supplied models can also be `refused` (worse than the model in use) or `silent` (no output).
   */
  readonly state: 'serves' | 'shadows' | 'needs-history' | 'refused' | 'silent';
  /** Number of forecasts scored against actual values. */
  readonly scored: number;
  /** Recent mean absolute error divided by the mean level; null until enough forecasts are scored. */
  readonly errorRatio: number | null;
  /** Recent error relative to a naive (persistence) forecast; below 1 is better. */
  readonly skillRatio: number | null;
  readonly lineage: ModelLineage | null;
  /**
   * Compares a user-supplied failure model with the built-in one on the same cases. Holds each model's squared error
   * and the number of actual outages.
   */
  readonly duel?: { readonly squares: number; readonly builtInSquares: number; readonly outages: number };
}

/**
 * The status of the models for one task on one series: the model in use (the champion) and its competitors. Renewed
 * hourly and on every change.
 */
export interface ModelCard {
  readonly type: 'model-card';
  readonly atMs: number;
  readonly task: ModelTask;
  /** The series key, such as `queue/orders:queue.depth`. */
  readonly series: string;
  readonly champion: string;
  /** The model that was in use before the current one. A rollback returns to it. */
  readonly former: string | null;
  /** True if an operator has pinned the current model, so that a better one does not replace it. */
  readonly pinned: boolean;
  readonly drifts: number;
  readonly contenders: readonly ModelContender[];
}

/** A model that was promoted, demoted, refused, pinned, unpinned, rolled back or found to drift. */
export interface ModelChange {
  readonly type: 'model-change';
  readonly atMs: number;
  readonly task: ModelTask;
  readonly series: string;
  readonly change: 'promoted' | 'demoted' | 'refused' | 'drifted' | 'pinned' | 'unpinned' | 'rolled-back';
  readonly from: string | null;
  readonly to: string;
  readonly person: Operator | null;
  readonly why: Statement;
}
