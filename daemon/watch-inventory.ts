import type { Collector } from '../agent/ports.ts';
import { allowedMs, requestsIn } from '../model/deadline.ts';
import { phrase, t } from '../model/messages/language.ts';
import type { AgentStatus } from '../views/agent-api.ts';
import type { AgentFaultTracker } from './self-fault.ts';
import type { TimeSource } from './system-clock.ts';

/** How long an active agent may go without its first inventory, in ms. */
const noInventoryMsMax = 50_000;
const pollIntervalMs = 5_000;

/**
 * Pages the on-call if the agent has received no inventory since it started, because without one it cannot open an
 * incident.
 * @returns a function that stops watching
 */
export function pageIfNoInventory(
  status: () => Pick<AgentStatus, 'holdsLease' | 'ready'>,
  selfFault: AgentFaultTracker,
  { clock, timer }: TimeSource,
  collectors: readonly Collector[] = [],
): () => void {
  let missingSinceMs: number | null = null;
  let cancel = () => {};
  const poll = () => {
    const nowMs = clock.nowMs();
    const { holdsLease, ready } = status();
    if (holdsLease && !ready && !selfFault.has('database')) missingSinceMs ??= nowMs;
    else missingSinceMs = null;
    const latencyMs = Math.max(0, ...collectors.map((collector) => collector.latencyMs?.() ?? 0));
    if (missingSinceMs !== null && nowMs - missingSinceMs >= allowedMs(noInventoryMsMax, latencyMs, requestsIn.read))
      void selfFault.report('inventory', noInventory);
    else if (missingSinceMs === null) selfFault.clear('inventory');
    cancel = timer.setAt(nowMs + pollIntervalMs, poll);
  };
  poll();
  return () => cancel();
}

const noInventory = {
  code: 'CLUSTER_UNSEEN',
  localizedMessage: () => t`it has received no inventory of its cluster since it started`,
  wayOut: phrase('run homeostat doctor to find the cause'),
};
