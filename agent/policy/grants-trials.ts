import { isBuiltInActionName } from '../../model/actions.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { Policy } from './policy.ts';

/**
 * Whether a policy grants bounded trials. No other policy ever sees `trial` as the value of `plan.evidence`. A rule for an
 * accepted repair does not count, so that it changes nothing for any other action.
 */
export const grantsTrials = memoizeWeak(({ rules }: Pick<Policy, 'rules'>): boolean =>
  rules.some(
    ({ effect, evidence, clauses, grants }) =>
      grants.values().some(isBuiltInActionName) &&
      effect === 'auto' &&
      evidence === 'proven' &&
      clauses.some(({ text }) => /^plan\.evidence == ["']trial["']$/.test(text)),
  ),
);
