import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { Veto } from '../candidate.ts';
import { covers } from '../plan-effects.ts';
import { lastingDenialOf, waitAmong, waits } from '../ranking/readiness.ts';
import { causalEvidence, type EvidenceKind, testableEvidence } from '../sources/evidence.ts';

/* A candidate gives way to a rival that has more to go on. */

/** Also while the guard denies that move: a hold on the culprit is no reason to restart its neighbours. */
export const awaitsLikelierSuspect: Veto = ({ isNeighbour }, _situation, rivals) =>
  isNeighbour &&
  rivals.some((rival) => !rival.isNeighbour && rival.effect && !testableEvidence.includes(rival.evidence))
    ? templated(phrase('the likelier suspect is tried first'))
    : null;

export const duplicatesRival: Veto = (candidate, _situation, rivals) =>
  rivals.slice(0, rivals.indexOf(candidate)).some(({ draft }) => covers(draft, candidate.draft)) || null;

const mitigationsMax = 2;

/** A mitigation for an SLO stays only if it can run or ask soon, and no plan for a known cause can. */
export const awaitsDiagnosedPlan: Veto = (candidate, _situation, rivals) => {
  if (candidate.evidence !== 'slo') return null;
  const readyWith = (kinds: readonly EvidenceKind[]) =>
    rivals.values().filter((rival) => kinds.includes(rival.evidence) && waitAmong(rival, rivals) <= waits.people);
  const [cure] = readyWith(causalEvidence);
  return cure !== undefined || ![...readyWith(['slo']).take(mitigationsMax)].includes(candidate) || null;
};

/** A plan with testable evidence stays although it is denied, to show what would unblock it. */
export const deniedByGuard: Veto = (candidate, { last }) => {
  // An open request outlasts a passing denial, such as for a late poll.
  const isAsked = candidate.plan === last?.plan && ['requested', 'approved'].includes(last.approval?.state ?? '');
  return isAsked ? null : lastingDenialOf(candidate);
};
