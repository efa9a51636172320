import { type EntityKey, entityKey } from '../../model/entity.ts';
import { isGeneric, isPage, type Plan, type PlanStep } from '../../model/plan.ts';
import type { Check } from '../../model/verdict.ts';
import { causeSinceMs, type GuardScope, isRecovery, obstaclesTo } from '../guard/guard.ts';
import { indexInventory } from '../monitor/inventory-index.ts';

/** A denial that passes by itself within this time holds nobody up, ms. */
const soonMs = 60_000;

/** What a plan waits for, the least first. */
const waits = { nothing: 0, people: 1, time: 2, change: 3 } as const;
type Wait = (typeof waits)[keyof typeof waits];

/** Together no more than the planner rehearses for one decision. */
const genericMax = 2;
const deniedMax = 3;

/**
 * The plans for diagnosed causes. Where none of them can run soon or be put to an approver, the generic mitigations that
 * can are added.
 */
export function inOrder(agent: GuardScope, plans: readonly Plan[], nowMs: number): readonly Plan[] {
  const diagnosed = readyFirst(
    agent,
    plans.filter((plan) => !isGeneric(plan)),
    nowMs,
  );
  const generic = plans.filter(isGeneric);
  if (generic.length === 0) return diagnosed;
  const waitOf = (plan: Plan) => (isPage(plan) ? waits.time : waitFor(obstaclesTo(agent, plan, nowMs)));
  const byWait = Map.groupBy(diagnosed, waitOf);
  if (byWait.has(waits.nothing) || byWait.has(waits.people)) return diagnosed;
  const ready = generic.filter((plan) => waitOf(plan) <= waits.people).slice(0, genericMax);
  if (ready.length === 0) return diagnosed;
  // A plan that is denied before its rehearsal may pass after it, and then ranks first.
  return [...(byWait.get(waits.change) ?? []).slice(0, deniedMax), ...ready, ...(byWait.get(waits.time) ?? [])];
}

/**
 * Plans in the rules' order, but those for a cause about which something may be done now come before those whose cause
 * must wait: one target that is refused, asked about or cooling down holds up no other.
 */
function readyFirst(agent: GuardScope, plans: readonly Plan[], nowMs: number): readonly Plan[] {
  const changes = plans.filter((plan) => !isPage(plan));
  if (new Set(changes.map(causeOf)).size < 2) return plans;
  const obstacles = new Map(changes.map((plan) => [plan, obstaclesTo(agent, plan, nowMs)]));
  // What stands in the way of all of them says nothing about which one goes first.
  const isShared = ({ name }: Check) => [...obstacles.values()].every((all) => all.some((one) => one.name === name));
  const waitOf = (plan: Plan, all: readonly Check[]): Wait =>
    isInVain(agent, plan, changes, nowMs) ? waits.change : waitFor(all.filter((one) => !isShared(one)));
  const own = new Map([...obstacles].map(([plan, all]) => [plan, waitOf(plan, all)]));
  const ofCause = new Map<EntityKey, Wait>();
  for (const [plan, wait] of own) {
    // The rules' first choice that is possible at all speaks for its cause: a lesser plan does not get ahead of it.
    if (wait !== waits.change && !ofCause.has(causeOf(plan))) ofCause.set(causeOf(plan), wait);
  }
  const rank = (plan: Plan) => (own.get(plan) === waits.change ? waits.change : (ofCause.get(causeOf(plan)) ?? 0));
  return [...changes.toSorted((a, b) => rank(a) - rank(b)), ...plans.filter(isPage)];
}

/**
 * Stopping a leader costs an election, and under load its followers may lack its last entries. Where the leader can be handed
 * over soon, plans that drain its node wait for that.
 */
