import type { Outcome } from '../outcome.ts';
import { phrase } from './language.ts';

const labels = {
  succeeded: phrase('It helped'),
  work: phrase('Repaired'),
  readiness: phrase('Ready, but not confirmed by work'),
  effect: phrase('It took effect'),
  failed: phrase('It did not help'),
  inconclusive: phrase('The effect is unknown'),
  error: phrase('It went wrong'),
  dropped: phrase('It dropped waiting jobs'),
} as const;

/** Only counted work makes a success a repair. */
export const outcomeLabelOf = (outcome: Pick<Outcome, 'result' | 'verifiedBy' | 'dropped'> | null): string =>
  outcome === null ? phrase('Under way') : labels[outcome.dropped ? 'dropped' : (outcome.verifiedBy ?? outcome.result)];
