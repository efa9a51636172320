import { lazily } from '../../../model/collections/memoize.ts';
import type { Plan } from '../../../model/plan.ts';
import {
  type EvidenceCondition,
  type GrantKind,
  kindsProvableFor,
  type PlanEvidence,
  provenKindOf,
} from '../../../model/plans/plan-evidence.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import type { AnalysisState } from '../../analyze/analysis-state.ts';
import { activeSignals } from '../../analyze/run-detectors.ts';
import { servicesBehind } from '../../analyze/services/service-graph.ts';
import { countsAs } from '../../analyze/signals/trust.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { affectedIds, effectsOf, isUndoEffect } from '../effects.ts';
import type { ClusterFacts } from '../facts.ts';
import { changesRevertedBy } from '../limits/reverts.ts';
import { isDraftedFromFacts, isFirstChoice } from '../model-reply.ts';
import type { ReplicaHistory } from '../replica-history.ts';
import { rowOf } from './autonomy-table.ts';
import type { Conditions, EvidenceCase } from './evidence-case.ts';
import { journalFactsOf } from './journal-facts.ts';
import { withoutDraftedCounts } from './unconfirmed.ts';
import { undoneStatesOf } from './undone-changes.ts';

interface EvidenceSources {
  readonly monitor: Monitor;
  readonly analysis: AnalysisState;
  readonly knowledge: Knowledge;
  readonly guard: { readonly replicas: ReplicaHistory };
}

interface EvidenceQuery {
  readonly nowMs: number;
  /** Whether the policy grants bounded trials. A plan that is not proven is then measured as one. */
  readonly trials: boolean;
  /** The guard's checks of the plan's return, had it run on this kind of evidence. */
  readonly checksOfReturn: (kind: GrantKind) => readonly GuardCheck[];
}

/** Measures a plan's row of the table, and adds the condition on who chose it. Undefined if the table has no row for it. */
export function establishEvidence(
  sources: EvidenceSources,
  plan: Plan,
  facts: ClusterFacts,
  { nowMs, trials, checksOfReturn }: EvidenceQuery,
): PlanEvidence | undefined {
  const decision = sources.knowledge.decisions.get(plan.decisionId);
  // A plan's first action removes its own evidence. The journal's then holds, also after a crash of the agent.
  if (decision?.plan.planHash === plan.planHash && decision.actions.size > 0) {
    const evidence = decision.verdict?.evidence;
    return trials || evidence?.kind !== 'trial' ? evidence : undefined;
  }
  const observed = withoutDraftedCounts(evidenceCaseOf(sources, plan, facts, nowMs));
  const row = rowOf(plan, observed);
  if (row === undefined) return undefined;
  const given = { ...observed, checksOfReturn: () => checksOfReturn(row.kind) };
  const fits = (kind: GrantKind) => plan.steps.every(({ action }) => kindsProvableFor(action.name).includes(kind));
  const always = lazily(() => measure(row.always, given));
  const evidenceOf = (kind: GrantKind, conditions: readonly EvidenceCondition[]): PlanEvidence => ({
    kind,
    workloadIds: given.workloadIds,
    conditions,
    ...(given.targets.every(isUndoEffect) && { undoneStates: undoneStatesOf(given) }),
  });
  // Where trials are granted, a proof does not depend on who proposed the plan.
  const source = trials || plan.kind !== 'remediation' ? [] : [{ name: 'source', ...isDraftedFromFacts(plan) }];
  const proof =
    row.proof && fits(row.kind)
      ? evidenceOf(row.kind, [...source, ...always(), ...measure(row.proof, given)])
      : undefined;
  if (!trials || provenKindOf(proof) !== 'none' || !fits('trial')) return proof;
  // The measured growth is the evidence, so a prevention need not be anybody's first choice. The model can still object.
  const prevention: PlanEvidence | undefined =
    plan.prevents && row.prevention
      ? { ...evidenceOf('trial', [...always(), ...measure(row.prevention, given)]), isPrevention: true }
      : undefined;
  if (!row.trial || provenKindOf(prevention) !== 'none') return prevention ?? proof;
  const choice = { name: 'first-choice', ...isFirstChoice(sources.knowledge, plan, given.topology, given.nowMs) };
  const trial = evidenceOf('trial', [...always(), ...measure(row.trial, given), choice]);
  // Once work is harmed, the failure can no longer be prevented, and the plan is judged as any other.
  return prevention && !trial.conditions.some(({ name, holds }) => name === 'harm' && holds) ? prevention : trial;
}

const measure = (tests: Conditions, given: EvidenceCase): EvidenceCondition[] =>
  Object.entries(tests).map(([name, test]) => ({ name, ...test(given) }));

function evidenceCaseOf(
  { monitor, analysis, knowledge, guard }: EvidenceSources,
  plan: Plan,
  facts: ClusterFacts,
  nowMs: number,
): Omit<EvidenceCase, 'checksOfReturn'> {
  const topology = topologyOf(facts.inventory);
  const actions = plan.steps.map(({ action }) => action);
  const effects = effectsOf(actions, facts.inventory);
  const targets = effects.filter(({ isTarget }) => isTarget);
  const instances = affectedIds(effects, 'instance', 'starts', 'interrupts').flatMap(
    (id) => topology.instances.get(id) ?? [],
  );
  const workloadIds = [
    ...new Set([
      ...targets.flatMap(({ entity }) => servicesBehind(topology, entity)),
      ...actions
        .flatMap((action) => changesRevertedBy(action, facts.inventory))
        .flatMap((change) => change.affectedIds),
      ...instances.map(({ workloadId }) => workloadId),
    ]),
  ];
  return {
    monitor,
    topology,
    nowMs,
    recovered: analysis.incidents.recovered,
    plan,
    targets,
    workloadIds,
    instances,
    facts,
    journal: journalFactsOf({ knowledge, monitor, plan, workloadIds, nowMs }),
    known: analysis.known,
    resources: analysis.resources,
    replicas: guard.replicas,
    signals: activeSignals(analysis).filter(countsAs.queried),
  };
}
