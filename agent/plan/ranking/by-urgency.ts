import { isPreparationStep } from '../../../model/plan.ts';
import type { Candidate } from '../candidate.ts';
import { causeKeyOf } from '../plan-effects.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import type { Criterion } from './criterion.ts';
import { type Wait, waitFor } from './readiness.ts';

/** Replicas that leak alike keep overtaking each other. The current plan stays unless another is clearly more urgent. */
const overtakeRatio = 1.3;

/** The plans that prevent a failure stand together where the first of them does, the most urgent ahead. */
export const byUrgency: Criterion = ({ situation: { last }, rivals }) => {
  const preventions = rivals.map(({ draft }) => draft).filter(({ prevents }) => prevents !== undefined);
  if (preventions.length < 2) return null;
  const current = last?.outcome === null ? causeKeyOf(last.plan) : null;
  const leftMs = (draft: PlanDraft) =>
    (draft.prevents?.leftMs ?? 0) / (causeKeyOf(draft) === current ? overtakeRatio : 1);
  const notDue = (draft: PlanDraft) => Number(draft.waits !== undefined);
  const [urgent] = preventions.toSorted((a, b) => notDue(a) - notDue(b) || leftMs(a) - leftMs(b)).map(causeKeyOf);
  // The rest go by name, because each new order is rehearsed again.
  const names = preventions.map(causeKeyOf).sort((a, b) => a.localeCompare(b));
  const place = rivals.findIndex(({ draft }) => draft.prevents !== undefined);
  return (candidate) => {
    const { draft } = candidate;
    if (draft.prevents === undefined) return [rivals.indexOf(candidate)];
    const subject = causeKeyOf(draft);
    const isUnprepared = !draft.steps.some(isPreparationStep);
    return [
      place,
      Number(subject !== urgent),
      notDue(draft),
      names.indexOf(subject),
      waitOnceDue(candidate),
      Number(isUnprepared),
    ];
  };
};

const waitOnceDue = ({ obstacles }: Candidate): Wait =>
  waitFor(obstacles.filter(({ effect, retryAfterMs }) => effect !== 'deny' || retryAfterMs === null));
