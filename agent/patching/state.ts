import type { Inventory } from '../../model/inventory.ts';
import type { Rollout, RolloutHost } from '../../model/patching/rollout.ts';
import type { Statement } from '../../model/statement.ts';
import type { LoadForecast } from '../capacity/load-forecast.ts';
import type { Executions } from '../execute/executor.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import { lastRollout } from '../knowledge/rollouts.ts';
import { hasInventory } from '../monitor/monitor.ts';
import type { Planner } from '../plan/planner-state.ts';
import { type PatchingPolicy, patchingSchema } from '../policy/patching-schema.ts';
import type { StepLog } from '../step-log.ts';
import { restoreHostLoadForecast } from './load.ts';

/**
 * What the agent has observed of a host since its patch state last changed. Kept only in memory, so these timers
 * restart with the agent.
 */
export interface PatchedHostObservations {
  /** The host's current fault, and its onset. */
  trouble: { readonly kind: string; readonly sinceMs: number } | null;
  /** Time during which the host and the SLOs were observed healthy. */
  soakedMs: number;
  /** How long a service on the host has been slower than before the patch. */
  slowerMs: number;
}

/** In-memory patching state that is not in the journal. */
export interface PatchingState {
  readonly load: LoadForecast;
  readonly watches: Map<string, PatchedHostObservations>;
  sloMissedMs: number;
  /** Number of service outages in this rollout on hosts that had already passed their observation period. */
  lateFaults: number;
  /** When each periodic task last ran. */
  readonly ranAtMs: Map<string, number>;
}

export function createPatchingState(learned: ReadonlyMap<string, string>): PatchingState {
  return {
    load: restoreHostLoadForecast(learned),
    watches: new Map(),
    sloMissedMs: 0,
    lateFaults: 0,
    ranAtMs: new Map(),
  };
}

export interface AgentStateForPatching extends AgentStateForGuard {
  readonly patching: PatchingState;
  readonly planner: Planner;
  readonly executions: Executions;
}

/** What the patching code needs during one pass of the control loop. */
export interface PatchingContext {
  readonly agent: AgentStateForPatching;
  readonly log: StepLog;
  readonly nowMs: number;
  readonly inventory: Inventory;
  /**
   * The policy's `patching:` section. If it was removed, the defaults are used, because a running rollout must still be
   * ended cleanly.
   */
  readonly settings: PatchingPolicy;
}

const defaults = patchingSchema.parse({});

/** Returns null until the first inventory snapshot. */
export function createPatchingContext(
  agent: AgentStateForPatching,
  log: StepLog,
  nowMs: number,
): PatchingContext | null {
  const { inventory } = agent.monitor;
  if (inventory === null || !hasInventory(agent.monitor)) return null;
  return { agent, log, nowMs, inventory, settings: agent.guard.policy.patching ?? defaults };
}

export function activeRollout({ agent }: PatchingContext): Rollout | null {
  const last = lastRollout(agent.knowledge);
  return last?.endedAtMs === null ? last : null;
}

/** The latest patch rollout, including changes that were journaled just now. */
export const currentRollout = ({ agent }: PatchingContext): Rollout => lastRollout(agent.knowledge)!;

/** Journals an update to the rollout, unless nothing changes. */
export function updateRollout(step: PatchingContext, change: Partial<Rollout>): void {
  const rollout = currentRollout(step);
  const isNew = ([key, value]: [string, unknown]) =>
    JSON.stringify(value) !== JSON.stringify(rollout[key as keyof Rollout]);
  if (Object.entries(change).some(isNew)) step.log.note({ ...rollout, hosts: [], ...change, atMs: step.nowMs });
}

export function setRolloutHostState(
  step: PatchingContext,
  host: RolloutHost,
  state: RolloutHost['state'],
  why: Statement,
  more: Partial<RolloutHost> = {},
): void {
  step.agent.patching.watches.delete(host.nodeId);
  updateRollout(step, { hosts: [{ ...host, state, why, sinceMs: step.nowMs, ...more }] });
}

export function patchedHostObservationsOf(
  { agent: { patching } }: PatchingContext,
  { nodeId }: RolloutHost,
): PatchedHostObservations {
  const watch = patching.watches.get(nodeId) ?? { trouble: null, soakedMs: 0, slowerMs: 0 };
  patching.watches.set(nodeId, watch);
  return watch;
}

/** Returns how long this kind of fault has lasted on a host. A null `kind` clears the fault. */
export function trackFaultDurationMs(step: PatchingContext, host: RolloutHost, kind: string | null): number {
  const watch = patchedHostObservationsOf(step, host);
  if (watch.trouble?.kind !== kind) watch.trouble = kind === null ? null : { kind, sinceMs: step.nowMs };
  return step.nowMs - (watch.trouble?.sinceMs ?? step.nowMs);
}

/**
 * If a periodic task is due, marks it as run and returns the time since its last run (infinite the first time).
 * Otherwise returns null.
 */
export function elapsedMsIfPatchTaskDue(
  { agent: { patching }, nowMs }: PatchingContext,
  task: string,
  everyMs: number,
): number | null {
  const elapsedMs = Math.abs(nowMs - (patching.ranAtMs.get(task) ?? Number.NEGATIVE_INFINITY));
  if (elapsedMs < everyMs) return null;
  patching.ranAtMs.set(task, nowMs);
  return elapsedMs;
}

export const hasRolloutBegun = ({ hosts }: Rollout): boolean => hosts.some(({ beganAtMs }) => beganAtMs !== null);
export const isRolloutWindingDown = ({ state }: Rollout): boolean => state === 'aborting' || state === 'rolling-back';
