import { createHash } from 'node:crypto';
import type { RiskClass } from '../../model/actions.ts';
import type { DecisionId } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Plan } from '../../model/plan.ts';
import type { Approval } from '../../model/plans/approval.ts';
import { templated } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { strictestApprovalRequirement } from '../guard/approval-need.ts';
import { requestApproval } from '../guard/approvals.ts';
import { waveGrowth } from '../guard/waves.ts';
import type { Decision } from '../knowledge/knowledge-types.ts';
import type { StormIncident } from '../knowledge/storms.ts';
import { numberOfId } from '../knowledge/summaries.ts';

/** A decision that waits for an approval. */
export type Asking = Decision & { readonly approval: Approval; readonly verdict: Verdict };

const risksAscending: readonly RiskClass[] = ['safe', 'low', 'high', 'severe'];

/**
 * The records of the one request that stands for those of a storm's faults. Its plan lists every step of theirs, and its hash
 * covers each of their hashes. It never runs: an answer to it is passed on to exactly these requests.
 */
export function stormRequestOf(
  storm: StormIncident,
  parts: readonly Asking[],
  {
    decisionId,
    firstWave,
    nowMs,
  }: { readonly decisionId: DecisionId; readonly firstWave: number; readonly nowMs: number },
): [Plan, Verdict, Approval] {
  const lead = parts.find(({ plan }) => plan.incidentId === storm.storm.leadId) ?? parts[0]!;
  const plans = parts.map(({ plan }) => plan).sort((a, b) => numberOfId(a.incidentId) - numberOfId(b.incidentId));
  const all = (of: (plan: Plan) => readonly string[]) => [...new Set(plans.flatMap(of))].sort();
  const pace = phrase('{0} plans in waves: at most {1} at first, and {2} times as many after each wave that helps');
  const plan: Plan = {
    type: 'plan',
    kind: 'remediation',
    decisionId,
    incidentId: storm.id,
    revision: 1,
    atMs: nowMs,
    playbook: lead.plan.playbook,
    cause: lead.plan.cause,
    summary: parts.length === 1 ? lead.plan.summary : templated(pace, parts.length, firstWave, waveGrowth),
    parts: plans.map(({ decisionId, planHash }) => ({ decisionId, planHash })),
    steps: plans.flatMap((part) => part.steps.map((step) => ({ ...step, id: `${part.decisionId}/${step.id}` }))),
    checks: all(({ checks }) => checks),
    verification: lead.plan.verification,
    cooldownMs: 0,
    risk: risksAscending.findLast((risk) => plans.some((part) => part.risk === risk))!,
    blastRadius: {
      instances: all(({ blastRadius }) => blastRadius.instances),
      healthyInstances: all(({ blastRadius }) => blastRadius.healthyInstances),
      workloads: all(({ blastRadius }) => blastRadius.workloads),
      replicaGroups: all(({ blastRadius }) => blastRadius.replicaGroups),
      zones: all(({ blastRadius }) => blastRadius.zones),
      capacityRatio: Math.max(...plans.map(({ blastRadius }) => blastRadius.capacityRatio)),
    },
    footprint: { clusterId: lead.plan.footprint.clusterId, targets: {}, members: [] },
    rehearsal: { status: 'none', why: templated(phrase('each of its plans is rehearsed by itself')) },
    origin: 'rules',
    trust: lead.plan.trust,
    planHash: createHash('sha256')
      .update(plans.map(({ planHash }) => planHash).join())
      .digest('hex'),
  };
  const needs = parts.map(({ approval }) => approval.need);
  const verdict: Verdict = {
    ...lead.verdict,
    decisionId,
    incidentId: storm.id,
    atMs: nowMs,
    effect: 'ask',
    checks: lead.verdict.checks.filter(({ effect }) => effect !== 'deny'),
    wouldBeAutoIf: [],
    approval: strictestApprovalRequirement(lead.approval.need, needs),
    retryAfterMs: null,
  };
  const expiresAtMs = Math.min(...parts.map(({ approval }) => approval.expiresAtMs));
  // Whoever has asked for the parts again may not approve them, and so not this request either.
  const requestedBy = parts.find(({ approval }) => approval.requestedBy)?.approval.requestedBy;
  return [plan, verdict, { ...requestApproval(plan, verdict, nowMs, requestedBy), expiresAtMs }];
}
