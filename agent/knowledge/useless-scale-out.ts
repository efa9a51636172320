import type { Action } from '../../model/action.ts';
import type { Decision } from './knowledge-types.ts';

/** The action of a decision that added capacity without raising throughput. */
export function uselessScaleOutOf({ outcome, actions }: Pick<Decision, 'outcome' | 'actions'>): Action | undefined {
  if (outcome?.result !== 'failed') return undefined;
  // An agent that restarted during the undo no longer knows why it began.
  const isUseless = ['scale-out-did-not-help', 'taken-up-while-undone'].includes(outcome.why.code);
  return isUseless || outcome.undone === 'undo-failed'
    ? actions.values().find(({ throughput }) => throughput !== undefined)
    : undefined;
}
