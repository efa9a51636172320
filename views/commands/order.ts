import { allEntities, findEntities } from '../../agent/monitor/find-entities.ts';
import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { closestMatch } from '../../config/closest-match.ts';
import { scaledValueOf } from '../../model/actions/workload.ts';
import type { ActionName } from '../../model/actions.ts';
import type { AgentCommand } from '../../model/command.ts';
import { type EntityKind, type EntityRef, entityKey, noIncident } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { t, term } from '../../model/messages/language.ts';
import type { ProposedStep } from '../../model/plans/proposal.ts';
import type { DeclaredAction } from '../agent-api.ts';
import type { ReadArguments } from './arguments.ts';
import { refuseLooseWords } from './doubt.ts';
import { type RefusedLine, refuseLine } from './refusal.ts';
import { type CommandContext, onlyOne, renamed } from './resolve.ts';
import type { CommandEntry, CommandName } from './table.ts';

type ActionByKind = Readonly<Partial<Record<EntityKind, ActionName>>>;

const actionsOfVerb: Readonly<Partial<Record<CommandName, ActionByKind>>> = {
  restart: { workload: 'workload.restart', instance: 'instance.restart', job: 'job.restart' },
  scale: { workload: 'workload.scale' },
  rollback: { workload: 'workload.rollback' },
  drain: { node: 'node.drain' },
};

/** Turns an order, such as `restart api`, into the proposal that `homeostat plan propose` would send. */
export function resolveOrder(
  { name }: CommandEntry,
  read: ReadArguments,
  context: CommandContext,
): AgentCommand | RefusedLine {
  const actions = actionsOfVerb[name];
  const step = name === 'undo' ? null : actions ? builtInStep(actions, read, context) : declaredStep(read, context);
  if (step && 'kind' in step) return step;
  // No list of hedges is complete, so an order takes no unmarked words at all.
  if (read.loose.length > 0) return refuseLooseWords(read);
  const proposal = {
    ...(step ? { steps: [step] } : { steps: [], undo: read.args.name ?? '' }),
    clears: null,
    reason: read.args.why ?? null,
  };
  return { type: 'propose', incidentId: noIncident, proposal, origin: 'person', dryRun: false };
}

function builtInStep(
  actions: ActionByKind,
  read: ReadArguments,
  { inventory }: CommandContext,
): ProposedStep | RefusedLine {
  if (inventory === null) return refuseLine('unknown-name', t`The agent has not read the cluster yet.`);
  const target = targetOf(actions, read, inventory);
  if (target.kind === 'refused') return target;
  const action = actions[target.kind];
  const { workloads, instances, instancesOfWorkload } = indexInventory(inventory);
  if (action === undefined) {
    const instance = target.kind === 'instance' ? instances.get(target.id) : undefined;
    const owner = actions.workload ? instance?.workloadId : instance?.nodeId;
    const kinds = Object.keys(actions).map((kind) => term(kind));
    const why = t`This command takes a ${kinds.join(t` or `)}, not the ${term(target.kind)} ${target.id}.`;
    return refuseLine('usage', why, owner ? [renamed(read, owner)] : []);
  }
  const { replicas: value = null, direction } = read.args;
  const workload = workloads.get(target.id);
  const desired = workload ? scaledValueOf(workload) : 0;
  if (action === 'workload.rollback' && workload?.previousVersion == null)
    return refuseLine('no-effect', t`The agent knows no earlier version of ${target.id}.`);
  // Scaling to the declared count does replace an instance that was removed.
  const isComplete = (instancesOfWorkload.get(target.id)?.length ?? 0) >= desired;
  if (value !== null && isComplete && Number(value) === (/^\d/.test(value) ? desired : 0))
    return refuseLine('no-effect', t`${target.id} is already scaled to ${desired}.`);
  if (direction && (direction === 'up' ? Number(value) < desired : Number(value) > desired))
    return refuseLine(
      'usage',
      direction === 'up'
        ? t`${target.id} is scaled to ${desired}, so ${value} would scale it down.`
        : t`${target.id} is scaled to ${desired}, so ${value} would scale it up.`,
      [`scale ${target.id} to ${value}`],
    );
  return { action, target: entityKey(target), value };
}

/** Prefers the kinds that the verb takes: a queue is often named after its workload. */
function targetOf(actions: ActionByKind, read: ReadArguments, inventory: Inventory): EntityRef | RefusedLine {
  const { name = '' } = read.args;
  const fits = ({ kind }: EntityRef) => kind in actions;
  const readings = [[name], [name.toLowerCase()], Object.keys(actions).map((kind) => `${kind}/${name}`)].map((names) =>
    names.flatMap((spelling) => findEntities(inventory, spelling)),
  );
  const found = readings.find((entities) => entities.some(fits))?.filter(fits) ?? readings.flat().slice(0, 1);
  // A lone container has the name of its workload.
  const isCovered = ({ kind, id }: EntityRef) =>
    kind === 'instance' &&
    found.some(
      (other) => other.kind === 'workload' && other.id === indexInventory(inventory).instances.get(id)?.workloadId,
    );
  if (found.length > 0)
    return onlyOne(
      found.filter((entity) => !isCovered(entity)),
      read,
    );
  const ids = allEntities(inventory)
    .filter(fits)
    .map(({ id }) => id.replace(/.*\//, ''));
  // Compose puts the project's name before the service's.
  const service = closestMatch(
    name.slice(0, 64),
    ids.map((id) => id.replace(/^.*-(?=\D)/, '')),
  );
  const near = closestMatch(name.slice(0, 64), ids) ?? ids.find((id) => id.endsWith(`-${service}`));
  // "wroker" is as near to "broker" as to "worker".
  const second = closestMatch(
    name.slice(0, 64),
    ids.filter((id) => id !== near),
  );
  return refuseLine(
    'unknown-name',
    t`The inventory has no "${name.slice(0, 80)}".`,
    [near, second].flatMap((id) => (id ? renamed(read, id) : [])),
  );
}

/** The agent checks the target and the values against the declaration. */
function declaredStep(read: ReadArguments, { status }: CommandContext): ProposedStep | RefusedLine {
  const { name = '', on, values = [] } = read.args;
  const declared = status?.declaredActions ?? [];
  const typed = name
    .toLowerCase()
    .replace(/^custom\./, '')
    .slice(0, 80);
  const action = declared.find((known) => known.name === typed);
  // Offering the line without its loose words would offer the defaults instead of what was meant.
  if (action?.params.length && read.loose.length > 0)
    return refuseLine('usage', t`Usage: ${declaredActionUsage(action)}.`);
  if (action) return { action: `custom.${typed}`, target: on ?? action.workload, value: values.join(',') || null };
  const near = closestMatch(
    typed,
    declared.map((known) => known.name),
  );
  const meant = near ? [renamed(read, near)] : declared.slice(0, 4).map(declaredActionUsage);
  return refuseLine('unknown-name', t`The configuration declares no action "${typed}".`, meant);
}

export const declaredActionUsage = ({ name, params }: DeclaredAction): string => ['run', name, ...params].join(' ');
