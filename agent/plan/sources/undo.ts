import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { dataRiskOfUndo, whyNotPermitted } from '../../../model/changes/undo-bounds.ts';
import type { Incident } from '../../../model/incident.ts';
import type { TrustLevel } from '../../../model/telemetry/trust.ts';
import { faultyDependencies } from '../../analyze/health/dependencies.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { countsAs, restsOnText } from '../../analyze/signals/trust.ts';
import type { Offer } from '../candidate.ts';
import { unboundDraftParts } from '../candidates/unbound-draft.ts';
import { workloadsBehind } from '../moves/workload-facts.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import type { Situation } from '../situation.ts';
import { undoPlanParts, undoPlaybook } from '../undo/undo-plan.ts';

export const mayUndo = ({ guard }: AgentStateForPlanner, change: RecordedChange): boolean =>
  whyNotPermitted(change, guard.policy.limits) === null;

/** In a storm, another failing workload has its own fault and undo, so that the undos run in waves. A deploy stays whole. */
const isLeftToOtherFault = ({ entity, deploy }: RecordedChange, { stormId }: Incident): boolean =>
  stormId !== undefined && entity.kind === 'workload' && deploy === undefined;

/** One plan that undoes the blamed changes. None if the likeliest cannot be undone. */
export function undoOfBlamedChanges(situation: Situation): Offer[] {
  const {
    agent,
    incident,
    diagnosis,
    topology: { inventory },
    blamedChanges,
    nowMs,
  } = situation;
  // The upgrade of a data store is undone only if it is the likeliest itself, so that the other parts need not wait for an approver.
  const goesAlong = (change: RecordedChange) =>
    dataRiskOfUndo(change, inventory.workloads) === null && !isLeftToOtherFault(change, incident);
  const changes = blamedChanges.filter((change, index) => mayUndo(agent, change) && (index === 0 || goesAlong(change)));
  if (changes.length === 0 || changes[0] !== blamedChanges[0]) return [];
  const parts = undoPlanParts(changes);
  const [cause] = diagnosis.causes;
  const unbound = unboundDraftParts(parts, { knowledge: agent.knowledge, inventory, incident, cause, nowMs });
  const isFromText = restsOnText(cause, incident, agent.knowledge.signals.values());
  // A failing route shows only where requests are refused. Without a diagnosis, the undo blames the workload that was changed.
  const changedId = isFromText && cause === undefined ? changes[0]?.workloadIds[0] : undefined;
  const draft: PlanDraft = {
    ...parts,
    ...unbound,
    ...(changedId !== undefined && { cause: { ...unbound.cause, entity: workloadRef(changedId) } }),
    playbook: undoPlaybook,
    trust: isFromText ? trustWithoutText(changes, situation) : (incident.trust ?? 'engine'),
  };
  return [{ draft }];
}

/**
 * A bad release mostly logs why it fails. Its undo does not rest on that text if the changed workload has a measured
 * symptom, which no dependency explains.
 */
function trustWithoutText([change]: readonly RecordedChange[], { fault, diagnosis, topology }: Situation): TrustLevel {
  if (fault === null || change === undefined) return 'pushed';
  const hurtIds = fault.symptoms.filter(countsAs.queried).flatMap((signal) => workloadsBehind(fault, signal));
  const measured = { signals: fault.facts.signals, causes: diagnosis.causes.filter(({ suspected }) => !suspected) };
  const isExplained = faultyDependencies(topology, change.workloadIds, measured).length > 0;
  return !isExplained && change.workloadIds.some((id) => hurtIds.includes(id)) ? 'queried' : 'pushed';
}
