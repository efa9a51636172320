import type { Inventory } from '../../model/inventory.ts';
import { type Signal, signalTraits } from '../../model/signal.ts';

/**
 * Returns the ids of the instances that are not serving: not running, not ready, disconnected, on a down node, or
 * reported down by a signal. Only engine-reported evidence counts (docs/adr/0012).
 */
export function unhealthyInstances(inventory: Inventory, signals: readonly Signal[]): Set<string> {
  const nodesDown = new Set(inventory.nodes.filter((node) => node.state !== 'ready').map((node) => node.id));
  const unhealthy = new Set<string>();
  for (const instance of inventory.instances) {
    const serves = instance.state === 'running' && instance.ready !== false && instance.networkAttached;
    if (!serves || nodesDown.has(instance.nodeId ?? '')) unhealthy.add(instance.id);
  }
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
  return new Set(unhealthy).difference(unhealthyInstances(inventory, []));
}
