import type { Plan } from '../../../model/plan.ts';
import {
  type GrantKind,
  type PlanEvidence,
  provableActions,
  provenKindOf,
} from '../../../model/plans/plan-evidence.ts';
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
import type { ReplicaHistory } from '../replica-history.ts';
import type { Conditions, EvidenceCase } from './evidence-case.ts';
import { evidenceTable } from './evidence-table.ts';
import { isNotStillPreparing } from './regression.ts';
import { trialConditionsFor } from './trial.ts';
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
}

/** Measures the conditions of the evidence that could speak for a plan; undefined if none could. */
export function establishEvidence(
  sources: EvidenceSources,
  plan: Plan,
  facts: ClusterFacts,
  { nowMs, trials }: EvidenceQuery,
): PlanEvidence | undefined {
  const decision = sources.knowledge.decisions.get(plan.decisionId);
  // A plan's first action removes its own evidence. The journal's then holds, also after a crash of the agent.
  if (decision?.plan.planHash === plan.planHash && decision.actions.size > 0) {
    const evidence = decision.verdict?.evidence;
    return trials || evidence?.kind !== 'trial' ? evidence : undefined;
  }
  const given = evidenceCaseOf(sources, plan, facts, nowMs);
  if (given.targets.length === 0) return undefined;
  const fits = (kind: GrantKind) => plan.steps.every(({ action }) => provableActions[kind].includes(action.name));
  const row = evidenceTable.find(
    ({ of, isMove }) => of === plan.kind && given.targets.every((target) => isMove(target, given.topology)),
  );
  const proof = row && fits(row.kind) ? measure(row.kind, conditionsOf(row, trials), given) : undefined;
  if (!trials || plan.kind !== 'remediation' || provenKindOf(proof) !== 'none' || !fits('trial')) return proof;
  const conditions = trialConditionsFor(given, row?.kind);
  return conditions === null ? proof : measure('trial', conditions, given);
}

/** Where trials are granted, a proof does not depend on who proposed the plan, and an undo has one more condition. */
function conditionsOf({ kind, conditions }: (typeof evidenceTable)[number], trials: boolean): Conditions {
  if (!trials) return conditions;
  const { source: _, ...measured } = conditions;
  return kind === 'regression' ? { ...measured, 'not-preparing': isNotStillPreparing } : measured;
}

function measure(kind: GrantKind, tests: Conditions, given: EvidenceCase): PlanEvidence {
  const { facts, plan, workloadIds, targets } = given;
  const conditions = Object.entries(tests).map(([name, test]) => ({ name, ...test(given) }));
  if (facts.unconfirmedMeasures && plan.kind === 'remediation' && kind !== 'crash')
    conditions.push({ name: 'confirmed', holds: false, why: facts.unconfirmedMeasures });
  return { kind, workloadIds, conditions, ...(targets.every(isUndoEffect) && { undoneStates: undoneStatesOf(given) }) };
}

function evidenceCaseOf(
  { monitor, analysis, knowledge, guard }: EvidenceSources,
  plan: Plan,
  facts: ClusterFacts,
  nowMs: number,
): EvidenceCase {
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
    knowledge,
    known: analysis.known,
    replicas: guard.replicas,
    signals: activeSignals(analysis).filter(countsAs.queried),
  };
}
