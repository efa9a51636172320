import type { ActionName } from '../../../model/actions.ts';
import { type EntityKey, entityKey } from '../../../model/entity.ts';
import { isGenericMitigation, isPageOnlyPlan, type Plan, type PlanStep } from '../../../model/plan.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { type AgentStateForGuard, causeOnsetMs, failedChecksOfPlan, isRecoveryPlan } from '../../guard/guard.ts';
import { lastDecision } from '../../knowledge/blocks.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { inSyncCountOf } from '../../monitor/dependencies.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { isReducibleScaleOut } from '../candidates/smaller-sizes.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';

/** A denial that expires within this time does not count as blocking. */
const soonMs = 60_000;

/**
 * What a plan must wait for before it can run, soonest first: nothing, an approval, time to pass, or a change in the
 * cluster.
 */
const waits = { nothing: 0, people: 1, time: 2, change: 3 } as const;
type Wait = (typeof waits)[keyof typeof waits];

/**
 * Maximum number of mitigations without a diagnosis among the candidate plans. Together with `deniedMax`, it must not
 * exceed the number of plans that the twin rehearses.
 */
const genericMax = 2;
const deniedMax = 3;

/** In mode `observe`, the agent shows what it would ask for. */
const obstaclesTo = (agent: AgentStateForGuard, plan: Plan, nowMs: number): GuardCheck[] =>
  failedChecksOfPlan(agent, plan, nowMs).filter(({ code, effect }) => code !== 'GUARD_MODE' || effect !== 'deny');

/** Why the guard or an engine denies a plan for more than a short wait. */
export function lastingDenialOf(agent: AgentStateForGuard, plan: Plan, nowMs: number): Statement | null {
  const denial = obstaclesTo(agent, plan, nowMs).find((check) => waitFor([check]) > waits.people);
  return denial === undefined ? null : templated('{0}: {1}', denial.name, denial.why);
}

/** What an operator did leads, unless a playbook runs unattended. Other moves lead only if no playbook can be asked for. */
export function orderPlansByReadiness(
  agent: AgentStateForGuard,
  plans: readonly Plan[],
  refused: ReadonlyMap<string, unknown>,
  nowMs: number,
): readonly Plan[] {
  const {
    named = [],
    learnt = [],
    moves = [],
  } = Object.groupBy(plans, ({ move }) =>
    move === undefined ? 'named' : move.source === 'operator' ? 'learnt' : 'moves',
  );
  const ordered = orderPlaybookPlans(agent, named, nowMs);
  if (named.length === plans.length) return ordered;
  const wait = ordered
    .values()
    .filter((plan) => !isPageOnlyPlan(plan) && !refused.has(plan.planHash))
    .map((plan) => waitFor(obstaclesTo(agent, plan, nowMs)))
    .find((found) => found !== waits.change);
  if (wait === waits.nothing) return [...ordered, ...learnt, ...moves];
  return wait === waits.people ? [...learnt, ...ordered, ...moves] : [...learnt, ...moves, ...ordered];
}

/**
 * Orders plans by how soon they can run. Mitigations that need no diagnosis are included only if no other plan can run
 * or be sent for approval soon.
 */
function orderPlaybookPlans(agent: AgentStateForGuard, plans: readonly Plan[], nowMs: number): readonly Plan[] {
  const diagnosed = readyFirst(
    agent,
    unattendedBeforePatch(
      agent,
      plans.filter((plan) => !isGenericMitigation(plan)),
      nowMs,
    ),
    nowMs,
  );
  const generic = plans.filter(isGenericMitigation);
  if (generic.length === 0) return diagnosed;
  // A start that waits for a dependency must not hold up the drain that would bring that dependency back.
  const canDrain = generic.some(({ steps }) => steps.every(({ action }) => action.name === 'node.drain'));
  const waitOf = (plan: Plan): Wait => {
    if (isPageOnlyPlan(plan)) return waits.time;
    const obstacles = failedChecksOfPlan(agent, plan, nowMs);
    return canDrain && obstacles.some(({ name }) => name === 'limits.needs') ? waits.time : waitFor(obstacles);
  };
  const byWait = Map.groupBy(diagnosed, waitOf);
  if (byWait.has(waits.nothing) || byWait.has(waits.people)) return diagnosed;
  const ready = generic.filter((plan) => waitOf(plan) <= waits.people).slice(0, genericMax);
  if (ready.length === 0) return diagnosed;
  // Keep a few denied plans in front, because the guard may allow them once they are rehearsed.
  return [...(byWait.get(waits.change) ?? []).slice(0, deniedMax), ...ready, ...(byWait.get(waits.time) ?? [])];
}

export const runsUnattended = (agent: AgentStateForGuard, plan: Plan, nowMs: number): boolean =>
  waitFor(failedChecksOfPlan(agent, plan, nowMs)) === waits.nothing;

const leaveTheField: readonly ActionName[] = ['person.page', 'workload.pause-rollout', 'workload.restart'];

