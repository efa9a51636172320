import { type Statement, stated } from '../../model/statement.ts';
import { takenBy } from '../guard/taken.ts';
import { type Execution, explain, type Turn } from './execution.ts';
import type { Health } from './health.ts';
import { fail } from './undo.ts';

/* Nobody has reviewed a proposal as a playbook is reviewed, so the cluster is compared with its state before the first step. */

/** A regression must last this long: one bad scrape undoes nothing, ms. */
const confirmMs = 10_000;
/** How long a step is watched before the next one begins, ms. */
const watchMs = 15_000;
/** An SLO indicator has regressed when it is violated and this many times where its earlier trend leads. */
const regressedFactor = 2;

/** Undoes a proposal that has made the cluster worse. */
export function undoRegression(turn: Turn): void {
  const { execution, context } = turn;
  const { plan, purpose, phase, applied } = execution;
  if (plan.proposal === undefined || purpose !== 'apply' || (phase !== 'checking' && phase !== 'verifying')) return;
  const now = context.health?.() ?? null;
  // After a restart of the agent, the comparison starts from what it sees first.
  if (execution.actionsSent === 0 || execution.healthBefore === null) execution.healthBefore = now;
  if (now === null || applied.length === 0) return;
  const why = regressionOf(execution, execution.healthBefore!, now);
  execution.regressedAtMs = why === null ? null : (execution.regressedAtMs ?? context.nowMs);
  if (why !== null && context.nowMs - execution.regressedAtMs! >= confirmMs)
    fail(turn, { result: 'failed', why: explain('STEP_REGRESSED', why) });
}

/** @returns whether the next step of a proposal must wait, because the one before it is still being watched */
export function awaitWatch({ execution, context }: Turn): boolean {
  const { plan, purpose, stepIndex, applied, lastEffectAtMs, regressedAtMs } = execution;
  if (plan.proposal === undefined || purpose !== 'apply' || applied.length === 0 || applied.includes(stepIndex))
    return false;
  if (regressedAtMs === null && context.nowMs >= lastEffectAtMs + watchMs) return false;
  execution.stepBeganAtMs = context.nowMs;
  execution.nextAtMs = Math.max(context.nowMs + 2_000, lastEffectAtMs + watchMs);
  return true;
}

function regressionOf({ plan, applied }: Execution, before: Health, now: Health): Statement | null {
  const actions = applied.map((index) => plan.steps[index]!.action);
  const taken = new Set(actions.flatMap((action) => takenBy(action, before.inventory).instanceIds));
  const existed = new Set(before.inventory.instances.map(({ id }) => id));
  // What the plan restarts or adds is unready for a while; only a crash loop counts against it there.
  const harmed = now.inventory.instances
    .filter(({ id }) => now.unhealthy.has(id) && !before.unhealthy.has(id))
    .filter(({ id, state }) => state === 'crash-looping' || (existed.has(id) && !taken.has(id)));
  if (harmed.length > before.unhealthy.difference(now.unhealthy).size)
    return stated('more-unhealthy', {
      instances: harmed.slice(0, 5).map(({ id }) => id),
      before: before.unhealthy.size,
      now: now.unhealthy.size,
    });
  for (const [slo, { level }] of now.slos) {
    const earlier = before.slos.get(slo);
    if (earlier === undefined) continue;
    const expected = earlier.level + Math.max(0, earlier.slopePerMs) * (now.atMs - before.atMs);
    if (level > Math.max(1, regressedFactor * expected)) return stated('slo-regressed', { slo, level, expected });
  }
  return null;
}
