import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type AgentActivity, readAgentActivity } from './agent-activity.ts';
import { readOrderStats, runClusterScript, unhealthyContainers } from './cluster.ts';
import type { Outage } from './outages.ts';
import { type RecoveryStrategyName, recoveryStrategies } from './strategies.ts';

/** The result of one outage, as measured by the load generator. */
export interface OutageResult {
  /** Time in which an order was late. */
  readonly badMs: number;
  readonly lost: number;
  readonly duplicated: number;
  /** Time from the first fault until all containers were healthy and the backlog was cleared; null on timeout. */
  readonly wellAfterMs: number | null;
  /** Containers that were unhealthy at the end. */
  readonly unwell: readonly string[];
  readonly story: AgentActivity | null;
}

/** Warm-up time, so that the detectors have a baseline before the fault. */
const warmUpMs = 10_000;
const limitMs = 90_000;
/** The cluster must stay healthy this long to count as recovered. */
const steadyMs = 8_000;
/** An order that waits longer than this is not being processed. A leader election takes 4 to 8 s. */
const waitingMaxMs = 5_000;

export interface OutageRunOptions {
  /** Folder for the agent's state, so that `homeostat why` can read it. */
  readonly keep: string | null;
  /**
   * Multiplier for the recovery timeout. CI raises it, because it checks only that the cluster recovers, on any
   * machine.
   */
  readonly patience: number;
}

/** Runs an outage on a fresh cluster. */
export async function runOutage(
  outage: Outage,
  strategy: RecoveryStrategyName,
  { keep, patience }: OutageRunOptions,
): Promise<OutageResult> {
  runClusterScript('down');
  runClusterScript('up');
  const supervisor = await recoveryStrategies[strategy]();
  await supervisor.start();
  await new Promise((resolve) => setTimeout(resolve, warmUpMs));
  const before = readOrderStats();
  const injectedAtMs = Date.now();
  await outage.inject(supervisor);
  const healthyAtMs = await untilHealthy(injectedAtMs + (outage.limitMs ?? limitMs) * patience);
  const after = readOrderStats();
  const unwell = unhealthyContainers();
  await supervisor.crash();
  const story = supervisor.site && (await readAgentActivity(supervisor.site, injectedAtMs));
  if (keep !== null && supervisor.site !== null) keepSite(supervisor.site.config, join(keep, outage.name));
  return {
    badMs: after.badMs - before.badMs,
    lost: after.lost - before.lost,
    duplicated: after.duplicated - before.duplicated,
    wellAfterMs: healthyAtMs && healthyAtMs - injectedAtMs,
    unwell,
    story,
  };
}

/** @returns the time since which the cluster has been healthy, or null if it was not healthy by the deadline */
async function untilHealthy(deadlineMs: number): Promise<number | null> {
  for (let sinceMs: number | null = null; ;) {
    const nowMs = Date.now();
    const isHealthy = unhealthyContainers().length === 0 && readOrderStats().waitingMs < waitingMaxMs;
    sinceMs = isHealthy ? (sinceMs ?? nowMs) : null;
    if (sinceMs !== null && nowMs - sinceMs >= steadyMs) return sinceMs;
    if (sinceMs === null && nowMs > deadlineMs) return null;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

/** Moves the agent's state to a folder, for later use with `homeostat why --config FOLDER/homeostat.yaml`. */
function keepSite(config: string, folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  renameSync(dirname(config), folder);
  const moved = join(folder, basename(config));
  writeFileSync(moved, readFileSync(moved, 'utf8').replaceAll(dirname(config), folder));
}
