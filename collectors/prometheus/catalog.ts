import { remembered } from '../../model/remembered.ts';
import { isTimingName } from './latencies.ts';
import { request } from './query.ts';
import { isBeanMetric } from './rules.ts';
import type { Source } from './source.ts';

const bytesMax = 8 * 2 ** 20;
/** Polls between two listings: five minutes by default. A server that has just started is asked more often. */
const pollsMax = 20;
/** Tried where a server does not list its names. */
const commonNames = [
  'http_request_duration_seconds_count',
  'http_server_request_duration_seconds_count',
  'http_server_requests_seconds_count',
  'grpc_server_handling_seconds_count',
];

const stateOf = remembered((_: Source) => ({ names: commonNames as readonly string[], polls: 0, dueAt: 0 }));

/** The server's metric names among those whose spelling varies: Kafka's beans and request histograms. */
export function catalogOf(source: Source): readonly string[] {
  return stateOf(source).names;
}

/** Lists the names again if that is due. After a failure the last list stays. */
export async function refreshCatalog(source: Source, signal: AbortSignal): Promise<void> {
  const state = stateOf(source);
  state.polls += 1;
  if (state.polls < state.dueAt) return;
  state.dueAt = state.polls + Math.min(pollsMax, state.polls / 4);
  const answer = await request(source, { path: 'label/__name__/values', signal, bytesMax });
  if (!answer.ok || !Array.isArray(answer.data)) return;
  // They go into queries, so only plain names pass.
  const plain = answer.data.filter((name): name is string => typeof name === 'string' && /^[a-z_]\w*$/i.test(name));
  state.names = plain.filter((name) => isBeanMetric(name) || isTimingName(name));
}
