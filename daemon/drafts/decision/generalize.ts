import type { Selector } from '../../../agent/plan/playbook-schema.ts';
import { type ActionSpec, actionCatalogue } from '../../../model/actions.ts';
import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import { signalTraits } from '../../../model/signal.ts';
import type { DraftStep, Formula, Targets } from '../playbook-text.ts';
import { type Evidence, nodeOf, relatedTo, signalsOf, workloadOf } from './evidence.ts';

/** One step of the playbook, with the actions of the decision that it must plan again. */
export interface GeneralStep extends Omit<DraftStep, 'comments'> {
  readonly actions: readonly ActionSpec[];
}

type Step = Evidence['decision']['plan']['steps'][number];

/** The steps of a decision as a playbook finds them from the entity of its trigger; null where no selector finds one. */
export function generalSteps(anchor: EntityRef, evidence: Evidence): GeneralStep[] | null {
  const runs: Step[][] = [];
  const placeOf = ({ action: { target } }: Step) =>
    target.kind === 'instance' ? workloadOf(target, evidence) : target.kind === 'node' ? 'node' : target.id;
  for (const step of evidence.decision.plan.steps) {
    const last = runs.at(-1)?.[0];
    const isPeer =
      last?.action.name === step.action.name &&
      placeOf(last) === placeOf(step) &&
      !isSameEntity(last.action.target, step.action.target);
    if (isPeer) runs.at(-1)!.push(step);
    else runs.push([step]);
  }
  const steps = runs.map((run) => {
    // Peers with the same fault each get a plan of their own.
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
        targets,
        params: paramsOf(run[0]!, evidence),
        waits: run[0]!.until !== undefined,
        actions,
      }
    );
  });
  return steps.every((step) => step !== null) ? steps : null;
}

/** A name is the last resort, and only that of something declared: instances and nodes come and go. */
function targetsOf(all: readonly EntityRef[], anchor: EntityRef, evidence: Evidence): Targets | null {
  const target = all[0]!;
  const found = (from: Selector, holds: boolean): Targets | null => (holds ? { from } : null);
  const named: Targets = { from: 'named', name: target.id };
  if (target.kind === 'cluster') return { from: 'cluster' };
  if (isSameEntity(target, anchor)) return { from: 'cause' };
  switch (target.kind) {
    case 'workload': {
      const producers = anchor.kind === 'queue' ? relatedTo(anchor.id, 'produces-to', evidence) : [];
      return (
        found('workload', workloadOf(anchor, evidence) === target.id) ??
        found('producer', producers.join() === target.id) ??
        named
      );
    }
    case 'queue':
      return (
        found(
          'queue',
          anchor.kind !== 'queue' &&
            relatedTo(target.id, 'consumes-from', evidence)[0] === workloadOf(anchor, evidence),
        ) ?? named
      );
    case 'node':
      if (anchor.kind === 'zone') return { from: 'nodes-there', maxItems: Math.min(all.length, 10) };
      return found('node', all.length === 1 && anchor.kind === 'instance' && nodeOf(anchor.id, evidence) === target.id);
    case 'instance':
      return instancesOf(all, anchor, evidence);
    case 'replica-group':
      return found('groups-led', leads(anchor, target, evidence)) ?? named;
    default:
      return null;
  }
}

function leads(anchor: EntityRef, group: EntityRef, evidence: Evidence): boolean {
  const leader = evidence.decision.plan.footprint.targets[`replica-group/${group.id}`] ?? '';
  // The node of a leader is known only to a running daemon; a handover for a node's fault is from that node.
  return anchor.kind === 'node' ? (nodeOf(leader, evidence) ?? anchor.id) === anchor.id : anchor.id === leader;
}

function instancesOf(all: readonly EntityRef[], anchor: EntityRef, evidence: Evidence): Targets | null {
  const down = signalsOf(evidence).filter(({ kind }) => signalTraits[kind].instance !== undefined);
  const { instances, healthyInstances } = evidence.decision.plan.blastRadius;
  const workload = workloadOf(all[0]!, evidence);
  const isFailing = (one: EntityRef) =>
    down.some(({ entity }) => isSameEntity(entity, one)) ||
    (instances.includes(one.id) && !healthyInstances.includes(one.id));
  const isWithin = ({ id }: EntityRef) =>
    anchor.kind === 'node' || anchor.kind === 'zone'
      ? anchor.kind === 'zone' || (nodeOf(id, evidence) ?? anchor.id) === anchor.id
      : anchor.kind !== 'instance' && workload !== null && workloadOf(anchor, evidence) === workload;
  if (all.every((one) => isFailing(one) && isWithin(one)))
    return { from: 'failing', maxItems: Math.min(all.length, 10) };
  const members = evidence.decision.plan.footprint.members.filter(
    (id) => workloadOf({ kind: 'instance', id }, evidence) === workload,
  );
  return workload !== null && members.length === all.length
    ? { from: 'named', name: workload, maxItems: Math.min(all.length, 10) }
    : null;
}

/** An amount relative to what there is, as the undo recorded that. It may reach four times what the decision set. */
function paramsOf({ action, undo }: Step, { decision }: Evidence): DraftStep['params'] {
  const params = action.params as Readonly<Record<string, number | string | null>>;
  // Recreating removed instances sets the count that there is, and has no undo.
  const before = (undo?.params ?? (decision.plan.cause.kind === 'instance-removed' ? params : {})) as Readonly<
    Record<string, unknown>
  >;
  // Such as the version to go back to: the planner looks it up.
  if (actionCatalogue[action.name].fromCluster !== undefined) return {};
  const entries = Object.entries(params).flatMap(([key, to]) => {
    const [from, amount] = [before[key], amounts[key]];
    if (key === 'volumeId') return [];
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
  (from: number, to: number): Formula => ({
    value: to === from ? current : `${current} ${to > from ? '+' : '-'} ${double(Math.abs(to - from))}`,
    min: 1,
    max: 4 * to,
  });

const times =
  (current: string, isWhole: boolean) =>
  (from: number, to: number): Formula | null => {
    const product = `${current} * ${double(to / from)}`;
    return from === 0
      ? null
      : { value: isWhole ? `double(int(${product} + 0.5))` : product, min: isWhole ? 1 : 0.001, max: 4 * to };
  };

const amounts: Readonly<Record<string, (from: number, to: number) => Formula | null>> = {
  to: plus('workload.desired(target.workload)'),
  floor: plus('workload.floor(target.workload)'),
  ceiling: plus('workload.ceiling(target.workload)'),
  memoryBytes: times('workload.memoryLimit(target.workload)', true),
  cpuCores: times('workload.cpuLimit(target.workload)', false),
  parallelism: times('job.parallelism(target)', true),
};
