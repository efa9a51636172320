import { actionEntryOf } from '../../model/actions.ts';
import { type EntityRef, noIncident } from '../../model/entity.ts';
import type { RolloutId } from '../../model/patching/rollout.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import { planKindOf } from '../../model/plans/plan-kind.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { activeSignals } from '../analyze/run-detectors.ts';
import { unhealthyInstances } from '../analyze/unhealthy.ts';
import { blastRadiusOf } from '../guard/blast-radius.ts';
import { planFootprintOf } from '../guard/footprint.ts';
import { finalizePlan, riskClassOrder } from '../plan/playbooks/bind-playbook.ts';
import { type HostPatch, hostNodeRef, hostPatchSteps } from './host-steps.ts';
import { rolloutVersionsPreview } from './select.ts';
import type { PatchingContext } from './state.ts';
import { withBaseline } from './whole-host.ts';

/** Delay before verification, because a unit that crashes on start briefly appears to be up. */
const stableMs = 5_000;

export function hostPatchPlan(patch: HostPatch, rollout: RolloutId): Plan | null {
  const { step, host, isRollback } = patch;
  const { steps, expect } = hostPatchSteps({ ...patch, host: withBaseline(step, host) });
  const last = steps.pop();
  if (last === undefined) return null;
  const what = statement('patch-versions', rolloutVersionsPreview([host]));
  const why = isRollback
    ? statement('rollback-of-host', { rollout, host: host.nodeId, why: host.why ?? '' })
    : host.updates.length === 0
      ? statement('reboot-of-host', { rollout, wave: host.wave, host: host.nodeId })
      : statement('patch-of-host', { rollout, wave: host.wave, what, host: host.nodeId });
  const playbook = isRollback ? 'patch-rollback' : 'patch-host';
  return buildPatchPlan(step, playbook, hostNodeRef(host), why, [...steps, { ...last, expect }]);
}

export function buildPatchPlan(
  { agent, inventory, nowMs, settings }: PatchingContext,
  playbook: string,
  entity: EntityRef,
  summary: Statement,
  steps: readonly PlanStep[],
): Plan {
  const actions = steps.map(({ action }) => action);
  const unhealthy = unhealthyInstances(inventory, activeSignals(agent.analysis));
  const cause = { kind: 'planned-patch', entity, confidence: 1, signals: 0 } as const;
  return finalizePlan(
    {
      type: 'plan',
      kind: planKindOf({ cause, playbook }),
      trust: 'engine',
      incidentId: noIncident,
      atMs: nowMs,
      playbook,
      cause,
      summary,
      steps,
      checks: [],
      verification: { afterMs: stableMs, withinMs: settings.returnWithin, expect: [] },
      cooldownMs: 0,
      risk: riskClassOrder.findLast((risk) => actions.some(({ name }) => actionEntryOf(name).risk === risk))!,
      blastRadius: blastRadiusOf(actions, { inventory, unhealthyInstances: unhealthy }),
      footprint: planFootprintOf(actions, inventory),
      rehearsal: { status: 'none', why: statement('canary-not-rehearsed') },
      origin: 'rules',
    },
    `D-${agent.knowledge.lastDecisionNumber + 1}`,
    1,
  );
}
