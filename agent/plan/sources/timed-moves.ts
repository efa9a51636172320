import { minuteMs } from '../../../model/time.ts';
import { isUrgentStage } from '../../knowledge/exhaustions.ts';
import { callsForRepair } from '../moves/fault.ts';
import { moveEffectOf } from '../plan-effects.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { isPredictionDue, predictionsOfSignals, preventionRecordOf } from '../prevention/predictions.ts';
import type { Situation } from '../situation.ts';

/** Time for a restart, a sample, and the watch for the growth's return. */
const verifiesWithinMs = 5 * minuteMs;

/**
 * Gives a restart, a higher memory limit or an owner's action the timing and the verification of a prevention, if its
 * incident only predicts a failure. It makes no difference whether the rules or the model chose it.
 */
export function asPrevention(draft: PlanDraft, situation: Situation): PlanDraft {
  const kind = draft.move && !draft.prevents ? moveEffectOf(draft, situation.topology)?.kind : undefined;
  const scope = kind === 'restart' || kind === 'memory' || kind === 'custom' ? situation.moveScope : null;
  if (scope === null || scope.signals.some((signal) => callsForRepair(scope.services, signal))) return draft;
  const { facts, signals } = scope;
  const [found] = predictionsOfSignals(facts, signals).filter(({ track }) => track.role === 'usage');
  if (found === undefined) return draft;
  const { stage, resource } = found.exhaustion;
  const waits = { until: `resource.due(target, ${JSON.stringify(resource)})`, mayAsk: isUrgentStage(stage) };
  const { verification } = draft;
  return {
    ...draft,
    prevents: preventionRecordOf(facts, found),
    ...(!isPredictionDue(facts, found) && { waits }),
    verification: {
      ...verification,
      withinMs: verifiesWithinMs,
      expect: [...verification.expect, 'resource.relieved()'],
    },
  };
}
