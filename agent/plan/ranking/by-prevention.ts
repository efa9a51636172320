import { grantsTrials } from '../../policy/grants-trials.ts';
import type { Candidate } from '../candidate.ts';
import type { Criterion } from './criterion.ts';
import { willRunUnattended } from './readiness.ts';

/**
 * Where the table lets a prevention run alone, it comes before any plan that would wake somebody. The model's own repair
 * goes first, since it may spare the restart. A playbook's restart comes next, because it can start a second replica.
 */
export const byPrevention: Criterion = ({ situation: { agent }, rivals }) => {
  const prevents = (candidate: Candidate) => candidate.draft.prevents !== undefined && willRunUnattended(candidate);
  if (!grantsTrials(agent.guard.policy) || !rivals.some(prevents)) return null;
  return (candidate) => {
    const { evidence, effect } = candidate;
    if (!prevents(candidate)) return [3];
    if (evidence === 'model' && effect?.kind !== 'restart') return [0];
    return [evidence === 'diagnosis' ? 1 : 2];
  };
};
