import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { processUsageOf } from '../scrape/daemon.ts';
import type { Stage } from './stage.ts';

const sampleMs = 2_000;

export interface Cost {
  readonly cores: number;
  /** The most resident memory in any sample. */
  readonly peakMiB: number;
}

export interface Watched {
  /** By the name of the process. */
  readonly costs: Readonly<Record<string, Cost>>;
  /** The minute with the most calls. */
  readonly calls: { readonly used: number; readonly budget: number } | null;
  readonly load: number;
  readonly seconds: number;
}

/** Null if the process has just ended. */
function usageOf(pid: number) {
  try {
    return processUsageOf(pid);
  } catch {
    return null;
  }
}

/** Samples the stage's processes until the time is up, or until `isOver` says so. A restarted process counts on. */
export async function watch(stage: Stage, forS: number, isOver: () => Promise<boolean>): Promise<Watched> {
  const startMs = Date.now();
  const cpuMsByPid = new Map<number, number>();
  const totals = new Map<string, { cpuMs: number; peakMiB: number }>();
  let [calls, load]: [Watched['calls'], number] = [null, 0];
  for (let isLast = false, isFirst = true; ; isFirst = false) {
    for (const [name, pid] of Object.entries(await stage.processes())) {
      const total = totals.getOrInsert(name, { cpuMs: 0, peakMiB: 0 });
      const usage = pid === null ? null : usageOf(pid);
      if (pid === null || usage === null) continue;
      total.cpuMs += isFirst ? 0 : usage.cpuMs - (cpuMsByPid.get(pid) ?? 0);
      total.peakMiB = Math.max(total.peakMiB, usage.residentMiB);
      cpuMsByPid.set(pid, usage.cpuMs);
    }
    const now = await stage.calls?.();
    if (now && now.used >= (calls?.used ?? 0)) calls = now;
    load = Math.max(load, loadavg()[0]!);
    if (isLast) break;
    await sleep(sampleMs);
    isLast = Date.now() - startMs >= 1_000 * forS || (await isOver());
  }
  const elapsedMs = Date.now() - startMs;
  const costs = totals.entries().map(([name, { cpuMs, peakMiB }]) => [name, { cores: cpuMs / elapsedMs, peakMiB }]);
  return { costs: Object.fromEntries(costs), calls, load, seconds: elapsedMs / 1_000 };
}
