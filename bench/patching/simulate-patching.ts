import { emptyLoadHistory, LoadForecast, loadForecastIntervalMs } from '../../agent/capacity/load-forecast.ts';
import { lastRollout } from '../../agent/knowledge/rollouts.ts';
import { hostLoadHistoryKey } from '../../agent/patching/load.ts';
import type { Journal } from '../../agent/ports.ts';
import type { AgentShell } from '../../agent/shell.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { dayMs, hourMs, minuteMs } from '../../model/time.ts';
import { loadFactorAt } from '../../sim/cluster/load.ts';
import type { PackagesSpec } from '../../sim/cluster/package-spec.ts';
import { createSimPackages, type SimPackages } from '../../sim/cluster/packages.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';
import { capacityBenchPlaybooks } from '../capacity/fleet.ts';
import type { PatchingMethod } from './methods.ts';
import { operatorResponseMs, PatchingRival, packageVersionsOn } from './operator.ts';
import { firstDayMs, hostsScenario } from './updates.ts';

/*
 * Simulates weeks of patching, skipping the periods in which nothing happens. Each simulated window starts with a
 * healthy cluster and an agent restarted from its journal; the hosts keep their packages.
 */

const endMs = firstDayMs + 24 * dayMs;
/** Warm-up before any patching, so that the detectors have a baseline, and cool-down after the last change. */
const [warmUpMs, coolDownMs] = [15 * minuteMs, 5 * minuteMs];
/** The quietest hour of the daily load. */
const cronMs = 2 * hourMs;
const tickMs = 10_000;

export interface PatchingResult {
  /**
   * SLO time lost while the bad release was on a host or the cluster was recovering from it. `sloMsLost` is the total.
   */
  readonly sloMsLostToBad: number;
  readonly sloMsLost: number;
  /** For each package: from the publication of its update until a host runs it, as the mean over hosts. */
  readonly exposureMs: ReadonlyMap<string, number>;
  /** Updates that some host lacked at the end. */
  readonly unpatched: number;
  readonly hostsHit: number;
  readonly operatorRollbacks: number;
  readonly simulatedMs: number;
  readonly journal: Journal;
}

interface Run {
  readonly method: PatchingMethod;
  readonly seed: number;
  readonly spec: PackagesSpec;
  readonly scenario: Scenario;
  readonly packages: SimPackages;
  readonly operator: PatchingRival;
  readonly score: {
    -readonly [Key in keyof Omit<PatchingResult, 'hostsHit' | 'operatorRollbacks'>]: PatchingResult[Key];
  };
  /** Time up to which exposure has been counted. */
  countedMs: number;
}

export function simulatePatching(method: PatchingMethod, spec: PackagesSpec, seed: number): PatchingResult {
  const scenario = { ...hostsScenario(spec), people: [{ afterMs: operatorResponseMs, answer: 'approve' as const }] };
  const zero = { sloMsLostToBad: 0, sloMsLost: 0, unpatched: 0, simulatedMs: 0 };
  const score = { ...zero, exposureMs: new Map(), journal: memoryJournal() };
  const [packages, operator] = [createSimPackages(spec, scenario.cluster.nodes), new PatchingRival(spec.releases)];
  const run: Run = { method, seed, spec, scenario, packages, operator, score, countedMs: firstDayMs };
  let last = { world: worldAt(run, firstDayMs), nextMs: nextEvent(run, null, firstDayMs) };
  while (last.nextMs < endMs) last = simulateWindow(run, Math.max(last.world.clock.nowMs(), last.nextMs - warmUpMs));
  countExposure(run, last.world, endMs);
  return { ...score, hostsHit: operator.hostsHit, operatorRollbacks: operator.rollbacks };
}

/** Methods that begin at the same minute get the same noise. */
function worldAt({ scenario, seed, packages }: Run, startMs: number): SimWorld {
  const world = createSimWorld({
    scenario,
    seed: seed * 100_000 + Math.round((startMs - firstDayMs) / minuteMs),
    startMs,
  });
  world.state.packages = packages;
  return world;
}

