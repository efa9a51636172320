import type { TopologyEdge } from '../../../model/cluster/topology-edge.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { sum } from '../../../model/statistics.ts';
import { hourMs } from '../../../model/time.ts';
import { prometheusSample } from '../metric-sample.ts';
import { meanDurationMs } from './latencies.ts';
import { keyOfCalls, type MeasuredCalls } from './measured-calls.ts';
import type { ProfilePoll } from './poll.ts';

const edgesMax = 2_000;
/** An edge must outlast the fault that stops its calls. */
const edgeKeptMs = hourMs;

const workload = (id: string) => ({ kind: 'workload', id }) as const;

/** Turns measured calls into edges, and into samples of both ends. */
export class CallGraph {
  readonly #edges = new Map<string, { readonly edge: TopologyEdge; atMs: number }>();

  get edges(): TopologyEdge[] {
    return [...this.#edges.values()].map(({ edge }) => edge);
  }

  /** Notes the edges, and returns what each caller measures of each callee. */
  observe(all: readonly MeasuredCalls[], atMs: number): MetricSample[] {
    for (const [key, known] of this.#edges) if (known.atMs < atMs - edgeKeptMs) this.#edges.delete(key);
    return all.flatMap((calls) => {
      const { caller, callee } = calls;
      const key = keyOfCalls(calls);
      const isKnown = this.#edges.has(key);
      if (caller === null || (!isKnown && (calls.perS === 0 || this.#edges.size >= edgesMax))) return [];
      const edge = { kind: 'connects-to', from: workload(caller), to: workload(callee), source: 'metrics' } as const;
      if (calls.perS > 0) this.#edges.set(key, { edge, atMs });
      return Object.entries(vitalsOf([calls])).flatMap(([name, value]) =>
        Number.isFinite(value)
          ? { ...prometheusSample(`dependency.${name}`, edge.from, atMs, value), attributes: { callee } }
          : [],
      );
    });
  }
}

function vitalsOf(all: readonly MeasuredCalls[]) {
  const rate = sum(all.map(({ perS }) => perS));
  return {
    rate,
    failures: sum(all.map(({ failedPerS }) => failedPerS)) / rate,
    duration: meanDurationMs(all.flatMap(({ durations }) => durations ?? [])),
  };
}

/**
 * Completes the services' own request samples with what others measure of them. A service without request metrics gets
 * theirs. Any other also answers for the failed calls that never reached it.
 * @param servingIds the workloads that have request metrics of their own
 */
export function withCallersView(
  own: readonly MetricSample[],
  all: readonly MeasuredCalls[],
  servingIds: Iterable<string>,
  { atMs, workloadNamed }: ProfilePoll,
): readonly MetricSample[] {
  if (all.length === 0) return own;
  const serving = new Map([...servingIds].map((id) => [workloadNamed(id) ?? id, id]));
  const samples = new Map(own.map((sample) => [`${sample.name} ${sample.entity.id}`, sample]));
  for (const [callee, calls] of Map.groupBy(all, (measured) => measured.callee)) {
    // A server's spans already include the calls of every caller.
    const ofServer = calls.filter(({ caller }) => caller === null);
    const { rate, failures, duration } = vitalsOf(ofServer.length > 0 ? ofServer : calls);
    const id = serving.get(callee) ?? callee;
    const set = (name: string, value: number) => {
      if (Number.isFinite(value)) samples.set(`${name} ${id}`, prometheusSample(name, workload(id), atMs, value));
    };
    const ownValue = (name: string) => samples.get(`${name} ${id}`)?.value ?? 0;
    if (serving.has(callee)) {
      const failedRatio = (failures * rate) / Math.max(rate, ownValue('call.rate'));
      if (failedRatio > ownValue('call.failures')) set('call.failures', failedRatio);
    } else if (ofServer.length > 0 || workloadNamed(callee) !== undefined) {
      set('call.rate', rate);
      set('call.failures', failures);
      set('call.duration', duration);
    }
  }
  return [...samples.values()];
}
