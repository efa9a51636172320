import { patchParams, reversed } from '../../model/actions/patch.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import { type Instance, isReady } from '../../model/inventory.ts';
import type { HostPackages } from '../../model/patch.ts';
import type { PlanStep } from '../../model/plan.ts';
import type { RolloutHost } from '../../model/rollout.ts';
import { stated } from '../../model/statement.ts';
import { actionsOn, isTakenOutByRollout } from '../knowledge/rollout-actions.ts';
import { groupsOn, hasVersion, isAmongUnits, problemOf, runOf } from '../monitor/hosts.ts';
import { doerOf } from '../monitor/owners.ts';
import { topologyOf } from '../monitor/topology.ts';
import { inverseOf } from '../plan/bind-action.ts';
import type { PatchStep } from './state.ts';

/** One host on its way to the new versions, or back to the old ones. */
export interface HostMove {
  readonly step: PatchStep;
  readonly host: RolloutHost;
  readonly packages: HostPackages;
  readonly goesBack: boolean;
}

const graceMs = 300_000;
const quote = (words: readonly string[]) => JSON.stringify(words.join(' '));
export const nodeOf = ({ nodeId }: RolloutHost): EntityRef => ({ kind: 'node', id: nodeId });
const refOf = (id: string): EntityRef => ({ kind: 'instance', id });

/** The instances that the host's own engine runs, as opposed to pods on it. */
function unitsOf({ agent: { monitor }, inventory }: PatchStep, host: RolloutHost): Instance[] {
  const engine = doerOf(monitor, { name: 'node.patch', target: nodeOf(host), params: { changes: [] } });
  return (topologyOf(inventory).instancesOfNode.get(host.nodeId) ?? []).filter(
    ({ id }) => doerOf(monitor, { name: 'instance.restart', target: refOf(id), params: { graceMs } }) === engine,
  );
}

/** The units that must serve afterwards: those that did before. */
export function watchedOf(step: PatchStep, host: RolloutHost): RolloutHost['watched'] {
  if (host.beganAtMs !== null) return host.watched;
  const ready = unitsOf(step, host).filter(isReady);
  return Object.fromEntries(ready.map(({ id, restarts }) => [id, restarts]));
}

/**
 * What is left to do, by the facts and by what the journal says was done: the same code begins a host, continues one that was
 * interrupted, and rolls one back.
 * @returns the steps, and the conditions that hold afterwards
 */
export function stepsOf(move: HostMove): { readonly steps: PlanStep[]; readonly expect: string[] } {
  const { step, host, packages, goesBack } = move;
  const all = goesBack ? reversed(patchParams(host.updates)) : patchParams(host.updates);
  const isBroken = goesBack && packages.job?.failure === 'broken';
  const changes = all.changes.filter((one) => isBroken || !hasVersion(packages.installed, one.package, one.to));
  const installed = `host.installed(target, ${quote(all.changes.map((one) => `${one.package}=${one.to}`))})`;
  const install: PlanStep[] = [];
  if (changes.length > 0) {
    const patch = stepOf(move, 'patch', { name: 'node.patch', target: nodeOf(host), params: { changes } });
    install.push({ ...patch, until: [installed], commits: true });
  }
  const restarts = restartsOf(move, changes.length > 0);
  const reboots = restarts.some(({ action }) => action.name === 'node.reboot');
  const out = install.length > 0 || reboots ? drainOf(move) : [];
  const expect = [
    installed,
    ...(reboots ? [`host.rebooted(target, ${quote([packages.bootId])})`] : []),
    `host.serves(target, ${quote(Object.keys(watchedOf(step, host)))})`,
  ];
  const work = [...(goesBack ? [] : fetchOf(move, changes)), ...out, ...install, ...restarts];
  const back = returnOf(move, out);
  const last = work.pop();
  // It is returned to service only once it serves.
  if (last !== undefined) work.push(back.length > 0 ? { ...last, until: expect } : last);
  return { steps: [...work, ...back], expect };
}

function stepOf({ step: { inventory, settings }, goesBack }: HostMove, id: string, action: ActionSpec): PlanStep {
  const { undo, reason } = goesBack
    ? { undo: null, reason: stated('rollback-is-final') }
    : inverseOf(action, topologyOf(inventory));
  const isSlow = ['node.fetch-packages', 'node.patch', 'node.drain', 'instance.drain'].includes(action.name);
  const timeoutMs = isSlow ? settings.installWithin : settings.returnWithin;
  return { id, action, timeoutMs, predict: null, undo, undoReason: reason };
}

function fetchOf(move: HostMove, changes: ReturnType<typeof patchParams>['changes']): PlanStep[] {
  const { host, packages } = move;
  if (!host.canRollBack || changes.every((one) => hasVersion(packages.fetched, one.package, one.from))) return [];
  const fetch = stepOf(move, 'fetch', { name: 'node.fetch-packages', target: nodeOf(host), params: { changes } });
  return [{ ...fetch, until: [`host.fetched(target, ${quote(changes.map((one) => `${one.package}=${one.from}`))})`] }];
}

