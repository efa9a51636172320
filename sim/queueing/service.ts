import { sum } from '../../model/statistics.ts';
import type { SimClusterState } from '../cluster/state.ts';
import { ownErrorRatioOf } from '../cluster/work.ts';
import { attemptRequest, type CallTotals, totalOfCalls } from './calls.ts';
import { noLatency, overflowRatio, smoothRate, steadyWait } from './latency.ts';
import { countItems, updateServers } from './servers.ts';
import type { SimServer, SimService } from './state.ts';

/** Takes a tick's requests as far as the capacity goes, and passes their calls on. Callers go first. */
export function admitRequests(state: SimClusterState, service: SimService, loadFactor: number, dtMs: number): void {
  const { workload, base, capacity } = service;
  const { maxWaiting, produces } = workload.spec;
  const surge =
    state.effects.product('workload', workload.id, 'loadFactor') *
    state.effects.product('queue', produces ?? '', 'loadFactor');
  service.wanted = (service.wanted + base.external * loadFactor) * surge;
  service.offered = (service.offered + base.external * loadFactor) * surge * (1 - workload.shedRatio);
  const arrived = service.offered * (1 - service.hungRatio) * dtMs;
  const waiting = Math.max(0, service.backlog + arrived - capacity * dtMs);
  const room = Math.min(
    capacity * service.patienceMs,
    maxWaiting === undefined ? waiting : maxWaiting * service.servers.size,
  );
  service.served = (service.backlog + arrived - waiting) / dtMs;
  service.recentlyServed = smoothRate(service.recentlyServed, service.served);
  service.backlog = Math.min(waiting, room);
  service.rejectedRatio = waiting > room ? Math.min(1, (waiting - room) / arrived) : 0;
  const forwarded = service.served * (1 - ownErrorRatio(state, service));
  for (const { callee, perItem, attempts, closesCycle } of service.calls) {
    if (closesCycle) continue;
    callee.wanted += service.wanted * perItem;
    callee.offered += (forwarded + service.consumed) * perItem * attempts;
  }
}

/** Works out a service's capacity, latency and failures from those of its callees, which go first. */
export function updateService(state: SimClusterState, service: SimService, dtMs: number): void {
  const calls = totalOfCalls(service);
  updateServers(state, service, calls, dtMs);
  const routed = routedServers(service);
  let [capacity, slots, failing, hung] = [0, 0, 0, 0];
  for (const server of routed) {
    capacity += server.capacity;
    slots += server.capacity * server.holdMs;
    failing += server.capacity * server.errorRatio;
    if (server.capacity === 0) hung++;
  }
  service.capacity = capacity;
  // A dead process refuses a connection at once, but a host without power lets it time out.
  const isSilent = routed.length === 0 && service.workload.instances.some(({ node }) => !node.powered);
  service.hungRatio = hung === 0 ? Number(isSilent) : hung / routed.length;
  service.errorRatio = capacity === 0 || lacksQuorum(state, service) ? 1 : Math.min(1, failing / capacity);
  if (capacity === 0) service.latency = noLatency;
  else updateLatency(service, slots, calls, dtMs);
  service.failedRatio =
    service.workload.spec.consumes !== null && service.offered === 0
      ? service.errorRatio
      : attemptRequest(service).failedRatio;
  service.total += service.offered * dtMs;
  service.failed += service.offered * dtMs * service.failedRatio;
  if (capacity === 0 || service.served === 0) return;
  const usedRatio = Math.min(1, service.served / capacity);
  for (const server of routed) {
    const items = server.capacity * usedRatio * dtMs;
    countItems(server, items, server.errorRatio);
    server.instance.busyCoreMs += items * server.cpuMs;
    // What is left is for its queue.
    server.capacity *= 1 - usedRatio;
  }
}

/** Requests go to the ready instances. Without any, clients try whatever runs. */
function routedServers({ servers }: SimService): SimServer[] {
  const ready: SimServer[] = [];
  for (const server of servers.values()) if (server.instance.ready) ready.push(server);
  return ready.length > 0 ? ready : [...servers.values()];
}

function lacksQuorum({ groups }: SimClusterState, { workload }: SimService): boolean {
  let isMember = false;
  for (const { members, writable } of groups.values()) {
    if (!members.some(({ instance }) => instance.workload === workload)) continue;
    if (writable) return false;
    isMember = true;
  }
  return isMember;
}

function updateLatency(service: SimService, slots: number, calls: CallTotals, dtMs: number): void {
  const { capacity, recentlyServed, callers, base } = service;
  const { serviceCv, maxWaiting } = service.workload.spec;
  const holdMs = slots / capacity;
  const holdVarianceMs2 = ((holdMs - calls.meanMs) * serviceCv) ** 2 + calls.varianceMs2;
  const station = { arrivalsPerMs: recentlyServed, serviceMs: holdMs, servers: slots };
  const { meanMs, waitsRatio } = steadyWait(station, Math.sqrt(holdVarianceMs2) / holdMs);
  // No more can wait than there is room for, or than the callers have slots.
  const room = (maxWaiting ?? Number.POSITIVE_INFINITY) * service.servers.size;
  const clients = base.external > 0 ? Number.POSITIVE_INFINITY : sum(callers.map(slotsForCalls));
  const longestMs = Math.min(room, Math.max(0, clients - slots)) / capacity;
  service.waitMs = Math.min(meanMs, longestMs, service.waitMs + dtMs);
  if (clients - slots > room)
    service.rejectedRatio = Math.max(service.rejectedRatio, overflowRatio(recentlyServed / capacity, waitsRatio, room));
  const waitVarianceMs2 = waitsRatio === 0 ? 0 : service.waitMs ** 2 * (2 / waitsRatio - 1);
  service.latency = {
    meanMs: holdMs + Math.max(service.waitMs, service.backlog / capacity),
    varianceMs2: holdVarianceMs2 + Math.min(waitVarianceMs2, longestMs ** 2 / 4),
  };
}

/** The slots of a caller that its own part of the work leaves free. */
function slotsForCalls({ servers, served, consumed, workload: { spec } }: SimService): number {
  return Math.max(0, servers.size * spec.concurrency - (served + consumed) * spec.serviceMs);
}

/** The share of requests that a bad version or a stuck pool fails. They reach no callee. */
function ownErrorRatio(state: SimClusterState, service: SimService): number {
  const routed = service.workload.traits.size > 0 || state.effects.inUse.stuckRatio ? routedServers(service) : [];
  return sum(routed.map(({ instance }) => ownErrorRatioOf(state, instance))) / Math.max(1, routed.length);
}
