import { isSameChoice } from '../../guard/menu-choices.ts';
import type { Candidate } from '../candidate.ts';
import { choiceOf } from '../menu/choices.ts';
import { actionsChosenIn } from '../model/advice.ts';
import type { Criterion } from './criterion.ts';
import { runsUnattended } from './readiness.ts';

/**
 * The model's choices come first, in its order. Only the rules' own first choice stays ahead of them, and only if it may
 * run unattended. The model cannot move any other plan of the rules to where it would run without an approval.
 */
export const byModel: Criterion = ({ situation: { advice, topology, last }, rivals, refused }, bestOf) => {
  const chosen = actionsChosenIn(advice);
  if (chosen.length === 0) return null;
  const ofRules = bestOf(rivals.filter(({ evidence, plan }) => evidence !== 'model' && !refused.has(plan.planHash)));
  const placeOf = (candidate: Candidate): number => {
    const isUnattended = candidate.evidence !== 'model' && runsUnattended(candidate);
    if (isUnattended) return candidate === ofRules ? -1 : chosen.length;
    const place = chosen.findIndex((choice) => isSameChoice(choice, choiceOf(candidate.draft, topology)));
    return place < 0 ? chosen.length : place;
  };
  return (candidate) => {
    const place = placeOf(candidate);
    if (place === chosen.length) return [place, 0, 0];
    // Of two plans for one entry, the one on offer stays. Otherwise the model's own says best why it is offered.
    return [place, Number(candidate.plan !== last?.plan), Number(candidate.evidence !== 'model')];
  };
};