/**
 * A finding's patch always waits for an approver, so it must not displace a rollback or another repair that runs by
 * itself. A restart or a paused rollout leaves the wrong field in place, and stays behind it.
 */
function unattendedBeforePatch(agent: AgentStateForGuard, plans: readonly Plan[], nowMs: number): readonly Plan[] {
  if (plans.every(({ verification }) => verification.repairs === undefined)) return plans;
  const unattended = plans.filter(
    (plan) =>
      plan.steps.some(({ action }) => action.target.kind !== 'instance' && !leaveTheField.includes(action.name)) &&
      runsUnattended(agent, plan, nowMs),
  );
  return [...new Set([...unattended, ...plans])];
}

/**
 * Moves plans for causes that can be acted on now ahead of those that must wait, so that one blocked target does not
 * delay the others. Otherwise keeps the order.
 */
function readyFirst(agent: AgentStateForGuard, plans: readonly Plan[], nowMs: number): readonly Plan[] {
  const changes = plans.filter((plan) => !isPageOnlyPlan(plan));
  if (new Set(changes.map(causeOf)).size < 2) return plans;
  const obstacles = new Map(changes.map((plan) => [plan, failedChecksOfPlan(agent, plan, nowMs)]));
  // A check that blocks all plans does not affect their order.
  const isShared = ({ name }: GuardCheck) =>
    [...obstacles.values()].every((all) => all.some((one) => one.name === name));
  const waitOf = (plan: Plan, all: readonly GuardCheck[]): Wait =>
    hasRelapsedOnOthers(agent, plan, changes, nowMs) ? waits.change : waitFor(all.filter((one) => !isShared(one)));
  const own = new Map([...obstacles].map(([plan, all]) => [plan, waitOf(plan, all)]));
  const ofCause = new Map<EntityKey, Wait>();
  for (const [plan, wait] of own) {
    // Plans for the same cause keep their relative order, so all take the wait of the first one that can eventually
    // run.
    if (wait !== waits.change && !ofCause.has(causeOf(plan))) ofCause.set(causeOf(plan), wait);
  }
  const rank = (plan: Plan) => (own.get(plan) === waits.change ? waits.change : (ofCause.get(causeOf(plan)) ?? 0));
  return [...changes.toSorted((a, b) => rank(a) - rank(b)), ...plans.filter(isPageOnlyPlan)];
}

/**
 * Defers draining a leader's node if leadership can be transferred soon. Stopping a leader forces an election, and
 * under load its followers may lack its last entries.
 */
export function deferDrainsForLeaderTransfer(
  agent: AgentStateForGuard,
  plans: readonly Plan[],
  nowMs: number,
): readonly Plan[] {
  const drained = ({ steps }: Plan) =>
    steps.flatMap(({ action }) => (action.name === 'node.drain' ? action.target.id : []));
  if (plans.every((plan) => drained(plan).length === 0)) return plans;
  const { instances, nodes } = indexInventory(agent.monitor.inventory!);
  const leaving = plans.flatMap((plan) => {
    const nodeIds = plan.steps.flatMap(({ action }) =>
      action.name === 'replica.transfer-leader' ? (instances.get(action.params.from)?.nodeId ?? []) : [],
    );
    return nodeIds.length > 0 && runsUnattended(agent, plan, nowMs) ? nodeIds : [];
  });
  return plans.filter((plan) => !drained(plan).some((id) => leaving.includes(id) && nodes.get(id)?.state === 'ready'));
}

/**
 * Defers adding replicas for a failing node while it can be cordoned, or its replicas replaced. A slow consumer keeps its
 * share of the partitions however many are added, and without the cordon the new ones may land beside it.
 */
export function deferScaleOutsForReplacement(
  agent: AgentStateForPlanner,
  plans: readonly Plan[],
  nowMs: number,
): readonly Plan[] {
  const running = agent.executions.plans();
  const replaces = (plan: Plan) =>
    plan.steps.every(({ action }) => action.name === 'node.cordon' || action.name === 'instance.restart') &&
    !isRecoveryPlan(agent, plan) &&
    (running.includes(plan) || waitFor(failedChecksOfPlan(agent, plan, nowMs)) === waits.nothing);
  const isDeferred = (plan: Plan) =>
    plan.cause.entity.kind === 'node' &&
    isReducibleScaleOut(agent, plan) &&
    [...running, ...plans].some((other) => causeOf(other) === causeOf(plan) && replaces(other));
  return plans.filter((plan) => !isDeferred(plan));
}

/** Whether a plan has no more to wait for than another. */
export function isAsReady(agent: AgentStateForGuard, plan: Plan, other: Plan, nowMs: number): boolean {
  return waitFor(failedChecksOfPlan(agent, plan, nowMs)) <= waitFor(failedChecksOfPlan(agent, other, nowMs));
}

/**
 * Starts dependencies first: drops plans that would start a workload whose dependencies are down, unless all plans that
 * start something are blocked that way and none repairs a lost quorum. An incident runs one plan at a time, so a blocked
 * plan would keep its own dependencies from being started.
 */
