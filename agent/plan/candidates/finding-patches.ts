import { settingsOf } from '../../../model/actions.ts';
import { formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { passesGraphRehearsal } from '../../../model/patches/graph-rehearsal.ts';
import { findingPatchPlaybook, type Plan } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import type { CoreInput } from '../../core.ts';
import { canonicalJson } from '../../knowledge/hash-chain.ts';
import type { StepLog } from '../../step-log.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { IncidentPlanning, Planner } from '../planner-state.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { patchPlanParts } from './patch-plan.ts';
import { unboundDraftParts } from './unbound-draft.ts';

/* Turns a finding whose fix is certain into a `resource.patch` plan, without a model. */

/** The dry run is repeated this often, so that a waiting request follows the object. */
const previewEveryMs = 60_000;
/** How long planning waits for the first dry run, so that nobody is first asked about a worse plan. */
const firstPreviewMs = 5_000;
/** The finding of a crash loop lapses for moments, which must not withdraw the request. */
const lapseMs = 20_000;

export function storePatchPreviews({ byIncident }: Planner, inputs: readonly CoreInput[]): void {
  for (const input of inputs) {
    if (input.type !== 'patch-previewed') continue;
    for (const { patch } of byIncident.values())
      if (patch?.requestId === input.requestId) patch.preview = input.preview;
  }
}

/** Requests a dry run of the incident's certain fix when one is due. Returns whether planning should wait for it. */
export function awaitPatchPreview(
  agent: AgentStateForPlanner,
  log: StepLog,
  planning: IncidentPlanning,
  nowMs: number,
): boolean {
  const found = patchableCauseOf(agent, planning);
  const known = planning.patch;
  if (found === undefined) {
    if (known && Math.abs(nowMs - known.seenAtMs) > lapseMs) planning.patch = null;
    return false;
  }
  const patch = found.finding.fix!.patch!;
  const same = known && canonicalJson(known.finding.fix!.patch) === canonicalJson(patch) ? known : null;
  const isAwaited = ({ preview, awaitedSinceMs }: NonNullable<typeof known>) =>
    preview === null && Math.abs(nowMs - awaitedSinceMs) < firstPreviewMs;
  if (same && Math.abs(nowMs - same.askedAtMs) < previewEveryMs) {
    same.seenAtMs = nowMs;
    return isAwaited(same);
  }
  // A fix that changes before its dry run is answered must not restart the wait, or nobody would be paged.
  const awaitedSinceMs = known?.preview === null ? known.awaitedSinceMs : nowMs;
  const requestId = `finding/${planning.incidentId}/${nowMs}`;
  planning.patch = {
    ...found,
    requestId,
    askedAtMs: nowMs,
    seenAtMs: nowMs,
    awaitedSinceMs,
    preview: same?.preview ?? null,
  };
  log.requests.push({ type: 'preview-patch', requestId, patch, integration: found.cause.condition!.source });
  return isAwaited(planning.patch);
}

/** A policy that does not name the action gets no dry run and no plan, so on-call is paged as for any other finding. */
function patchableCauseOf({ knowledge, monitor, guard }: AgentStateForPlanner, { incidentId }: IncidentPlanning) {
  if (!guard.policy.rules.some(({ effect, grants }) => effect !== 'deny' && grants.has('resource.patch'))) return;
  for (const cause of knowledge.diagnoses.get(incidentId)?.causes ?? []) {
    const { condition } = cause;
    const finding = monitor.inventory?.conditions?.find(
      ({ key, entity }) => key === condition?.key && entity.id === condition.entity.id,
    );
    if (finding?.fix?.patch !== undefined && !finding.suspected) return { cause, finding };
  }
  return undefined;
}

export function findingPatchDrafts(agent: AgentStateForPlanner, incident: Incident, nowMs: number): PlanDraft[] {
  const { patch } = agent.planner.byIncident.get(incident.id)!;
  if (!patch?.preview?.ok) return [];
  const { cause, finding, preview } = patch;
  const inventory = agent.monitor.inventory!;
  const parts = patchPlanParts(preview, inventory, [finding]);
  if (!passesGraphRehearsal(parts.graphRehearsal) || wasTurnedDown(agent, incident, parts, nowMs)) return [];
  const draft: PlanDraft = {
    ...parts,
    ...unboundDraftParts(parts, { knowledge: agent.knowledge, inventory, incident, cause, nowMs }),
    playbook: findingPatchPlaybook,
    summary: templated(phrase('Apply the suggested fix to {0}'), formatEngineObjectRef(preview.patch.object)),
    trust: incident.trust ?? 'engine',
  };
  return [draft];
}

const changesOf = ({ steps }: Pick<Plan, 'steps'>): string =>
  canonicalJson(steps.map(({ action }) => [entityKey(action.target), settingsOf(action).fields?.patch.diff ?? null]));

/** An undo replaces the instances, which can end the incident and open another for the same fault. */
const failureCountsMs = 6 * 3_600_000;

/** Whether the same values were rejected for this incident, or have not helped lately. */
function wasTurnedDown(
  { knowledge }: AgentStateForPlanner,
  { id }: Incident,
  parts: Pick<Plan, 'steps'>,
  nowMs: number,
) {
  return knowledge.decisions
    .values()
    .filter(({ plan }) => plan.verification.repairs !== undefined)
    .filter(({ plan, approval, outcome }) =>
      outcome?.result === 'failed'
        ? plan.incidentId === id || nowMs - outcome.atMs < failureCountsMs
        : plan.incidentId === id && approval?.state === 'rejected',
    )
    .some(({ plan }) => changesOf(plan) === changesOf(parts));
}
