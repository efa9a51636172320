import { minuteMs } from '../../model/time.ts';
import { activeStatusesOf, podContainersOf } from './containers.ts';
import { kubeIdOf, type Pod } from './objects.ts';

/** How hard a container presses against its CPU limit. */
export interface CpuPressure {
  /** Its median use, as a share of the limit. */
  readonly usedRatio: number;
  /** The share of scheduler periods in which it was throttled; null if the kernel's counters were not read. */
  readonly throttledRatio: number | null;
  readonly observedMs: number;
}

export interface ContainerCpuUse {
  readonly name: string;
  readonly atMs: number;
  readonly cores: number;
}

interface Series {
  readonly limitCores: number;
  readonly node: string;
  containerId?: string | undefined;
  uses: ContainerCpuUse[];
  counters: { readonly atMs: number; readonly periods: number; readonly throttled: number }[];
}

/** Longer than the kubelet's back-off, so that a container in a restart loop keeps its history. */
const keptMs = 6 * minuteMs;
const usesMax = 12;
/** Containers that use less of their limit are not tracked. */
const busyRatio = 0.2;
const counterLine =
  /^container_cpu_cfs_(throttled_)?periods_total\{.*\bid="[^"]*(?<!conmon-)([0-9a-f]{64})(?:\.scope)?".*\} (\S+)/gm;

/** The recent CPU use of the containers that come near their limits. */
export class CpuLimitTracker {
  readonly #series = new Map<string, Series>();

  recordUse(pod: Pod, use: ContainerCpuUse): void {
    const limitCores = podContainersOf(pod).find(({ name }) => name === use.name)?.cpuLimitCores;
    const key = `${kubeIdOf(pod)}/${use.name}`;
    if (this.#series.get(key)?.limitCores !== limitCores) this.#series.delete(key);
    if (!limitCores || !Number.isFinite(use.cores + use.atMs)) return;
    const series: Series = this.#series.get(key) ?? {
      limitCores,
      node: pod.spec.nodeName ?? '',
      uses: [],
      counters: [],
    };
    series.containerId = activeStatusesOf(pod)
      .find(({ name }) => name === use.name)
      ?.containerID?.split('//')[1];
    if (series.uses.at(-1)?.atMs !== use.atMs) series.uses = [...series.uses, use].slice(-usesMax);
    if (series.uses.some(({ cores }) => cores >= busyRatio * limitCores)) this.#series.set(key, series);
    else this.#series.delete(key);
  }

  /** @param text a kubelet's `/metrics/cadvisor` */
  recordCounters(text: string, atMs: number): void {
    // The labels that name the pod are empty with some runtimes, but the cgroup's path always has the container's id.
    const byId = Map.groupBy(text.matchAll(counterLine), (line) => line[2]);
    for (const series of this.#series.values()) {
      const lines = byId.get(series.containerId) ?? [];
      if (lines.length !== 2) continue;
      const count = (isThrottled: boolean) => Number(lines.find((line) => Boolean(line[1]) === isThrottled)?.[3]);
      const read = { atMs, periods: count(false), throttled: count(true) };
      series.counters = [...series.counters.filter(({ periods }) => periods <= read.periods), read].slice(-3);
    }
  }

  expire(nowMs: number): void {
    for (const [key, series] of this.#series) {
      series.counters = series.counters.filter(({ atMs }) => nowMs - atMs <= keptMs);
      if (nowMs - series.uses.at(-1)!.atMs > keptMs) this.#series.delete(key);
    }
  }

  get busyNodes(): Set<string> {
    return new Set(this.#series.values().map(({ node }) => node));
  }

  pressureOf(pod: Pod, container: string): CpuPressure | null {
    const series = this.#series.get(`${kubeIdOf(pod)}/${container}`);
    if (series === undefined || series.uses.length < 3) return null;
    const { uses, counters, limitCores } = series;
    const rise = (name: 'periods' | 'throttled') => (counters.at(-1)?.[name] ?? 0) - (counters[0]?.[name] ?? 0);
    return {
      usedRatio: uses.map(({ cores }) => cores).sort((a, b) => a - b)[uses.length >> 1]! / limitCores,
      throttledRatio: rise('periods') >= 100 ? rise('throttled') / rise('periods') : null,
      observedMs: uses.at(-1)!.atMs - uses[0]!.atMs,
    };
  }
}
