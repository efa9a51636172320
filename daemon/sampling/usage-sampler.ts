import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { type GrowingResource, growingResources } from '../../agent/monitor/resources/growing.ts';
import { settingLimitsOf } from '../../agent/monitor/resources/limit-of.ts';
import { isFresh } from '../../agent/monitor/resources/quantities.ts';
import { findSeries } from '../../agent/monitor/series-store.ts';
import { type FileSystem, sampledLooksOf, sampleUsage } from '../../investigate/looks/usage.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { resourceMetric } from '../../model/prediction/resource.ts';
import type { SamplingGap } from '../../model/prediction/unwatched.ts';
import { hourMs, secondMs } from '../../model/time.ts';
import type { AllowedTarget } from '../looks/look-targets.ts';
import type { SampledAgent, SamplingPorts } from './ports.ts';
import { callCpuMs, SamplingBudget, samplingEveryMs, usualIntervalMs } from './sampling-budget.ts';
import { placeOfVolume, SharedVolumes } from './shared-volumes.ts';

/** The schedule of one running instance. */
interface Slot {
  instance: Instance;
  dueAtMs: number;
  sampledAtMs: number;
  costMs: number;
  /** What its last sample was about, for as long as anything there may be growing. */
  reported: readonly EntityRef[];
  isRunning: boolean;
  failures: number;
  gaps: readonly SamplingGap[];
  volumes: readonly FileSystem[];
  /** When the contents of a growing volume may be summed again, and the pause after that. */
  search: { readonly atMs: number; readonly pauseMs: number };
}

const parallelMax = 4;
const firstSearch = { atMs: -Infinity, pauseMs: 40 * secondMs };
const searchedMax = 3;
/** A sample needs this much room in its container, or it could be what makes the program fail. */
const room = { threads: 12, bytes: 8 * 2 ** 20 };
const failuresOfGap = 3;

/** Samples each container once a minute, and more often while something in it grows, as far as the budget allows. */
export class UsageSampler {
  readonly #ports: SamplingPorts;
  readonly #slots = new Map<string, Slot>();
  readonly #budget = new SamplingBudget();
  readonly #volumes = new SharedVolumes();
  #followed: Inventory | null = null;
  #running = 0;

  constructor(ports: SamplingPorts) {
    this.#ports = ports;
  }

  gapsOf(instanceId: string): readonly SamplingGap[] {
    return this.#slots.get(instanceId)?.gaps ?? [];
  }

