import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { t } from '../../model/messages/language.ts';
import { sum } from '../../model/statistics.ts';
import { writtenId } from './notation.ts';
import { type QueueFlow, queueRate } from './queues.ts';
import type { Survey } from './survey.ts';

export interface Call {
  readonly from: Traffic;
  readonly to: Traffic;
  readonly traced: TopologyEdge['calls'];
  perItem: number;
}

/** The work that reaches one workload. */
export interface Traffic {
  readonly id: string;
  readonly consumes: QueueFlow | undefined;
  readonly produces: QueueFlow | undefined;
  /** Messages per second that it stores or delivers as a broker. */
  readonly brokeredPerS: number;
  readonly calls: Call[];
  /** Only the calls that carry work. */
  readonly callers: Call[];
  /** All items per second, and those that come neither from a caller nor from its queue. */
  perS: number;
  outsidePerS: number;
}

/** Rates that differ by less are the same traffic, plus health checks and scrapes. */
const sameRateFactor = 1.2;

/** Balances the measured rates over the dependencies (the forced flow law). Callers come first in the result. */
export function captureTraffic(survey: Survey, queues: readonly QueueFlow[]): Traffic[] {
  const all = [...survey.workloads.keys()].map(
    (id): Traffic => ({
      id,
      consumes: queues.find(({ consumers }) => consumers.includes(id)),
      produces: queues.find(({ producers }) => producers.includes(id)),
      brokeredPerS: sum(queues.map(({ brokers, perS }) => (brokers.includes(id) ? 2 * perS : 0))),
      calls: [],
      callers: [],
      perS: 0,
      outsidePerS: 0,
    }),
  );
  const byId = new Map(all.map((traffic) => [traffic.id, traffic]));
  for (const from of all) {
    const edges = survey.edgesFrom('workload', from.id, 'depends-on', 'connects-to');
    for (const [id, own] of Map.groupBy(
      edges.filter(({ to }) => to.kind === 'workload'),
      ({ to }) => to.id,
    )) {
      const to = byId.get(id);
      if (to && to !== from) from.calls.push({ from, to, traced: own.find(({ calls }) => calls)?.calls, perItem: 0 });
    }
  }
  const ordered = linkCallers(survey, all);
  for (const traffic of ordered) balance(survey, traffic);
  for (const traffic of ordered) markGuessedFlows(survey, traffic);
  return ordered;
}

/** Fills in `callers`, without the calls that close a cycle, and returns a topological order. */
function linkCallers(survey: Survey, all: readonly Traffic[]): Traffic[] {
  const [entered, finished] = [new Set<Traffic>(), new Set<Traffic>()];
  const visit = (from: Traffic) => {
    if (entered.has(from)) return;
    entered.add(from);
    for (const call of from.calls.filter((own) => carriesWork(survey, own))) {
      visit(call.to);
      if (finished.has(call.to)) call.to.callers.push(call);
      else
        survey.leaveOut(
          'workload',
          call.to.id,
          t`the calls from ${writtenId(from.id)} close a cycle, and carry no load`,
        );
    }
    finished.add(from);
  };
  const called = new Set(all.flatMap(({ calls }) => calls.map(({ to }) => to)));
  for (const traffic of [...all.filter((own) => !called.has(own)), ...all]) visit(traffic);
  return [...finished].reverse();
}

const hasSlo = ({ cluster }: Survey, id: string) =>
  cluster.slos.some(({ entity }) => entity.kind === 'workload' && entity.id === id);

const onlyMonitors = (survey: Survey, { id, consumes, produces }: Traffic) =>
  survey.runtimes.get(id)?.isMonitoring === true && !consumes && !produces && !hasSlo(survey, id);

/** The simulator calls a queue's broker by itself. A dependency on what serves no request only orders the start. */
function carriesWork(survey: Survey, { from, to, traced }: Call): boolean {
  if ([from.consumes, from.produces].some((queue) => queue?.brokers.includes(to.id))) return false;
  if (onlyMonitors(survey, from) || survey.replicasOf(to.id) === 0) return false;
  if (to.consumes) return survey.level('workload', to.id, 'call.rate') !== undefined;
  return traced !== undefined || !onlyMonitors(survey, to) || survey.runtimes.get(from.id)?.isMonitoring === true;
}

/** Requests per second, without the messages that it consumes or stores. */
function measuredRate(survey: Survey, traffic: Traffic): number | undefined {
  const { id, consumes, brokeredPerS } = traffic;
  if (brokeredPerS > 0 || onlyMonitors(survey, traffic)) return undefined;
  const answered = survey.level('workload', id, 'call.rate')?.median;
  if (consumes) return answered;
  const completed = survey.instanceMeans(id, 'work.completed');
  const slos = survey.cluster.slos.filter(({ entity }) => entity.kind === 'workload' && entity.id === id);
  return (
    (answered || survey.level('workload', id, 'call.rate')?.mean) ??
    survey.level('workload', id, 'work.completed')?.mean ??
    (completed.length > 0 ? sum(completed) : undefined) ??
    slos.find(({ eventsPerS }) => eventsPerS)?.eventsPerS
  );
}