export function deferStartsAwaitingDependencies(
  agent: AgentStateForGuard,
  plans: readonly Plan[],
  nowMs: number,
): readonly Plan[] {
  const starts = plans.length < 2 ? [] : plans.filter((plan) => isRecoveryPlan(agent, plan));
  if (starts.length === 0) return plans;
  const repairs = plans.filter((plan) => starts.includes(plan) || repairsLostQuorum(agent, plan));
  if (repairs.length < 2) return plans;
  const waiting = starts.filter((plan) =>
    failedChecksOfPlan(agent, plan, nowMs).some(({ code }) => code === 'GUARD_NEEDS'),
  );
  return waiting.length === repairs.length ? plans : plans.filter((plan) => !waiting.includes(plan));
}

/** A hung member still runs, so its restart does not count as a start. */
function repairsLostQuorum(agent: AgentStateForGuard, plan: Plan): boolean {
  const { kind, id } = plan.cause.entity;
  if (kind !== 'instance' || isPageOnlyPlan(plan) || isGenericMitigation(plan)) return false;
  const topology = topologyOf(agent.monitor.inventory!);
  const members = (topology.groupsOfInstance.get(id) ?? [])
    .filter((group) => inSyncCountOf(group, topology) < group.quorum)
    .flatMap((group) => group.members.map(({ instanceId }) => instanceId));
  if (members.length === 0) return false;
  // Leave the repair to an incident that has already planned it, so that nobody is asked twice.
  const repairing = openIncidents(agent.knowledge).filter((one) => {
    const last = lastDecision(agent.knowledge, one);
    return last?.outcome === null && members.includes(last.plan.cause.entity.id);
  });
  return repairing.length === 0 || repairing.some((one) => one.id === plan.incidentId);
}

/** A playbook is deprioritized once this many targets that it remediated have become unhealthy again. */
const relapsesMax = 2;

/**
 * Whether the same playbook ran on other targets since this fault began, and they are unhealthy again, which suggests
 * that the cause is elsewhere.
 */
function hasRelapsedOnOthers(agent: AgentStateForGuard, plan: Plan, changes: readonly Plan[], nowMs: number): boolean {
  const sinceMs = causeOnsetMs(agent, plan, nowMs);
  const unhealthy = new Set(changes.map(causeOf));
  const again = [...agent.knowledge.decisions.values()].filter(
    ({ plan: earlier, outcome }) =>
      outcome !== null &&
      earlier.incidentId === plan.incidentId &&
      earlier.playbook === plan.playbook &&
      earlier.atMs > sinceMs &&
      causeOf(earlier) !== causeOf(plan) &&
      unhealthy.has(causeOf(earlier)),
  );
  return new Set(again.map((earlier) => causeOf(earlier.plan))).size >= relapsesMax;
}

function causeOf({ cause }: Plan): EntityKey {
  return entityKey(cause.entity);
}

/**
 * What a plan with these failed checks must wait for: nothing, an approval, time to pass, or a change in the cluster.
 */
function waitFor(obstacles: readonly GuardCheck[]): Wait {
  const denials = obstacles.filter(({ effect }) => effect === 'deny').map(({ retryAfterMs }) => retryAfterMs);
  if (denials.includes(null)) return waits.change;
  if (denials.some((waitMs) => (waitMs ?? 0) > soonMs)) return waits.time;
  return obstacles.some(({ effect }) => effect === 'ask') ? waits.people : waits.nothing;
}

/** Limits that depend on one target's history, and so do not affect other targets. */
const ofOneTarget = /(limits\.breaker|limits\.changeBudget\.perTarget|cooldown)$/;

/**
 * The plan's targets that the guard would block even on their own. Empty if a cluster-wide limit blocks them all, since
 * other targets would fare no better.
 */
export function blockedTargets(agent: AgentStateForGuard, plan: Plan, nowMs: number): ReadonlySet<EntityKey> {
  const keyOf = ({ action }: PlanStep) => entityKey(action.target);
  // A target whose circuit breaker is open counts as blocked, so that the other targets need not wait for its approval.
  const blocks = (obstacles: readonly GuardCheck[]) =>
    waitFor(obstacles) >= waits.time || obstacles.some(({ name }) => name.endsWith('limits.breaker'));
  const ofWhole = failedChecksOfPlan(agent, plan, nowMs);
  if (!blocks(ofWhole)) return new Set();
  const alone = plan.steps.map((step) => ({
    step,
    obstacles: plan.steps.length === 1 ? ofWhole : failedChecksOfPlan(agent, { ...plan, steps: [step] }, nowMs),
  }));
  const blocked = alone.filter(({ obstacles }) => blocks(obstacles));
  const keys = new Set(blocked.map(({ step }) => keyOf(step)));
  const isOwn = blocked.every(({ obstacles }) => blocks(obstacles.filter(({ name }) => ofOneTarget.test(name))));
  return isOwn || keys.size < new Set(plan.steps.map(keyOf)).size ? keys : new Set();
}
