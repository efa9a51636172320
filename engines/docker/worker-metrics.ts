import type { MetricSample } from '../../model/observation.ts';
import { isWaiting, minuteMs } from '../../model/time.ts';
import { OutboundHttp } from '../../net/http-client.ts';
import type { ContainerMetricsEndpoint } from './inventory.ts';
import { parseWorkerMetrics } from './worker-exposition.ts';

const answerTimeoutMs = 800;
const textBytesMax = 262_144;

/**
 * Scrapes one worker's metrics. An unresponsive worker yields no samples; a hung process is detected from its stale
 * data.
 * @param nowMs timestamp for the samples, since the response has none
 */
export async function readWorkerMetrics(
  endpoint: ContainerMetricsEndpoint,
  nowMs: number,
  signal: AbortSignal,
): Promise<MetricSample[]> {
  if (endpoint.address === null || endpoint.metricsPort === null) return [];
  const url = `http://${endpoint.address}:${endpoint.metricsPort}/metrics`;
  try {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(answerTimeoutMs)]);
    const answer = await new OutboundHttp({ proxy: 'none' }).fetch(url, { signal: deadline });
    if (!answer.ok) return [];
    return parseWorkerMetrics(endpoint.instanceId, (await answer.text()).slice(0, textBytesMax), nowMs);
  } catch {
    return [];
  }
}

/** The pause is this share of the time for which a container has served nothing, so a slow start is noticed soon. */
const pauseRatio = 0.25;
const pauseMsMax = 5 * minuteMs;

interface UnservedRun {
  readonly run: string;
  readonly sinceMs: number;
  readonly retryAtMs: number;
}

/**
 * Returns a function that scrapes the workers, and ever less often those that have never served a work metric. One that
 * has is always asked, since its silence is a symptom.
 */
export function createWorkerScraper(read = readWorkerMetrics) {
  const known = new Map<string, UnservedRun | 'serves'>();
  async function scrape(endpoint: ContainerMetricsEndpoint, nowMs: number, signal: AbortSignal) {
    const { instanceId, run, address } = endpoint;
    const before = known.get(instanceId);
    const unserved = before !== 'serves' && before?.run === run ? before : undefined;
    if (address === null || isWaiting(unserved?.retryAtMs ?? 0, nowMs)) return [];
    const samples = await read(endpoint, nowMs, signal);
    const sinceMs = unserved?.sinceMs ?? nowMs;
    const retryAtMs = nowMs + Math.min(pauseMsMax, (nowMs - sinceMs) * pauseRatio);
    known.set(instanceId, before === 'serves' || samples.length > 0 ? 'serves' : { run, sinceMs, retryAtMs });
    return samples;
  }
  return async (endpoints: readonly ContainerMetricsEndpoint[], nowMs: number, signal: AbortSignal) => {
    const listed = new Set(endpoints.map(({ instanceId }) => instanceId));
    for (const instanceId of known.keys()) if (!listed.has(instanceId)) known.delete(instanceId);
    return (await Promise.all(endpoints.map((endpoint) => scrape(endpoint, nowMs, signal)))).flat();
  };
}