/** Every handover that some engine can do. A host that does not serve has nothing to hand over, and is only cordoned. */
function drainOf(move: HostMove): PlanStep[] {
  const { step, host } = move;
  const { nodes, instances } = topologyOf(step.inventory);
  const target = nodeOf(host);
  const isHere = (id: string | null) => instances.get(id ?? '')?.nodeId === host.nodeId;
  const groups = groupsOn(step.inventory, host.nodeId);
  const members = groups.flatMap((group) => group.members).filter((one) => isHere(one.instanceId) && !one.drained);
  const cordon: ActionSpec[] = nodes.get(host.nodeId)?.cordoned ? [] : [{ name: 'node.cordon', target, params: {} }];
  const handovers: ActionSpec[] = [
    ...groups
      .filter(({ leaderId, members: { length } }) => isHere(leaderId) && length > 1)
      .map(({ id, leaderId }): ActionSpec => {
        const params = { from: leaderId!, to: null };
        return { name: 'replica.transfer-leader', target: { kind: 'replica-group', id }, params };
      }),
    ...[...new Set(members.map(({ instanceId }) => instanceId))].map(
      (id): ActionSpec => ({ name: 'instance.drain', target: refOf(id), params: {} }),
    ),
    { name: 'node.drain', target, params: { graceMs } },
  ];
  const serves = !move.goesBack || problemOf(step.inventory, host.nodeId, Object.keys(host.watched)) === null;
  return [...cordon, ...(serves ? handovers : [])]
    .filter((action) => doerOf(step.agent.monitor, action) !== null)
    .map((action, i) => stepOf(move, `${action.name.split('.')[1]}-${i + 1}`, action));
}

/** A reboot, or a restart of each unit that turns out to run old code: a package's own script may have restarted it. */
function restartsOf(move: HostMove, installs: boolean): PlanStep[] {
  const { step, host, goesBack } = move;
  const done = actionsOn(step.agent.knowledge, host);
  const lastInstall = done.findLastIndex(({ spec }) => spec.name === 'node.patch');
  if (!installs && lastInstall === -1) return [];
  const since = installs ? [] : done.slice(lastInstall + 1).filter(({ ok }) => ok);
  const isReboot = ({ spec }: (typeof done)[number]) => spec.name === 'node.reboot';
  const isRebooted = since.some(isReboot);
  // Going back needs a reboot only where the new versions were booted.
  if (!isRebooted && (goesBack ? done.some(isReboot) : host.updates.some(({ needsReboot }) => needsReboot)))
    return [stepOf(move, 'reboot', { name: 'node.reboot', target: nodeOf(host), params: { graceMs } })];
  const affected = host.updates.flatMap(({ units }) => units);
  const watched = watchedOf(step, host);
  return unitsOf(step, host)
    .filter(({ id }) => Object.hasOwn(watched, id))
    .map((unit, i) => {
      const isRestarted = isRebooted || since.some(({ spec }) => spec.target.id === unit.id);
      const isDue = !isRestarted && isAmongUnits(unit, affected);
      const runsOldCode = `instance.runsOldCode(target, ${quote(isDue ? [runOf(unit)] : [])})`;
      return {
        ...stepOf(move, `restart-${i + 1}`, { name: 'instance.restart', target: refOf(unit.id), params: { graceMs } }),
        onlyIf: goesBack ? `${runsOldCode} || !instance.ready(target)` : runsOldCode,
      };
    });
}

/** What an earlier decision of the rollout has left out of service. */
export function leftOutOfService({ agent: { knowledge }, inventory }: PatchStep, host: RolloutHost): EntityRef[] {
  const { nodes, instancesOfNode } = topologyOf(inventory);
  const instances = (instancesOfNode.get(host.nodeId) ?? []).map(({ id }) => refOf(id));
  return [...instances, ...(nodes.get(host.nodeId)?.cordoned ? [nodeOf(host)] : [])].filter((entity) =>
    isTakenOutByRollout(knowledge, host, entity),
  );
}

function returnOf(move: HostMove, out: readonly PlanStep[]): PlanStep[] {
  const taken = out.flatMap(({ action: { name, target } }) =>
    name === 'node.cordon' || name === 'instance.drain' ? target : [],
  );
  const targets = new Map([...leftOutOfService(move.step, move.host), ...taken.reverse()].map((one) => [one.id, one]));
  return [...targets.values()].map((target, i) =>
    stepOf(move, `return-${i + 1}`, {
      name: target.kind === 'node' ? 'node.uncordon' : 'instance.undrain',
      target,
      params: {},
    }),
  );
}
