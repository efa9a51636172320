import { hasSameItems } from '../../model/collections/same-data.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { runsInWaves } from '../knowledge/storms.ts';
import { isSourceSilent } from '../monitor/monitor.ts';

/** An incident is reviewed in every tick for this long after it changed. That covers the wait for a plan's effect. */
const unsettledMs = 35_000;
/** Bounds the delay of what only the clock or a new sample changes, such as a cooldown or a playbook's condition. */
const restMsMax = 5_000;
/** The same for a plan of a storm that waits for running plans to end. Hundreds may wait, each for many minutes. */
const queuedRestMsMax = 30_000;

/**
 * Decides when an incident is planned and guarded again. No verdict is kept: between two reviews its plan only waits,
 * and it starts only in a review, on a new verdict.
 */
export class ReviewPace {
  /** Whether this tick skips the incident. */
  isResting = false;
  #own: readonly unknown[] = [];
  #surroundings: readonly unknown[] = [];
  #running: readonly unknown[] = [];
  #changedAtMs = 0;
  #reviewedAtMs = 0;
  #dueAtMs = 0;

  get reviewedAtMs(): number {
    return this.#reviewedAtMs;
  }

  /** Sets `isResting` for this tick. The items of both lists are compared by identity with those of the last review. */
  update(own: readonly unknown[], surroundings: readonly unknown[], nowMs: number): void {
    const isClockSetBack = nowMs < this.#reviewedAtMs;
    if (isClockSetBack || !hasSameItems(own, this.#own)) this.#changedAtMs = nowMs;
    const isSettled = nowMs - this.#changedAtMs >= unsettledMs;
    this.isResting = isSettled && nowMs < this.#dueAtMs && hasSameItems(surroundings, this.#surroundings);
    if (this.isResting) return;
    this.#own = own;
    this.#surroundings = surroundings;
    this.#reviewedAtMs = nowMs;
    this.#dueAtMs = nowMs + restMsMax;
  }

  /** Whether a plan that was denied because of the running plans can go on waiting unreviewed, as they are still the same. */
  staysQueued(running: readonly unknown[], nowMs: number): boolean {
    return hasSameItems(running, this.#running) && Math.abs(nowMs - this.#reviewedAtMs) < queuedRestMsMax;
  }

  noteReview(running: readonly unknown[]): void {
    this.#running = running;
  }

  /** Brings the next review forward to when a limit lifts or the approval expires. */
  wakeFor({ atMs, checks }: Verdict, { approval }: Decision): void {
    for (const { retryAfterMs } of checks)
      if (retryAfterMs !== null) this.#dueAtMs = Math.min(this.#dueAtMs, atMs + retryAfterMs);
    if (approval !== null && approval.expiresAtMs >= atMs)
      this.#dueAtMs = Math.min(this.#dueAtMs, approval.expiresAtMs);
  }
}

/** Whether a plan of a storm was last denied because too many targets were being changed. */
export const isQueued = ({ knowledge }: AgentStateForGuard, decision: Decision | null): boolean =>
  decision?.outcome === null &&
  decision.verdict?.checks.some(({ code }) => code === 'GUARD_TARGETS_AT_ONCE') === true &&
  runsInWaves(knowledge, decision.plan);

/** What a queued plan waits for. */
export const runningPlansOf = ({ guard, executions }: AgentStateForGuard): unknown[] => [
  guard.policy,
  ...executions
    .plans()
    .flatMap(({ decisionId: id }) => [id, executions.isVerifying(id), executions.isOnlyWatching?.(id)]),
];

/** The incident's own records. */
export function recordsOfIncident({ knowledge }: AgentStateForGuard, id: IncidentId, decision: Decision | null) {
  const { verdict, approval, outcome } = decision ?? {};
  const { incidents, diagnoses, contexts } = knowledge;
  return [incidents.get(id), diagnoses.get(id), contexts.get(id)?.suspects, decision?.id, verdict, approval, outcome];
}

/** The state outside an incident whose change must be seen in the same tick. */
export function surroundingsOf(agent: AgentStateForGuard, nowMs: number): unknown[] {
  const { guard, monitor, knowledge, analysis, executions } = agent;
  return [
    guard.policy,
    guard.mode,
    guard.stop,
    guard.platformLimits,
    guard.preflights.answers,
    guard.lease?.epoch,
    knowledge.changes,
    monitor.inventory,
    monitor.events.at(-1),
    monitor.events.length,
    ...monitor.integrations.map(({ name }) => isSourceSilent(monitor, name, nowMs)),
    ...executions.plans().map(({ decisionId }) => executions.isVerifying(decisionId)),
    ...analysis.slos.map(({ good }) => good),
    ...knowledge.signals.values(),
  ];
}