export function handoverFirst(agent: GuardScope, plans: readonly Plan[], nowMs: number): readonly Plan[] {
  const drained = ({ steps }: Plan) =>
    steps.flatMap(({ action }) => (action.name === 'node.drain' ? action.target.id : []));
  if (plans.every((plan) => drained(plan).length === 0)) return plans;
  const { instances, nodes } = indexInventory(agent.monitor.inventory!);
  const leaving = plans.flatMap((plan) => {
    const nodeIds = plan.steps.flatMap(({ action }) =>
      action.name === 'replica.transfer-leader' ? (instances.get(action.params.from)?.nodeId ?? []) : [],
    );
    return nodeIds.length > 0 && waitFor(obstaclesTo(agent, plan, nowMs)) === waits.nothing ? nodeIds : [];
  });
  return plans.filter((plan) => !drained(plan).some((id) => leaving.includes(id) && nodes.get(id)?.state === 'ready'));
}

/** An incident has one decision at a time: a start that waits for its roots must not keep their start from being chosen. */
export function rootsFirst(agent: GuardScope, plans: readonly Plan[], nowMs: number): readonly Plan[] {
  const starts = plans.length < 2 ? [] : plans.filter((plan) => isRecovery(agent, plan));
  if (starts.length < 2) return plans;
  const waiting = starts.filter((plan) => obstaclesTo(agent, plan, nowMs).some(({ code }) => code === 'GUARD_NEEDS'));
  return waiting.length === starts.length ? plans : plans.filter((plan) => !waiting.includes(plan));
}

/** Targets on which the same may fail to last before it is not tried on the next one. */
const inVainMax = 2;

/**
 * Whether the same was done to others since this one fell ill, and they need it again: then the cause is elsewhere, and
 * the ones that had it wait for their turn or for people.
 */
function isInVain(agent: GuardScope, plan: Plan, changes: readonly Plan[], nowMs: number): boolean {
  const sinceMs = causeSinceMs(agent, plan, nowMs);
  const ill = new Set(changes.map(causeOf));
  const again = [...agent.knowledge.decisions.values()].filter(
    ({ plan: past, outcome }) =>
      outcome !== null &&
      past.incidentId === plan.incidentId &&
      past.playbook === plan.playbook &&
      past.atMs > sinceMs &&
      causeOf(past) !== causeOf(plan) &&
      ill.has(causeOf(past)),
  );
  return new Set(again.map((past) => causeOf(past.plan))).size >= inVainMax;
}

function causeOf({ cause }: Plan): EntityKey {
  return entityKey(cause.entity);
}

/** What lifts all of some obstacles. */
function waitFor(obstacles: readonly Check[]): Wait {
  const denials = obstacles.filter(({ effect }) => effect === 'deny').map(({ retryAfterMs }) => retryAfterMs);
  if (denials.includes(null)) return waits.change;
  if (denials.some((waitMs) => (waitMs ?? 0) > soonMs)) return waits.time;
  return obstacles.some(({ effect }) => effect === 'ask') ? waits.people : waits.nothing;
}

/** Limits that remember what happened to one target, and say nothing about the next. */
const ofOneTarget = /(limits\.breaker|limits\.changeBudget\.perTarget|cooldown)$/;

/** Targets of a plan that could not go now even alone; none where all are blocked by something that would block any other too. */
export function targetsInTheWay(agent: GuardScope, plan: Plan, nowMs: number): ReadonlySet<EntityKey> {
  const keyOf = ({ action }: PlanStep) => entityKey(action.target);
  // An open breaker asks about its own target, and the others need not wait for the answer.
  const holdsUp = (obstacles: readonly Check[]) =>
    waitFor(obstacles) >= waits.time || obstacles.some(({ name }) => name.endsWith('limits.breaker'));
  if (!holdsUp(obstaclesTo(agent, plan, nowMs))) return new Set();
  const alone = plan.steps.map((step) => ({ step, obstacles: obstaclesTo(agent, { ...plan, steps: [step] }, nowMs) }));
  const blocked = alone.filter(({ obstacles }) => holdsUp(obstacles));
  const keys = new Set(blocked.map(({ step }) => keyOf(step)));
  const isOwn = blocked.every(({ obstacles }) => holdsUp(obstacles.filter(({ name }) => ofOneTarget.test(name))));
  return isOwn || keys.size < new Set(plan.steps.map(keyOf)).size ? keys : new Set();
}
