import { hasSameItems } from '../../model/collections/same-data.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { minuteMs } from '../../model/time.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { stormOf } from '../knowledge/storms.ts';
import { isSourceSilent } from '../monitor/monitor.ts';

/** An incident is reviewed in every tick for this long after it changed. That covers the wait for a plan's effect. */
const unsettledMs = 35_000;
/** Bounds the delay of what only the clock or a new sample changes, such as a cooldown or a playbook's condition. */
const restMsMax = 5_000;
/**
 * The same for a fault of a storm that only waits, as hundreds may for many minutes. The rest grows with their number, so that
 * together they cost no more than a few. It is shorter while a fault is young, since proof may still let its plan run unattended.
 */
const stormRest = { youngMs: 2 * minuteMs, perYoungFaultMs: 100, perFaultMs: 3_000, msMax: 5 * minuteMs };

/**
 * Decides when an incident is planned and guarded again. No verdict is kept: between two reviews its plan only waits,
 * and it starts only in a review, on a new verdict.
 */
export class ReviewPace {
  /** Whether this tick skips the incident. */
  isResting = false;
  #own: readonly unknown[] = [];
  #surroundings: readonly unknown[] = [];
  #awaited: readonly unknown[] = [];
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

  /** Whether a fault can go on waiting unreviewed, because its rest is not over and what it waits for has not changed. */
  keepsWaiting(awaited: readonly unknown[], restMs: number, nowMs: number): boolean {
    return Math.abs(nowMs - this.#reviewedAtMs) < restMs && hasSameItems(awaited, this.#awaited);
  }

  noteReview(awaited: readonly unknown[]): void {
    this.#awaited = awaited;
  }

  /** Brings the next review forward to when a limit lifts or the approval expires. */
  wakeFor({ atMs, checks }: Verdict, { approval }: Decision): void {
    for (const { retryAfterMs } of checks)
      if (retryAfterMs !== null) this.#dueAtMs = Math.min(this.#dueAtMs, atMs + retryAfterMs);
    if (approval !== null && approval.expiresAtMs >= atMs)
      this.#dueAtMs = Math.min(this.#dueAtMs, approval.expiresAtMs);
  }
}

/** How long a fault of a storm may rest while it has no plan, or one that waits for a person or for running plans. Otherwise 0. */
export function stormRestMsOf(
  { knowledge }: AgentStateForGuard,
  { id, openedAtMs }: Incident,
  decision: Decision | null,
  nowMs: number,
): number {
  const faults = stormOf(knowledge, id)?.storm.faultIds.length;
  if (faults === undefined || (decision !== null && !onlyWaits(decision, nowMs))) return 0;
  const perFaultMs = nowMs - openedAtMs < stormRest.youngMs ? stormRest.perYoungFaultMs : stormRest.perFaultMs;
  return Math.min(Math.max(faults * perFaultMs, restMsMax), stormRest.msMax);
}

function onlyWaits({ outcome, verdict, approval }: Decision, nowMs: number): boolean {
  if (outcome !== null || verdict === null) return false;
  const isQueued = verdict.checks.some(({ code }) => code === 'GUARD_TARGETS_AT_ONCE');
  return isQueued || (verdict.effect === 'ask' && approval?.state === 'requested' && nowMs < approval.expiresAtMs);
}

/** What the waiting faults of a storm wait for, apart from their own records. */
export const awaitedByStormsOf = ({ guard, executions }: AgentStateForGuard): unknown[] => [
  guard.policy,
  guard.mode,
  guard.stop,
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
