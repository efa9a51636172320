import { canonicalJson } from '../../model/collections/canonical-json.ts';
import type { DecisionId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { isCapacityPlan } from '../../model/plan.ts';
import { isContainmentPlan } from '../../model/security/containment-kinds.ts';
import { dayMs } from '../../model/time.ts';
import { manualChangeEntry, toActionHistoryEntry } from './action-history.ts';
import { settledTimeOf } from './clock-steps.ts';
import { dropIncidentDetails } from './forget.ts';
import { journalIndexes } from './journal-index.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';
import { decisionAppliedManually } from './manual-remediation.ts';
import { changeKeyOf } from './outstanding.ts';
import { type DecisionSummary, type IncidentDigest, knowledgeRetentionMs, manualChangeKey } from './summaries.ts';

/** How long a finished incident stays whole in memory. The weekly report compares two weeks. */
const wholeForMs = 15 * dayMs;

/** Once a day, replaces old incidents and decisions by summaries. An incident leaves together with its decisions. */
export function summarizeOldHistory(knowledge: Knowledge, atMs: number): void {
  const nowMs = settledTimeOf(knowledge, atMs);
  const beforeMs = Math.floor((nowMs - wholeForMs) / dayMs) * dayMs;
  if (beforeMs <= 0 || beforeMs === knowledge.summarizedBeforeMs || !journalIndexes.has(knowledge)) return;
  knowledge.summarizedBeforeMs = beforeMs;
  const { incidents, decisions } = knowledge;
  const inUse = decisionsInUse(knowledge);
  const mayLeave = (one: Decision) =>
    !inUse.has(one.id) && endOf(one) < (isReadWhole(one) ? nowMs - knowledgeRetentionMs : beforeMs);
  const byIncident = Map.groupBy(decisions.values(), ({ plan }) => plan.incidentId);
  const old = [...incidents.values()].filter(
    ({ id, resolvedAtMs }) =>
      (resolvedAtMs ?? beforeMs) < beforeMs &&
      !knowledge.accepted.has(id) &&
      (byIncident.get(id) ?? []).every(mayLeave),
  );
  const leaving = new Set([
    ...old.flatMap(({ id }) => byIncident.get(id) ?? []),
    ...decisions.values().filter((one) => !incidents.has(one.plan.incidentId) && mayLeave(one)),
  ]);
  keepManualResults(knowledge, leaving);
  for (const incident of old) {
    knowledge.oldIncidents.set(incident.id, digestOf(knowledge, incident));
    const claims = knowledge.claims.get(incident.id);
    if (claims !== undefined) knowledge.claims.set(incident.id, { ...claims, shapes: [] });
    dropIncidentDetails(knowledge, incident.id);
  }
  for (const decision of leaving) {
    if (decision.actions.size > 0) knowledge.oldDecisions.set(decision.id, summaryOf(decision));
    decisions.delete(decision.id);
  }
  knowledge.changes += 1;
}

function decisionsInUse({ ledger, rollouts }: Knowledge): ReadonlySet<DecisionId | null> {
  return new Set([
    ...ledger.values().flatMap(({ decisionIds }) => decisionIds),
    ...rollouts.values().flatMap(({ approvalId, hosts }) => [approvalId, ...hosts.flatMap((one) => one.decisionIds)]),
  ]);
}

/** Infinite while an answer, an outcome or the result of a call is missing. */
function endOf({ plan, verdict, approval, actions, outcome }: Decision): number {
  const isUnsettled = actions.values().some(({ state }) => state === 'intended' || state === 'unknown');
  if (isUnsettled || approval?.state === 'requested' || (outcome === null && actions.size > 0)) return Infinity;
  return Math.max(...[plan, verdict, approval, outcome].map((record) => record?.atMs ?? 0));
}

/** Planners compare new plans with these: remembered and failed repairs, containments and changes of capacity. */
function isReadWhole({ plan, approval, actions }: Decision): boolean {
  if (approval === null && actions.size === 0) return false;
  const isRepair =
    plan.proposal !== undefined || plan.verification.repairs !== undefined || plan.move?.source === 'operator';
  return isRepair || isContainmentPlan(plan) || (isCapacityPlan(plan) && plan.kind !== 'give-back');
}

/** A plan that an operator carried out by hand goes on counting in its playbook's track record. */
function keepManualResults(knowledge: Knowledge, leaving: ReadonlySet<Decision>): void {
  const fromMs = leaving.values().reduce((first, { plan }) => Math.min(first, plan.atMs), Infinity);
  for (const control of knowledge.controls) {
    if (control.event !== 'person-change-seen' || control.atMs < fromMs) continue;
    const applied = decisionAppliedManually(control, knowledge);
    if (applied !== null && leaving.has(applied))
      knowledge.oldManualChanges.set(manualChangeKey(control), manualChangeEntry(knowledge, control));
  }
}

function digestOf({ decisions, diagnoses }: Knowledge, incident: Incident): IncidentDigest {
  const { id, entity, openedAtMs, resolvedAtMs, trust, stormId, decisionIds } = incident;
  const helped = decisionIds.map((one) => decisions.get(one)).findLast((one) => one?.outcome?.result === 'succeeded');
  const cause = (helped?.plan.cause ?? diagnoses.get(id)?.causes[0])?.kind ?? null;
  const signalIds = [...new Map(incident.signalIds.map((one) => [one.split(':')[0], one])).values()];
  return {
    id,
    entity,
    openedAtMs,
    resolvedAtMs,
    ...(trust && { trust }),
    ...(stormId && { stormId }),
    signalIds,
    cause,
  };
}

function summaryOf(decision: Decision): DecisionSummary {
  const all = [...decision.actions.values()];
  const entries = (refused: boolean) =>
    all.filter(({ state }) => (state === 'refused') === refused).map((one) => toActionHistoryEntry(decision, one));
  const refusals = entries(true);
  const changeKeys = all.flatMap(({ spec }) => changeKeyOf(spec) ?? []);
  const rollbackUndos = rollbackUndosOf(decision);
  return {
    endedAtMs: decision.outcome!.atMs,
    actions: entries(false),
    ...(refusals.length > 0 && { refusals }),
    ...(changeKeys.length > 0 && { changeKeys }),
    ...(rollbackUndos.length > 0 && { rollbackUndos }),
  };
}

/** The rollbacks that would undo a decision that did not fail, as canonical JSON. */
function rollbackUndosOf({ plan, outcome }: Decision): string[] {
  if (outcome?.result !== 'succeeded' && outcome?.result !== 'inconclusive') return [];
  return plan.steps.flatMap(({ undo }) => (undo?.name === 'workload.rollback' ? canonicalJson(undo) : []));
}
