import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { warmUpSettingsFor } from '../../policy/capacity-schema.ts';
import type { StepLog } from '../../step-log.ts';
import type { CapacityContext } from '../capacity-context.ts';
import { queuesBySoleConsumer } from '../load-reading.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import { keepWarmChange, ServerlessPlanner } from './service-planner.ts';
import { parseTrafficHistory, trafficHistoryKey } from './traffic-history.ts';
import type { ServerlessRevision } from './traffic-watch.ts';

export const revisionsByService = memoizeWeak(({ workloads }: Inventory) =>
  Map.groupBy(
    workloads.filter((one): one is ServerlessRevision => one.serverless !== undefined),
    ({ serverless }) => serverless.serviceId,
  ),
);

/**
 * Warms up the services listed in `capacity.serverless`. Warm replica counts are read from the inventory, so they
 * survive a restart.
 */
export class WarmUpPlanner {
  readonly #stored: Map<string, string>;
  readonly #services = new Map<string, ServerlessPlanner>();

  constructor(stored: ReadonlyMap<string, string>) {
    this.#stored = new Map([...stored].filter(([key]) => key.startsWith(trafficHistoryKey(''))));
  }

  forget(serviceId: string): void {
    this.#stored.delete(trafficHistoryKey(serviceId));
    this.#services.delete(serviceId);
  }

  /** Records the traffic of each listed serverless service. Called on every pass of the control loop. */
  watch(context: CapacityContext): void {
    if (context.policy.serverless === undefined) return;
    for (const [id, revisions] of revisionsByService(context.topology.inventory)) {
      const wanted = warmUpSettingsFor(id, context.policy);
      if (wanted === null) continue;
      const service =
        this.#services.get(id) ??
        new ServerlessPlanner(id, parseTrafficHistory(this.#stored.get(trafficHistoryKey(id))));
      this.#services.set(id, service);
      service.watch(context, revisions, wanted);
    }
  }

  /** Returns the changes that start or end warm-ups. Called once per planning period. */
  changes(context: CapacityContext, log: StepLog): PlannedCapacityChange[] {
    const all = revisionsByService(context.topology.inventory);
    for (const id of this.#services.keys())
      if (!all.has(id) && !context.agent.knowledge.capacity.has(`workload/${id}`)) this.#services.delete(id);
    if (all.size === 0) return [];
    const queues = queuesBySoleConsumer(context.topology);
    return [...all].flatMap(([id, revisions]) => {
      const [wanted, service] = [warmUpSettingsFor(id, context.policy), this.#services.get(id)];
      if (wanted === null || service === undefined)
        return revisions.flatMap((one) =>
          one.serverless.warm > 0 ? keepWarmChange(one, 0, statement('warm-up-not-planned')) : [],
        );
      const own = revisions.flatMap((one) => queues.get(one.id) ?? []);
      const { changes, records } = service.plan(context, revisions, wanted, own);
      log.note(...records);
      if (records.length > 0)
        log.requests.push({
          type: 'keep-model',
          key: trafficHistoryKey(id),
          text: JSON.stringify(service.traffic.history),
        });
      return changes;
    });
  }
}
