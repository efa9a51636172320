import { type ActionRef, type ActionSpec, actionEntryOf, actionSpecOf } from '../../../model/actions.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Inventory, WorkloadRole } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { type GrantKind, kindsProvableFor } from '../../../model/plans/plan-evidence.ts';
import { emptyTrackRecord } from '../../knowledge/track-record.ts';
import type { PolicyRuleVariableValues } from '../../policy/rule-variables.ts';
import type { ClusterFacts } from '../facts.ts';
import { readRuleFacts } from '../rule-facts.ts';
import type { PartialRuleFacts } from './partial-condition.ts';

/** An action of which only the lasting facts are known: no incident, no plan, and nothing about health or placement. */
export interface ActionCase extends PartialRuleFacts {
  readonly action: ActionSpec;
  /** Null if the target stands for any of its kind or role. */
  readonly inventory: Inventory | null;
}

export function sampleActionOn(action: ActionRef, target: EntityRef, params: object = {}): ActionSpec {
  return actionSpecOf(action, target, {
    ...actionEntryOf(action).sample({ to: 1, count: 1, bytes: 2 ** 30 }),
    ...params,
  });
}

const ofAction = new Set(['action.name', 'action.risk', 'action.reversible', 'target.kind']);
const ofTarget = new Set(['id', 'role', 'workload', 'namespace', 'labels', 'holdsData'].map((one) => `target.${one}`));
const ofPlacement = new Set(['target.node', 'target.zone', 'target.site']);

/** Only the variables that `isKnown` accepts are ever read, so the rest of the plan and the facts can be missing. */
function valuesOf(action: ActionSpec, inventory: Inventory): PolicyRuleVariableValues {
  const facts = { inventory, unhealthyInstances: new Set<string>() } as unknown as ClusterFacts;
  return readRuleFacts(
    action,
    { steps: [], cause: { kind: 'instance-crash' } } as unknown as Plan,
    facts,
    () => emptyTrackRecord,
  );
}

function followsFromAction(variable: string, { name, target }: ActionSpec, values: PolicyRuleVariableValues): boolean {
  if (variable === 'action.capacity') return actionEntryOf(name).capacity !== null;
  if (variable === 'plan.to' || variable === 'plan.change') return Number.isNaN(values.plan.to);
  if (variable === 'plan.bytes') return Number.isNaN(values.plan.bytes);
  if (variable === 'target.state' && target.kind === 'job') return false;
  if (variable === 'target.healthy' || variable === 'target.state' || ofPlacement.has(variable))
    return target.kind !== 'instance' && target.kind !== 'node';
  return ofAction.has(variable);
}

export function caseOnCluster(action: ActionSpec, inventory: Inventory): ActionCase {
  const values = valuesOf(action, inventory);
  const isKnown = (variable: string) =>
    variable === 'cluster.id' ||
    ofTarget.has(variable) ||
    (action.target.kind === 'node' && ofPlacement.has(variable)) ||
    followsFromAction(variable, action, values);
  return { action, inventory, values, isKnown };
}

const noEntities = {
  sites: [],
  zones: [],
  nodes: [],
  workloads: [],
  instances: [],
  replicaGroups: [],
  queues: [],
  jobs: [],
  edges: [],
};
const noCluster: Inventory = { clusterId: '', version: 0, observedAtMs: {}, ...noEntities };

/** @param role null for any target of the action's kind */
export function caseOnAnyTarget(action: ActionSpec, role: WorkloadRole | null): ActionCase {
  const read = valuesOf(action, noCluster);
  const holdsData = role !== null && workloadHoldsData({ role });
  const values = {
    action: read.action,
    plan: read.plan,
    target: { ...read.target, role: role ?? '', holdsData },
  } as PolicyRuleVariableValues;
  const hasNoWorkload = ['node', 'node-group', 'queue', 'cluster'].includes(action.target.kind);
  const isKnown = (variable: string) =>
    (variable === 'target.role' && role !== null) ||
    (variable === 'target.holdsData' && holdsData) ||
    (hasNoWorkload && ['target.role', 'target.workload', 'target.namespace'].includes(variable)) ||
    followsFromAction(variable, action, values);
  return { action, inventory: null, values, isKnown };
}

/** The evidence that the guard could ever prove for an action on its target. */
export const provableKindsOf = ({ action, values, isKnown }: ActionCase): GrantKind[] =>
  kindsProvableFor(action.name).filter(
    (kind) => kind === 'crash' || !(isKnown('target.holdsData') && values.target.holdsData),
  );

export function withEvidence(subject: ActionCase, evidence: GrantKind | 'none'): ActionCase {
  const { action, target, cluster, plan, isCalled } = subject.values;
  const values = { action, target, cluster, plan: { ...plan, evidence }, isCalled: isCalled?.bind(subject.values) };
  return {
    ...subject,
    values: values as PolicyRuleVariableValues,
    isKnown: (variable) => variable === 'plan.evidence' || subject.isKnown(variable),
  };
}
