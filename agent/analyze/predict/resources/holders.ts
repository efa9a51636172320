import { phrase } from '../../../../model/messages/language.ts';
import type { Growth } from '../../../../model/prediction/growth.ts';
import type { Consumer } from '../../../../model/prediction/limit.ts';
import type { Outlook } from '../../../../model/prediction/predictor.ts';
import { resourceMetric } from '../../../../model/prediction/resource.ts';
import { statement, templated } from '../../../../model/statement.ts';
import { sum } from '../../../../model/statistics.ts';
import { minuteMs } from '../../../../model/time.ts';
import { limitOf } from '../../../monitor/resources/limit-of.ts';
import { callersOf } from '../../services/service-graph.ts';
import type { AnalysisContext } from '../../signals/finding.ts';
import { type Holder, type ResourceState, type ResourceTrack, tracksOf, tracksOfWorkload } from './tracks.ts';

type Scope = Pick<AnalysisContext, 'topology' | 'nowMs'>;

const descriptors = { role: 'usage', metric: resourceMetric('descriptors', null), isQueried: true } as const;
/** Requests in flight come and go by this many. */
const gainMin = 5;
const reasons = {
  holds: phrase('its client {0} holds {1} more file descriptors, while the connections rose by {2}'),
  unknown: phrase('the metrics of its clients do not show who holds them, or whom to restart'),
};

/** How many descriptors a workload has opened and kept since then. Each of its connections is one. */
export function descriptorsGained({ nowMs }: Scope, state: ResourceState, workloadId: string, sinceMs: number): number {
  const gains = tracksOfWorkload(state, workloadId, descriptors)
    .filter(({ sampledAtMs, cadenceMs }) => nowMs - sampledAtMs <= Math.max(2 * minuteMs, 4 * cadenceMs))
    .map(({ predictor: { history, used } }) => used - (history.range(sinceMs, nowMs)?.low ?? used));
  return sum(gains.filter((gain) => gain >= gainMin));
}

/** Who accounts for most of a growth, by the samples: a process, a folder, or the peer of its sockets. */
export function consumerOf({ monitor }: AnalysisContext, track: ResourceTrack, { sinceMs }: Growth): Consumer | null {
  const { entity, metric, isQueried, predictor, limit } = track;
  // The onset is only as exact as a bucket, which may still hold the peak of an earlier rise.
  const fromMs = sinceMs + (track.sampledAtMs - sinceMs) / 16;
  return limitOf(monitor, { entity, metric, isQueried, used: predictor.used, given: limit }, fromMs).consumer;
}

export const describeConsumer = ({ kind, name, instanceId, workloadId, gained }: Consumer, unit: string) =>
  statement('resource-consumer', { kind, text: instanceId ?? workloadId ?? name, gained, unit });

/**
 * The client whose connections account for a growth. A server spends a descriptor, and often a thread or a slot, on each
 * of them, so the resource need not be the connections themselves.
 */
function clientOf(
  context: AnalysisContext,
  state: ResourceState,
  track: ResourceTrack,
  growth: Growth,
): Consumer | null {
  const { entity, type, consumer, workloadId } = track;
  const isClient = (one: Consumer | null | undefined): one is Consumer =>
    one?.kind === 'peer' && one.workloadId !== undefined && one.workloadId !== workloadId;
  if (type.name === 'connections' && isClient(consumer)) return consumer;
  const [sockets] = tracksOf(state, entity, resourceMetric('connections', null));
  const peer = sockets?.isQueried === false ? consumerOf(context, sockets, growth) : null;
  const share = (peer?.gained ?? 0) / (growth.trough - growth.base);
  return isClient(peer) && share > 0.6 && share < 1.6 ? peer : null;
}

/** The client behind a growth. Null if the resource is not spent on connections, and under rising load. */
export function holderOf(
  scope: AnalysisContext,
  state: ResourceState,
  track: ResourceTrack,
  { growth, used, circumstances: { loadFactor = 1 } }: Outlook,
): Holder | null {
  const { type, workloadId } = track;
  if (type.unit !== '{item}' || type.name === 'inodes' || growth === null || loadFactor > 1) return null;
  const client = clientOf(scope, state, track, growth);
  if (client?.workloadId !== undefined) {
    const replicas = scope.topology.instancesOfWorkload.get(client.workloadId) ?? [];
    const instanceIds = replicas.map(({ id }) => id).filter((id) => id === (client.instanceId ?? id));
    return { id: client.workloadId, instanceIds, why: describeConsumer(client, type.unit) };
  }
  if (type.name !== 'connections' || track.consumer !== null) return null;
  const grown = Math.round(used - growth.base);
  const [first, second] = callersOf(scope.topology, workloadId ?? '')
    .map((id) => ({ id, gain: Math.round(descriptorsGained(scope, state, id, growth.sinceMs)) }))
    .sort((a, b) => b.gain - a.gain);
  return first !== undefined && first.gain > Math.max(grown / 2, 2 * (second?.gain ?? 0))
    ? { id: first.id, why: templated(reasons.holds, first.id, first.gain, grown) }
    : { id: null, why: templated(reasons.unknown) };
}
