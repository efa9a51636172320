import {
  type ActionName,
  actionEntryOf,
  builtInActionNames,
  type CapacityEffect,
  isBuiltInActionName,
  type RiskClass,
} from '../../../model/actions.ts';
import type { Job } from '../../../model/cluster/job.ts';
import { type EntityKind, entityKinds } from '../../../model/entity.ts';
import { causeKinds } from '../../../model/incident.ts';
import { type ClusterNode, instanceStates, workloadRoles } from '../../../model/inventory.ts';
import { findingPatchPlaybook, type Plan } from '../../../model/plan.ts';
import { grantKinds, kindsProvableFor, provableKinds } from '../../../model/plans/plan-evidence.ts';
import { grantsTrials } from '../grants-trials.ts';
import type { ConfiguredNames, PolicyRule } from '../policy.ts';
import { targetIdFields } from '../rule-variables.ts';
import type { Literal } from './formula.ts';
import type { DomainOf, ValueDomain } from './satisfiable.ts';

/** Lists the members of a union type. The compiler refuses a list that has fallen behind the type. */
export const membersOfUnion = <Union extends string>(members: Record<Union, 0>): string[] => Object.keys(members);

export const setDomain = (values: readonly Literal[]): ValueDomain => ({ type: 'set', values: [...new Set(values)] });
export const countDomain = { type: 'range', min: 0, max: Infinity, isWhole: true } as const;
export const amountDomain = { type: 'range', min: 0, max: Infinity } as const;
const ratio = { type: 'range', min: 0, max: 1 } as const;
const name = { type: 'name', known: [], accepts: (text: string) => !text.includes('*') } as const;

export const statesByKind: Readonly<Partial<Record<EntityKind, readonly string[]>>> = {
  instance: instanceStates,
  node: membersOfUnion<ClusterNode['state']>({ ready: 0, 'not-ready': 0, parked: 0, unknown: 0 }),
  job: membersOfUnion<Job['state']>({ pending: 0, running: 0, succeeded: 0, failed: 0, stopped: 0, unknown: 0 }),
};

const fixedDomains: Readonly<Record<string, ValueDomain>> = {
  'action.risk': setDomain(membersOfUnion<RiskClass>({ safe: 0, low: 0, high: 0, severe: 0 })),
  'action.capacity': setDomain(membersOfUnion<CapacityEffect>({ gives: 0, takes: 0, neither: 0 })),
  ...Object.fromEntries(targetIdFields.map((field) => [`target.${field}`, { ...name, isId: true }])),
  'target.namespace': name,
  'target.kind': setDomain(entityKinds),
  'target.role': setDomain([...workloadRoles, '']),
  'target.state': setDomain([...Object.values(statesByKind).flat(), '']),
  'plan.origin': setDomain(membersOfUnion<Plan['origin']>({ rules: 0, model: 0, person: 0 })),
  'plan.evidence': setDomain([...grantKinds, 'none']),
  'plan.targets': countDomain,
  'plan.to': { ...countDomain, isOptional: true },
  'plan.change': { ...countDomain, isOptional: true },
  'plan.bytes': { ...amountDomain, isOptional: true },
  'incident.severity': { ...countDomain, min: 1, max: 4 },
  'diagnosis.confidence': ratio,
  'diagnosis.signals': countDomain,
  'data.ageMs': amountDomain,
  'cluster.id': name,
  'cluster.unhealthyRatio': ratio,
  'rehearsal.status': setDomain(
    membersOfUnion<Plan['rehearsal']['status']>({ none: 0, 'cannot-rehearse': 0, rehearsed: 0 }),
  ),
  'rehearsal.recoversAlone': { ...ratio, isOptional: true },
  'record.succeeded': countDomain,
  'record.failed': countDomain,
  'record.lowerBound': ratio,
  'errorBudget.ratio': { ...ratio, min: -Infinity },
};

/** Plans that come from no playbook file have these names. */
const builtInPlanName = /^(proposal|move-(restart|scale|cpu|memory|custom|step)|(capacity|patch)-[a-z-]+)$/;
const isWellFormed = (text: string) => /^[a-z0-9][a-z0-9.-]*$/.test(text);

/** The values of the rule variables. Without `names`, any well-formed cause or playbook may exist. */
export function ruleDomains(names: ConfiguredNames | null, rules: readonly PolicyRule[] = []): DomainOf {
  const domains: Readonly<Record<string, ValueDomain>> = {
    ...fixedDomains,
    ...(rules.length > 0 && !grantsTrials({ rules }) && { 'plan.evidence': setDomain([...provableKinds, 'none']) }),
    'action.name': setDomain([...new Set([...builtInActionNames, ...rules.flatMap(({ actions }) => [...actions])])]),
    'diagnosis.cause':
      names === null
        ? { type: 'name', known: causeKinds, accepts: isWellFormed }
        : setDomain([...causeKinds, ...names.causes]),
    'plan.playbook': {
      type: 'name',
      known: ['proposal', findingPatchPlaybook, ...(names?.playbooks ?? [])],
      accepts: (text) => builtInPlanName.test(text) || (names?.playbooks.includes(text) ?? isWellFormed(text)),
    },
  };
  return (variable) => domains[variable];
}

const empty = setDomain(['']);
const missing = setDomain([Number.NaN]);

/** Narrows the domains to what a rule can see for one action. For example, a node has no role. */
export function domainsForAction(action: ActionName, domainOf: DomainOf): DomainOf {
  // The rest depends on a declaration, which may change without the policy.
  if (!isBuiltInActionName(action))
    return (variable) => (variable === 'action.name' ? setDomain([action]) : domainOf(variable));
  const { risk, reversible, capacity, targetKind, otherTargetKind = targetKind, sample } = actionEntryOf(action);
  const kinds = [targetKind, otherTargetKind];
  const isOn = (...some: EntityKind[]) => kinds.some((kind) => some.includes(kind));
  const paramsFor = (count: number, bytes: number) => JSON.stringify(sample({ to: count, count, bytes }));
  const hasWorkload = isOn('instance', 'workload', 'replica-group', 'job', 'resource');
  const evidence = domainOf('plan.evidence');
  const canBeSeen = (kind: string) => evidence?.type !== 'set' || evidence.values.includes(kind);
  const narrowed: Readonly<Record<string, ValueDomain>> = {
    'action.name': setDomain([action]),
    'action.risk': setDomain([risk]),
    'plan.evidence': setDomain([...kindsProvableFor(action).filter(canBeSeen), 'none']),
    'action.reversible': setDomain([reversible]),
    ...(capacity !== null && { 'action.capacity': setDomain([capacity]) }),
    'target.kind': setDomain(kinds),
    'target.state': setDomain([...kinds.flatMap((kind) => statesByKind[kind] ?? []), '']),
    ...(!hasWorkload && { 'target.role': empty, 'target.workload': empty, 'target.namespace': empty }),
    ...(!isOn('instance', 'node') && {
      'target.node': empty,
      'target.zone': empty,
      'target.site': empty,
      'target.healthy': setDomain([true]),
    }),
    ...(paramsFor(1, 1) === paramsFor(1_000, 1) && { 'plan.to': missing, 'plan.change': missing }),
    ...(paramsFor(1, 1) === paramsFor(1, 2) && { 'plan.bytes': missing }),
  };
  const hasLabels = hasWorkload || isOn('node');
  return (variable) =>
    !hasLabels && variable.startsWith('target.labels.') ? empty : (narrowed[variable] ?? domainOf(variable));
}
