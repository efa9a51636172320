import { actionCatalogue } from '../../model/actions.ts';
import { type EntityRef, noIncident } from '../../model/entity.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import type { RolloutId } from '../../model/rollout.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { activeSignals } from '../analyze/analyze.ts';
import { unhealthyInstances } from '../analyze/unhealthy.ts';
import { blastRadiusOf } from '../guard/blast-radius.ts';
import { footprintOf } from '../guard/footprint.ts';
import { finishPlan, risks } from '../plan/propose.ts';
import { type HostMove, nodeOf, stepsOf } from './host-steps.ts';
import { versionsOf } from './select.ts';
import type { PatchStep } from './state.ts';

/** A unit that exits at once is up for a moment first, ms. */
const stableMs = 5_000;

/** The next decision about one host; null where nothing is left to do on it. */
export function hostPlan(move: HostMove, rollout: RolloutId): Plan | null {
  const { step, host, goesBack } = move;
  const { steps, expect } = stepsOf(move);
  const last = steps.pop();
  if (last === undefined) return null;
  const what = stated('patch-versions', versionsOf([host]));
  const why = goesBack
    ? stated('rollback-of-host', { rollout, host: host.nodeId, why: host.why ?? '' })
    : stated('patch-of-host', { rollout, wave: host.wave, what, host: host.nodeId });
  const playbook = goesBack ? 'patch-rollback' : 'patch-host';
  return planOf(step, playbook, nodeOf(host), why, [...steps, { ...last, expect }]);
}

export function planOf(
  { agent, inventory, nowMs, settings }: PatchStep,
  playbook: string,
  entity: EntityRef,
  summary: Statement,
  steps: readonly PlanStep[],
): Plan {
  const actions = steps.map(({ action }) => action);
  const unhealthy = unhealthyInstances(inventory, activeSignals(agent.analysis));
  return finishPlan(
    {
      type: 'plan',
      incidentId: noIncident,
      atMs: nowMs,
      playbook,
      cause: { kind: 'planned-patch', entity, confidence: 1, signals: 0 },
      summary,
      steps,
      checks: [],
      verification: { afterMs: stableMs, withinMs: settings.returnWithin, expect: [] },
      cooldownMs: 0,
      risk: risks.findLast((risk) => actions.some(({ name }) => actionCatalogue[name].risk === risk))!,
      blastRadius: blastRadiusOf(actions, { inventory, unhealthyInstances: unhealthy }),
      footprint: footprintOf(actions, inventory),
      rehearsal: { status: 'none', why: stated('canary-not-rehearsed') },
      origin: 'rules',
    },
    `D-${agent.knowledge.lastDecisionNumber + 1}`,
    1,
  );
}
