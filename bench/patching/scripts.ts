import { patchParams } from '../../model/actions/patch.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { PackageChange } from '../../model/patching/patch.ts';
import { minuteMs } from '../../model/time.ts';
import { simPendingUpdates } from '../../sim/adapters/host-packages.ts';
import type { SimNode } from '../../sim/cluster/instance.ts';
import { isSimInstanceHealthy } from '../../sim/cluster/instances.ts';
import { instancesRunningOldPackages, isRebootDue } from '../../sim/cluster/packages.ts';
import type { SimWorld } from '../../sim/world.ts';

/** Patching without the agent: cron jobs and an operator. They read the simulator's true state, which favours them. */

type Then = () => void;

const graceMs = 10_000;
/** The serial script waits this long for a host's units, and stops for the night if they are not healthy by then. */
const healthyWithinMs = 5 * minuteMs;
const checkEveryMs = 10_000;
const checksInARow = 3;

function inParallel<Item>(items: readonly Item[], each: (item: Item, then: Then) => void, then: Then): void {
  let left = items.length;
  if (left === 0) then();
  for (const item of items)
    each(item, () => {
      left -= 1;
      if (left === 0) then();
    });
}

/** Installs packages, then reboots the host or restarts the instances that run replaced code. */
export function installPackages(world: SimWorld, node: SimNode, changes: readonly PackageChange[], then: Then): void {
  const act = (spec: ActionSpec, done: Then) =>
    world.act({ name: 'script', isPerson: false, decisionId: null }, spec, done);
  const packages = world.state.packages!;
  const host = packages.hosts.get(node.id)!;
  const target = { kind: 'node', id: node.id } as const;
  act({ name: 'node.patch', target, params: { changes } }, () => {
    if (isRebootDue(packages, host)) return act({ name: 'node.reboot', target, params: { graceMs } }, then);
    inParallel(
      instancesRunningOldPackages(packages, host, node.instances),
      ({ id }, done) => act({ name: 'instance.restart', target: { kind: 'instance', id }, params: { graceMs } }, done),
      then,
    );
  });
}

function upgrade(world: SimWorld, node: SimNode, then: Then): void {
  const updates = simPendingUpdates(world.state.packages!, node, world.clock.nowMs());
  if (updates.length === 0) then();
  else installPackages(world, node, patchParams(updates).changes, then);
}

/** unattended-upgrades with automatic reboots, at the same time on every host. */
export function patchAllAtOnce(world: SimWorld, then: Then): void {
  inParallel([...world.state.nodes.values()], (node, done) => upgrade(world, node, done), then);
}

/** A playbook with `serial: 1` in the order of the inventory, which waits for health checks and in-sync replicas. */
export function patchSerially(world: SimWorld, then: Then, [node, ...rest] = [...world.state.nodes.values()]): void {
  if (node === undefined) {
    then();
    return;
  }
  const { state, clock } = world;
  const check = (untilMs: number, passed: number) => {
    const isClusterHealthy =
      [...node.instances].every((instance) => isSimInstanceHealthy(state, instance)) &&
      [...state.groups.values()].every(({ inSync, members }) => inSync.size === members.length);
    if (isClusterHealthy && passed + 1 === checksInARow) patchSerially(world, then, rest);
    else if (clock.nowMs() >= untilMs) then();
    else state.kernel.after(checkEveryMs, () => check(untilMs, isClusterHealthy ? passed + 1 : 0));
  };
  upgrade(world, node, () => check(clock.nowMs() + healthyWithinMs, 0));
}
