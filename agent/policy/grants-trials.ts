import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { Policy } from './policy.ts';

/** Whether a policy grants bounded trials. No other policy ever sees `trial` as the value of `plan.evidence`. */
export const grantsTrials = memoizeWeak(({ rules }: Pick<Policy, 'rules'>): boolean =>
  rules.some(
    ({ effect, evidence, clauses }) =>
      effect === 'auto' &&
      evidence === 'proven' &&
      clauses.some(({ text }) => /^plan\.evidence == ["']trial["']$/.test(text)),
  ),
);