  /** Starts the samples that are due. The promise settles when they have ended, and never rejects. */
  async startDue(): Promise<void> {
    const agent = this.#ports.acting();
    if (!agent?.monitor.inventory) return;
    const nowMs = this.#ports.clock.nowMs();
    this.#follow(agent.monitor, agent.monitor.inventory, nowMs);
    this.#budget.advance(nowMs, this.#slots.size);
    const isDue = ({ dueAtMs }: Slot) => nowMs >= dueAtMs || dueAtMs - nowMs > 2 * hourMs;
    const isWanted = (slot: Slot) =>
      nowMs - slot.sampledAtMs >= samplingEveryMs.growing && grows(agent.monitor, slot, nowMs);
    const waiting = [...this.#slots.values().filter((slot) => !slot.isRunning && (isDue(slot) || isWanted(slot)))];
    const started: Promise<void>[] = [];
    for (const slot of waiting.sort((a, b) => a.sampledAtMs - b.sampledAtMs)) {
      if (this.#running >= parallelMax) break;
      if (isDue(slot) || this.#budget.affords(slot.costMs)) started.push(this.#sample(agent, slot, nowMs));
    }
    await Promise.all(started);
  }

  /** New instances are spread over time, so that no minute begins with a burst of processes. */
  #follow(monitor: Monitor, inventory: Inventory, nowMs: number): void {
    if (inventory === this.#followed) return;
    this.#followed = inventory;
    const { instances } = indexInventory(inventory);
    for (const [id, slot] of this.#slots) {
      const now = instances.get(id);
      if (now?.state === 'running' && now.startedAtMs === slot.instance.startedAtMs) slot.instance = now;
      else if (this.#slots.delete(id)) this.#volumes.release(id);
    }
    const added = inventory.instances.filter(({ id, state }) => {
      const target = state === 'running' && !this.#slots.has(id) && this.#ports.targetOf(monitor, id);
      return target && sampledLooksOf(target).length > 0;
    });
    const stepMs = Math.min(2 * secondMs, samplingEveryMs.usual / added.length);
    for (const [index, instance] of added.entries())
      this.#slots.set(instance.id, {
        ...{ instance, dueAtMs: nowMs + (index + 1) * stepMs, sampledAtMs: -Infinity, costMs: callCpuMs },
        ...{ reported: [], isRunning: false, failures: 0, gaps: [], volumes: [], search: firstSearch },
      });
  }

  async #sample(agent: SampledAgent, slot: Slot, nowMs: number): Promise<void> {
    const { monitor } = agent;
    const target = this.#ports.targetOf(monitor, slot.instance.id);
    Object.assign(slot, { sampledAtMs: nowMs, dueAtMs: nowMs + usualIntervalMs(slot.costMs) });
    if (target === undefined || lacksRoom(monitor, slot.instance, nowMs)) return;
    const { costMs } = slot;
    this.#budget.spend(costMs);
    slot.isRunning = true;
    this.#running += 1;
    try {
      this.#budget.spend(callCpuMs + (await this.#measure(agent, slot, target, nowMs)) - costMs);
      slot.failures = 0;
    } catch (error) {
      this.#noteFailure(slot, error as Error, nowMs);
    } finally {
      slot.isRunning = false;
      this.#running -= 1;
    }
  }

  /** @returns the CPU time that it has used in the container */
  async #measure(agent: SampledAgent, slot: Slot, target: AllowedTarget, nowMs: number): Promise<number> {
    const { monitor } = agent;
    const [{ instance }, { source }] = [slot, target];
    const entity = { kind: 'instance', id: instance.id } as const;
    const folders = foldersToSearch(agent, slot, nowMs);
    const countsOutgoing = settingLimitsOf(monitor, entity).some((limit) => limit.countsOutgoing);
    const { measured, fileSystems, gaps, cpuMs } = await sampleUsage(target, { folders, countsOutgoing });
    Object.assign(slot, { gaps, volumes: fileSystems });
    if (folders.length === 0) slot.costMs = callCpuMs + cpuMs;
    else
      slot.search = {
        atMs: nowMs + slot.search.pauseMs,
        pauseMs: Math.min(hourMs, 2 * slot.search.pauseMs + 100 * cpuMs),
      };
    if (this.#slots.get(instance.id) !== slot) return cpuMs;
    const reports = this.#volumes
      .reportOf(instance, fileSystems)
      .filter((one) => one.entity.kind !== 'node' || findSeries(monitor.series, one.entity, 'disk.usage') === null);
    const observedAtMs = this.#ports.clock.nowMs();
    for (const report of [{ entity, measured }, ...reports])
      this.#ports.emit({ kind: 'sample', source, observedAtMs, ...report });
    slot.reported = [entity, ...reports.flatMap((one) => (one.entity.kind === 'node' ? one.entity : []))];
    return cpuMs;
  }

  #noteFailure(slot: Slot, { message }: Error, nowMs: number): void {
    const hasNoShell = /\bsh\b/.test(message);
    slot.failures += 1;
    slot.reported = [];
    if (!hasNoShell && slot.failures < failuresOfGap) return;
    slot.gaps = [hasNoShell ? 'no-shell' : 'failed'];
    slot.dueAtMs = nowMs + (hasNoShell ? hourMs : samplingEveryMs.most);
    this.#volumes.release(slot.instance.id);
  }
}

/** What the engine measures needs no further call. Without a growth, nothing changes until the next sample. */
function grows(monitor: Monitor, slot: Slot, nowMs: number): boolean {
  const isSampled = ({ origin, name }: GrowingResource) => origin === 'look' || name === 'disk' || name === 'inodes';
  if (!slot.reported.some((entity) => growingResources(monitor, entity, nowMs).some(isSampled))) slot.reported = [];
  return slot.reported.length > 0;
}

function lacksRoom({ quantities }: Monitor, { id }: Instance, nowMs: number): boolean {
  const own = quantities.of({ kind: 'instance', id });
  const leftOf = (resource: string) => {
    const usage = own.get(resourceMetric(resource, null));
    return isFresh(usage, nowMs) && usage.given !== null ? usage.given - usage.used : Infinity;
  };
  return leftOf('threads') < room.threads || leftOf('memory') < room.bytes;
}

/** The volumes that are filling up, if their contents have not been summed lately. */
function foldersToSearch({ monitor, analysis }: SampledAgent, slot: Slot, nowMs: number): string[] {
  const isFilling = (entity: EntityRef, part: string | null) => {
    const isOwn = (name: string, own: string | null) => own === part && (name === 'disk' || name === 'inodes');
    return (
      growingResources(monitor, entity, nowMs).some((one) => isOwn(one.name, one.part)) ||
      analysis.resources.listed.values().some((one) => one.entity.id === entity.id && isOwn(one.type.name, one.part))
    );
  };
  const filling = slot.volumes.filter((volume) => {
    const { entity, part } = placeOfVolume(slot.instance, volume);
    return isFilling(entity, part);
  });
  if (filling.length === 0) slot.search = firstSearch;
  // The root comes last, because it holds the image too.
  const paths = filling.map(({ path }) => path).sort((a, b) => Number(a === '/') - Number(b === '/'));
  return nowMs >= slot.search.atMs ? paths.slice(0, searchedMax) : [];
}