function simulateWindow(run: Run, fromMs: number): { world: SimWorld; nextMs: number } {
  const { method, score, operator } = run;
  const world = worldAt(run, Math.floor(fromMs / minuteMs) * minuteMs);
  const learned = new Map([[hostLoadHistoryKey, loadHistoryOf(world)]]);
  const shell = attachAgentToSimulation(world, {
    policy: method.policy,
    playbooks: capacityBenchPlaybooks,
    journal: score.journal,
    learned,
    tickMs,
  });
  let [isScriptRunning, wasHit, busyAtMs] = [false, false, world.startMs];
  let [nowMs, nextMs] = [world.startMs, world.startMs];
  countExposure(run, world, nowMs);
  while (nowMs < endMs && (nowMs - busyAtMs < coolDownMs || nextMs - nowMs <= warmUpMs)) {
    const lostBeforeMs = world.truth.sloMsLost;
    nowMs += minuteMs;
    world.runUntilMs(nowMs);
    if (method.script !== null && nowMs % dayMs === cronMs) {
      isScriptRunning = true;
      method.script(world, () => {
        isScriptRunning = false;
      });
    }
    countExposure(run, world, nowMs);
    const isHit = operator.watch(world, shell, isScriptRunning);
    const lostMs = world.truth.sloMsLost - lostBeforeMs;
    wasHit = isHit || (wasHit && lostMs > 0);
    if (wasHit) score.sloMsLostToBad += lostMs;
    if (isHit || isScriptRunning || lostMs > 0 || isRolloutBusy(shell, nowMs)) busyAtMs = nowMs;
    nextMs = nextEvent(run, shell, nowMs);
  }
  shell.stop();
  score.sloMsLost += world.truth.sloMsLost;
  score.simulatedMs += nowMs - world.startMs;
  return { world, nextMs };
}

function isRolloutBusy({ agent }: AgentShell, nowMs: number): boolean {
  const rollout = lastRollout(agent.knowledge);
  if (rollout === null || rollout.endedAtMs !== null) return false;
  const waits = ['planned', 'paused'].includes(rollout.state) && (rollout.startAtMs ?? 0) > nowMs;
  return !waits;
}

/** The next night with something to install, or the next moment at which the agent has something to plan or to start. */
function nextEvent({ method, packages }: Run, shell: AgentShell | null, nowMs: number): number {
  const wanted = packages.releases.filter(
    (release) =>
      !packages.withdrawn.includes(release) &&
      packages.hosts.values().some(({ installed }) => installed.get(release.package)! < release.version),
  );
  const cronAfter = (atMs: number) => (Math.floor((atMs - cronMs) / dayMs) + 1) * dayMs + cronMs;
  if (method.script !== null)
    return Math.min(...wanted.map(({ publishedAtMs }) => cronAfter(Math.max(publishedAtMs, nowMs))));
  const rollout = shell && lastRollout(shell.agent.knowledge);
  // A minute after an update is due, the agent has made its plan.
  const due = wanted.map(({ publishedAtMs }) => publishedAtMs + method.policy.patching!.minAge + minuteMs);
  const start = rollout?.endedAtMs === null ? (rollout.startAtMs ?? []) : [];
  return Math.min(...due.concat(start).filter((atMs) => atMs >= nowMs));
}

function countExposure(run: Run, world: SimWorld, untilMs: number): void {
  const nodes = [...world.state.nodes.values()];
  const exposureMs = new Map(run.score.exposureMs);
  run.score.unpatched = 0;
  for (const { package: name, version, publishedAtMs } of run.spec.releases) {
    const exposed = nodes.filter((node) => Math.min(...packageVersionsOn(world, node, name)) < version).length;
    const forMs = Math.max(0, untilMs - Math.max(run.countedMs, publishedAtMs));
    exposureMs.set(name, (exposureMs.get(name) ?? 0) + (forMs * exposed) / nodes.length);
    if (exposed > 0) run.score.unpatched += 1;
  }
  run.score.exposureMs = exposureMs;
  run.countedMs = untilMs;
}

/** What the agent would have learned of the hosts' CPU use in the four days before, which were not simulated. */
function loadHistoryOf({ scenario, startMs }: SimWorld): string {
  const [forecast, noise] = [new LoadForecast(emptyLoadHistory()), new RandomStreams(1).of('past')];
  for (let atMs = startMs - 4 * dayMs; atMs < startMs; atMs += loadForecastIntervalMs) {
    forecast.record(atMs, (0.02 + 0.2 * loadFactorAt(scenario.load, atMs, atMs)) * (1 + 0.02 * noise.normal()));
    forecast.refresh();
  }
  return JSON.stringify(forecast.history);
}