/** A producer without a rate of its own is given an equal share of its queue's messages. */
function knownRate(survey: Survey, traffic: Traffic): number | undefined {
  const { consumes, produces, brokeredPerS } = traffic;
  const follows = produces !== undefined && !consumes && brokeredPerS === 0;
  return measuredRate(survey, traffic) ?? (follows ? produces.perS / produces.producers.length : undefined);
}

export const hasMeasuredRate = (survey: Survey, traffic: Traffic): boolean =>
  measuredRate(survey, traffic) !== undefined;

/** No metric says who sent a message, or whether a dependency that carries no load here is really not needed. */
function markGuessedFlows(survey: Survey, traffic: Traffic): void {
  const { id, consumes, produces, calls, outsidePerS } = traffic;
  if (produces && produces.producers.length > 1) {
    const why = t`the messages of its queue are split evenly; name only those that send them in \`producers\``;
    survey.assume('workloads', id, 'produces', why);
    if (outsidePerS > 0 && !hasMeasuredRate(survey, traffic)) survey.assume('workloads', id, 'requestsPerS', why);
  }
  if (traffic.perS === 0) return;
  for (const [index, call] of calls.entries()) {
    const isBroker = [consumes, produces].some((queue) => queue?.brokers.includes(call.to.id));
    if (!isBroker && !call.to.callers.includes(call))
      survey.assume('workloads', id, `calls[${index}].perItem`, uncounted());
  }
}

const uncounted = () => t`the calls per item are not counted; send traces`;

function balance(survey: Survey, traffic: Traffic): void {
  const { id, consumes } = traffic;
  const measured = knownRate(survey, traffic);
  const callers = traffic.callers.filter(({ from }) => from.perS > 0);
  for (const call of callers) call.perItem = tracedPerItem(call);
  const offered = sum(callers.map(({ from, perItem }) => from.perS * perItem));
  const ratio = (measured ?? offered) / offered;
  // More requests than its callers explain come from outside, except at a data store, which gets several per item.
  const isScaled = ratio < 1 / sameRateFactor || (ratio > sameRateFactor && survey.workloads.get(id)?.isDataStore);
  for (const call of callers) {
    if (isScaled) call.perItem *= ratio;
    if (call.traced || (measured !== undefined && callers.length === 1)) continue;
    const key = `calls[${call.from.calls.indexOf(call)}].perItem`;
    survey.assume('workloads', call.from.id, key, uncounted());
  }
  const called = isScaled ? offered * ratio : offered;
  const requests = measured ?? (called || unmeasuredRate(survey, traffic));
  // Its further queues are not simulated, but they take their share of its time.
  const further = survey.edgesFrom('workload', id, 'consumes-from').filter(({ to }) => to.id !== consumes?.id);
  const furtherPerS = sum([...new Set(further.map(({ to }) => to.id))].map((queue) => queueRate(survey, queue) ?? 0));
  traffic.outsidePerS = furtherPerS + (requests > called * sameRateFactor ? requests - called : 0);
  traffic.perS = called + traffic.outsidePerS + (consumes ? consumes.perS * shareOfQueue(survey, id, consumes) : 0);
  if (traffic.perS === 0 && hasSlo(survey, id))
    survey.leaveOut('workload', id, t`it was idle, so no fault shows on it; capture under load`);
}

/** Traces may be sampled, so they are compared with the caller's own traces if it has any. */
function tracedPerItem({ from, traced }: Call): number {
  if (!traced?.perMinute) return 1;
  const received = sum(from.callers.map((call) => call.traced?.perMinute ?? 0));
  return traced.perMinute / (received || 60 * from.perS);
}

export function shareOfQueue(survey: Survey, id: string, { consumers }: QueueFlow): number {
  return survey.replicasOf(id) / Math.max(1, sum(consumers.map((other) => survey.replicasOf(other))));
}

/** A proxy without metrics gets what the services behind it get. */
function unmeasuredRate(survey: Survey, traffic: Traffic): number {
  const { id, consumes, brokeredPerS } = traffic;
  if (consumes || brokeredPerS > 0 || onlyMonitors(survey, traffic) || survey.replicasOf(id) === 0) return 0;
  const why = t`no load is measured; export request metrics, or name its callers in \`dependencies\``;
  survey.assume('workloads', id, 'requestsPerS', why);
  return rateBehind(survey, traffic) || (hasSlo(survey, id) ? 1 : 0);
}

function rateBehind(survey: Survey, { calls }: Traffic): number {
  const rates = calls.map((call) => {
    const { to, traced } = call;
    const isOnlyCaller = to.callers.length === 1 && to.callers[0] === call;
    const received = isOnlyCaller ? (knownRate(survey, to) ?? rateBehind(survey, to)) : 0;
    return received || (traced?.perMinute ?? 0) / 60;
  });
  return Math.max(0, ...rates);
}
