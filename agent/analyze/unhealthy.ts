import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { Inventory } from '../../model/inventory.ts';
import { type Signal, signalTraits } from '../../model/signal.ts';

/** Cached, because the guard asks for each plan. */
const reportedUnhealthy = memoizeWeak(({ nodes, instances }: Inventory): ReadonlySet<string> => {
  const nodesDown = new Set(nodes.filter((node) => node.state !== 'ready').map((node) => node.id));
  const unhealthy = new Set<string>();
  for (const instance of instances) {
    const serves = instance.state === 'running' && instance.ready !== false && instance.networkAttached;
    if (!serves || nodesDown.has(instance.nodeId ?? '')) unhealthy.add(instance.id);
  }
  return unhealthy;
});

/**
 * Returns the ids of the instances that are not serving: not running, not ready, disconnected, on a down node, or
 * reported down by a signal. Only engine-reported evidence counts (docs/adr/0012).
 */
export function unhealthyInstances(inventory: Inventory, signals: readonly Signal[]): Set<string> {
  const unhealthy = new Set(reportedUnhealthy(inventory));
  for (const signal of signals) {
    // Count only signals that mean the instance is down. A leaking instance, for example, still serves traffic.
    const isDown = signalTraits[signal.kind].instance === 'down' && signal.trust === undefined;
    if (signal.entity.kind === 'instance' && isDown) unhealthy.add(signal.entity.id);
  }
  return unhealthy;
}

/**
 * Instances that are unhealthy only because of a signal. They may just be waiting for a dependency, and serve as soon
 * as it is back.
 */
export function stalledInstances(inventory: Inventory, unhealthy: ReadonlySet<string>): Set<string> {
  return unhealthy.difference(reportedUnhealthy(inventory));
}
