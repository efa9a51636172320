import type { UnverifiedSource } from '../observation.ts';
import type { Statement } from '../statement.ts';
import type { Slo } from './slo.ts';

/**
 * The current status of an SLO. `budgetRatio` is the unspent share of the error budget: 1 is untouched, 0 or less is
 * exhausted.
 */
export interface SloStatus {
  readonly sloId: string;
  /** What is measured, and its bound. */
  readonly objective?: Pick<Slo, 'entity' | 'metric' | 'direction' | 'bound'>;
  /** Set while the SLO is missed. */
  readonly badSinceMs?: number;
  readonly value: number | null;
  readonly good: boolean | null;
  readonly badMs: number;
  readonly budgetRatio: number;
  /** Set while data is missing. `budgetRatio` then counts only what was measured, and must not be shown as the budget. */
  readonly budgetUnknown?: true;
  /**
   * Set if the SLO's metric is only pushed to the agent or queried from a monitoring server. Absent if an engine
   * measures it.
   */
  readonly trust?: UnverifiedSource;
  /** Set if the SLO cannot be measured because of an error in its definition; explains the error. */
  readonly why?: Statement;
}

export const knownBudgetRatio = ({ budgetRatio, budgetUnknown }: Omit<SloStatus, 'why'>): number | null =>
  budgetUnknown ? null : budgetRatio;
