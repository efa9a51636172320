import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { passesGraphRehearsal } from '../../../model/patches/graph-rehearsal.ts';
import { findingPatchPlaybook } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import type { CoreInput } from '../../core.ts';
import type { StepLog } from '../../step-log.ts';
import type { Offer } from '../candidate.ts';
import { patchPlanParts } from '../candidates/patch-plan.ts';
import { unboundDraftParts } from '../candidates/unbound-draft.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { type IncidentPlanning, incidentPlanningOf, type Planner } from '../planner-state.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import type { Situation } from '../situation.ts';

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

export function findingPatches({ agent, incident, topology: { inventory }, nowMs }: Situation): Offer[] {
  const { patch } = incidentPlanningOf(agent.planner, incident.id);
  if (!patch?.preview?.ok) return [];
  const { cause, finding, preview } = patch;
  const parts = patchPlanParts(preview, inventory, [finding]);
  if (!passesGraphRehearsal(parts.graphRehearsal)) return [];
  const draft: PlanDraft = {
    ...parts,
    ...unboundDraftParts(parts, { knowledge: agent.knowledge, inventory, incident, cause, nowMs }),
    playbook: findingPatchPlaybook,
    summary: templated(phrase('Apply the suggested fix to {0}'), formatEngineObjectRef(preview.patch.object)),
    trust: incident.trust ?? 'engine',
  };
  return [{ draft }];
}
