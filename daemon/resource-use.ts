import type { ApiCallBudget, Clock, Timer } from '../agent/ports.ts';
import type { AgentResourceLimits, Config } from '../config/config.ts';
import { type ShedWork, shedOrder } from '../model/alerts/load-shedding.ts';
import type { AgentResourceUsage } from '../views/agent-api.ts';

/** Interval at which the process samples its own resource use, in ms. */
const sampleIntervalMs = 10_000;
const samplesPerMinute = 6;
/** The shares of the memory limit above which work is shed, and below which it is taken up again. */
export const shedFromRatio = 0.9;
const resumeBelowRatio = 0.8;
/** Above its limit, memory has ten minutes to level off. It is a leak if it then grows by this factor. */
const settlingSamples = 10 * samplesPerMinute;
const leakGrowth = 1.25;
/**
 * Largest factor by which the control loop is slowed down if the agent uses too much CPU. The loop must still run often
 * enough to renew the lease.
 */
const slowdownMax = 10;

/** The process's resource use at the last sample. */
export interface ResourceUse {
  readonly memoryBytes: number;
  /** CPU cores used since the previous sample. */
  readonly cpuRatio: number;
}

/** Reads the process's memory and CPU time from the operating system. */
export interface ResourceMeter {
  memoryBytes(): number;
  /** CPU time since the process started, in ms. */
  cpuMs(): number;
}

export const processMeter: ResourceMeter = {
  memoryBytes: () => process.memoryUsage.rss(),
  cpuMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000;
  },
};

/** Why the agent does less, and what. */
export interface Overload {
  readonly resource: 'memory' | 'cpu';
  /** The use at which it last shed more. */
  readonly use: ResourceUse;
  readonly shed: readonly ShedWork[];
  readonly slowdown: number;
}

export interface ResourceUseWatcher {
  use(): ResourceUse;
  /** The work that is given up now; empty while the agent is within its limits. */
  shed(): readonly ShedWork[];
  /** Factor by which the control loop's interval is lengthened; 1 unless all other work is shed and CPU is still short. */
  slowdown(): number;
  stop(): void;
}

interface ResourceUseHandlers {
  /** Called whenever more or less is shed; with null once nothing is. */
  readonly onOverload: (overload: Overload | null) => void;
  /** Called once, if memory goes on growing above its limit although all work that can be shed has long been. */
  readonly onLeak: (use: ResourceUse) => void;
}

/** Enforces the agent's own resource limits, by shedding work in the order of `shedOrder`. */
export function watchResourceUse(
  limits: AgentResourceLimits,
  ports: { readonly clock: Clock; readonly timer: Timer; readonly meter: ResourceMeter },
  { onOverload, onLeak }: ResourceUseHandlers,
): ResourceUseWatcher {
  const { clock, timer, meter } = ports;
  let last = { atMs: clock.nowMs(), cpuMs: meter.cpuMs() };
  let use: ResourceUse = { memoryBytes: meter.memoryBytes(), cpuRatio: 0 };
  const shedder = new LoadShedder(limits);
  const leak = new LeakWatch(limits.memoryBytes);
  let cancel = () => {};
  const sample = () => {
    const now = { atMs: clock.nowMs(), cpuMs: meter.cpuMs() };
    use = { memoryBytes: meter.memoryBytes(), cpuRatio: (now.cpuMs - last.cpuMs) / Math.max(1, now.atMs - last.atMs) };
    last = now;
    const before = shedder.overload;
    shedder.update(use);
    if (shedder.overload !== before) onOverload(shedder.overload);
    if (leak.isFoundBy(use.memoryBytes)) onLeak(use);
    cancel = timer.setAt(now.atMs + sampleIntervalMs, sample);
  };
  cancel = timer.setAt(last.atMs + sampleIntervalMs, sample);
  return {
    use: () => use,
    shed: () => shedder.overload?.shed ?? [],
    slowdown: () => shedder.overload?.slowdown ?? 1,
    stop: () => cancel(),
  };
}

/** Sheds one more kind of work with each sample that is too high, and takes one up again after each calm minute. */
class LoadShedder {
  overload: Overload | null = null;
  readonly #limits: AgentResourceLimits;
  #samplesOverCpu = 0;
  #calmSamples = 0;

  constructor(limits: AgentResourceLimits) {
    this.#limits = limits;
  }

  update(use: ResourceUse): void {
    const memoryRatio = use.memoryBytes / this.#limits.memoryBytes;
    const hasSpareCpu = 2 * use.cpuRatio < this.#limits.cpuRatio;
    this.#samplesOverCpu = use.cpuRatio > this.#limits.cpuRatio ? this.#samplesOverCpu + 1 : 0;
    const lacksCpu = this.#samplesOverCpu >= samplesPerMinute;
    const lacksMemory = memoryRatio > shedFromRatio;
    this.#calmSamples = hasSpareCpu && memoryRatio < resumeBelowRatio ? this.#calmSamples + 1 : 0;
    const [count, slowdown] = [this.overload?.shed.length ?? 0, this.overload?.slowdown ?? 1];
    let [nextCount, nextSlowdown] = [count, slowdown];
    // A slower loop delays pages, so it comes last and ends first.
    if (lacksCpu && count === shedOrder.length) nextSlowdown = Math.min(slowdownMax, slowdown + 1);
    else if (hasSpareCpu) nextSlowdown = Math.max(1, slowdown - 1);
    // Memory can run out between two samples, so above the limit there is no time for one step after another.
    if (memoryRatio > 1) nextCount = shedOrder.length;
    else if (lacksMemory || lacksCpu) nextCount = Math.min(shedOrder.length, count + 1);
    else if (this.#calmSamples >= samplesPerMinute && slowdown === 1)
      [nextCount, this.#calmSamples] = [Math.max(0, count - 1), 0];
    if (nextCount === count && nextSlowdown === slowdown) return;
    const isMore = nextCount > count || nextSlowdown > slowdown;
    const cause =
      isMore || this.overload === null ? ({ resource: lacksMemory ? 'memory' : 'cpu', use } as const) : this.overload;
    this.overload = nextCount === 0 ? null : { ...cause, shed: shedOrder.slice(0, nextCount), slowdown: nextSlowdown };
  }
}

/**
 * Memory that the agent's work needs levels off once that work is shed, and a restart would only need it again. Memory that
 * goes on growing is a leak, which a restart does cure.
 */
class LeakWatch {
  readonly #limitBytes: number;
  #samples = 0;
  #settledBytes = 0;
  #isReported = false;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  isFoundBy(memoryBytes: number): boolean {
    this.#samples = memoryBytes > this.#limitBytes ? this.#samples + 1 : 0;
    if (this.#samples <= settlingSamples)
      this.#settledBytes = this.#samples <= 1 ? memoryBytes : Math.max(this.#settledBytes, memoryBytes);
    if (this.#isReported || memoryBytes <= leakGrowth * this.#settledBytes) return false;
    this.#isReported = true;
    return true;
  }
}

/** The process's resource use together with its limits. */
export function resourceStatusOf(
  { ownLimits }: Config,
  watch: ResourceUseWatcher,
  calls: ApiCallBudget,
): AgentResourceUsage {
  const { memoryBytes, cpuRatio } = watch.use();
  const { memoryBytes: memoryBytesMax, cpuRatio: cpuRatioMax, callsPerMinute: callsPerMinuteMax } = ownLimits;
  return { memoryBytes, memoryBytesMax, cpuRatio, cpuRatioMax, callsPerMinute: calls.used(), callsPerMinuteMax };
}
