import type { PlaybookSelector } from '../../../agent/plan/playbooks/playbook-schema.ts';
import { isCustomActionName } from '../../../model/actions/custom-action.ts';
import { type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import { signalTraits } from '../../../model/signal.ts';
import type { AmountFormula, DraftStep, StepTargets } from '../playbook-text.ts';
import {
  type DecisionEvidence,
  findNodeIdInEvidence,
  findWorkloadIdInEvidence,
  incidentSignalsOf,
  workloadsOfQueue,
} from './evidence.ts';

/** A playbook step derived from a past decision, together with the original actions that it stands for. */
export interface GeneralizedStep extends Omit<DraftStep, 'comments'> {
  readonly actions: readonly ActionSpec[];
}

type Step = DecisionEvidence['decision']['plan']['steps'][number];

/**
 * Turns a past decision's steps into reusable playbook steps. Each concrete target becomes a selector, such as "the
 * workload of the faulty instance". Returns null if no selector fits a step.
 */
export function generalizeDecisionSteps(anchor: EntityRef, evidence: DecisionEvidence): GeneralizedStep[] | null {
  const runs: Step[][] = [];
  const peerGroupOf = ({ action: { target } }: Step) =>
    target.kind === 'instance'
      ? findWorkloadIdInEvidence(target, evidence)
      : target.kind === 'node'
        ? 'node'
        : target.id;
  for (const step of evidence.decision.plan.steps) {
    const last = runs.at(-1)?.[0];
    const isPeer =
      last?.action.name === step.action.name &&
      peerGroupOf(last) === peerGroupOf(step) &&
      !isSameEntity(last.action.target, step.action.target);
    if (isPeer) runs.at(-1)!.push(step);
    else runs.push([step]);
  }
  const steps = runs.map((run) => {
    // If the faulty entity is one of several targets, keep only the action on it. Each of the others will trigger the
    // playbook by itself.
    const own = run.filter(({ action }) => isSameEntity(action.target, anchor));
    const actions = (own.length > 0 ? own : run).map(({ action }) => action);
    const targets = targetsOf(
      actions.map(({ target }) => target),
      anchor,
      evidence,
    );
    return (
      targets && {
        action: run[0]!.action.name,
        targets: actions.some(({ name, target }) => isCustomActionName(name) && target.kind === 'instance')
          ? { ...targets, type: 'instance' as const }
          : targets,
        params: paramsOf(run[0]!, evidence),
        waits: run[0]!.until !== undefined,
        actions,
      }
    );
  });
  return steps.every((step) => step !== null) ? steps : null;
}

/**
 * Picks a selector for the targets. Selecting by name is the last resort, and never used for instances or nodes, which
 * are ephemeral.
 */
function targetsOf(all: readonly EntityRef[], anchor: EntityRef, evidence: DecisionEvidence): StepTargets | null {
  const target = all[0]!;
  const found = (from: PlaybookSelector, holds: boolean): StepTargets | null => (holds ? { from } : null);
  const named: StepTargets = { from: 'named', name: target.id };
  if (target.kind === 'cluster') return { from: 'cluster' };
  if (isSameEntity(target, anchor)) return { from: 'cause' };
  switch (target.kind) {
    case 'workload': {
      const producers = anchor.kind === 'queue' ? workloadsOfQueue(anchor.id, 'produces-to', evidence) : [];
      return (
        found('workload', findWorkloadIdInEvidence(anchor, evidence) === target.id) ??
        found('producer', producers.join() === target.id) ??
        named
      );
    }
    case 'queue':
      return (
        found(
          'queue',
          anchor.kind !== 'queue' &&
            workloadsOfQueue(target.id, 'consumes-from', evidence)[0] === findWorkloadIdInEvidence(anchor, evidence),
        ) ?? named
      );
    case 'node':
      if (anchor.kind === 'zone') return { from: 'nodes-there', maxItems: Math.min(all.length, 10) };
      return found(
        'node',
        all.length === 1 && anchor.kind === 'instance' && findNodeIdInEvidence(anchor.id, evidence) === target.id,
      );
    case 'instance':
      return instancesOf(all, anchor, evidence);
    case 'replica-group':
      return found('groups-led', leads(anchor, target, evidence)) ?? named;
    default:
      return null;
  }
}

function leads(anchor: EntityRef, group: EntityRef, evidence: DecisionEvidence): boolean {
  const leader = evidence.decision.plan.footprint.targets[`replica-group/${group.id}`] ?? '';
  // If the node of the replica group's leader is unknown (no daemon is running), assume that it was the faulty node.
  return anchor.kind === 'node'
    ? (findNodeIdInEvidence(leader, evidence) ?? anchor.id) === anchor.id
    : anchor.id === leader;
}

function instancesOf(all: readonly EntityRef[], anchor: EntityRef, evidence: DecisionEvidence): StepTargets | null {
  const down = incidentSignalsOf(evidence).filter(({ kind }) => signalTraits[kind].instance !== undefined);
  const { instances, healthyInstances } = evidence.decision.plan.blastRadius;
  const workload = findWorkloadIdInEvidence(all[0]!, evidence);
  const isFailing = (one: EntityRef) =>
    down.some(({ entity }) => isSameEntity(entity, one)) ||
    (instances.includes(one.id) && !healthyInstances.includes(one.id));
  const isWithin = ({ id }: EntityRef) =>
    anchor.kind === 'node' || anchor.kind === 'zone'
      ? anchor.kind === 'zone' || (findNodeIdInEvidence(id, evidence) ?? anchor.id) === anchor.id
      : anchor.kind !== 'instance' && workload !== null && findWorkloadIdInEvidence(anchor, evidence) === workload;
  if (all.every((one) => isFailing(one) && isWithin(one)))
    return { from: 'failing', maxItems: Math.min(all.length, 10) };
  const members = evidence.decision.plan.footprint.members.filter(
    (id) => findWorkloadIdInEvidence({ kind: 'instance', id }, evidence) === workload,
  );
  return workload !== null && members.length === all.length
    ? { from: 'named', name: workload, maxItems: Math.min(all.length, 10) }
    : null;
}

/**
 * Turns an action's absolute amounts into formulas relative to the current value, such as "desired + 2". The undo
 * action supplies the earlier value. Each formula is capped at four times the value that the decision set.
 */
function paramsOf({ action, undo }: Step, { decision }: DecisionEvidence): DraftStep['params'] {
  const params = action.params as Readonly<Record<string, number | string | null>>;
  // Take the earlier values from the undo action. A scale action that only recreates deleted instances has no undo; its
  // replica count was the same before.
  const before = (undo?.params ?? (decision.plan.cause.kind === 'instance-removed' ? params : {})) as Readonly<
    Record<string, unknown>
  >;
  // The planner looks these parameters up itself, such as the version to roll back to.
  if (actionEntryOf(action).fromCluster !== undefined) return {};
  const entries = Object.entries(params).flatMap(([key, to]) => {
    const [from, amount] = [before[key], amounts[key]];
    if (key === 'volumeId' || key === 'container') return [];
    const isRelative = amount !== undefined && typeof to === 'number' && typeof from === 'number' && to > 0;
    return [[key, isRelative ? (amount(from, to) ?? to) : to]];
  });
  return Object.fromEntries(entries);
}

const double = (value: number) =>
  Number(value.toFixed(4))
    .toFixed(4)
    .replace(/0{1,3}$/, '');

const plus =
  (current: string) =>
  (from: number, to: number): AmountFormula => ({
    value: to === from ? current : `${current} ${to > from ? '+' : '-'} ${double(Math.abs(to - from))}`,
    min: 1,
    max: 4 * to,
  });

const times =
  (current: string, isWhole: boolean) =>
  (from: number, to: number): AmountFormula | null => {
    const product = `${current} * ${double(to / from)}`;
    return from === 0
      ? null
      : { value: isWhole ? `double(int(${product} + 0.5))` : product, min: isWhole ? 1 : 0.001, max: 4 * to };
  };

const amounts: Readonly<Record<string, (from: number, to: number) => AmountFormula | null>> = {
  to: plus('workload.desired(target.workload)'),
  floor: plus('workload.floor(target.workload)'),
  ceiling: plus('workload.ceiling(target.workload)'),
  memoryBytes: times('workload.memoryLimit(target.workload)', true),
  cpuCores: times('workload.cpuLimit(target.workload)', false),
  parallelism: times('job.parallelism(target)', true),
};
