import { isSameEntity } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isCapacityPlan, isPatchPlan } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import { dayMs } from '../../../model/time.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import type { ActionHistoryEntry } from '../../knowledge/track-record.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { widespreadFaultIn } from '../faulty-nodes.ts';
import type { GuardContext } from '../guard-input.ts';
import { type MachineRef, machineIn, machinesDisruptedBy, wasNodeDisruption } from '../node-disruptions.ts';
import { isNodeDead, type NodePool, nodePoolsOf, poolSizeOf } from '../node-pools.ts';

interface Budget {
  readonly context: GuardContext;
  readonly pool: NodePool;
  /** The pool's machines that this plan takes out of service, and those that plans in flight do. */
  readonly wanted: ReadonlySet<string>;
  readonly inFlight: ReadonlySet<string>;
  /** The disruptions of the last 24 hours in all pools, oldest first. */
  readonly past: readonly ActionHistoryEntry[];
}

const defaultPerDay = { share: 0.5, least: 3 };
const retryMs = 10_000;

/** The disruption budget of each node group that the plan takes nodes from (docs/adr/0036). */
export function checkNodeBudget(context: GuardContext): GuardCheck[] {
  const { actions, facts, plan, nowMs } = context;
  const own = plan.involuntary ? [] : machinesDisruptedBy(actions, facts.inventory);
  if (own.length === 0) return [];
  const running = facts.inFlight.flatMap(({ steps }) => steps.map(({ action }) => action));
  const others = machinesDisruptedBy(running, facts.inventory);
  const past = facts.history.filter((entry) => nowMs - entry.atMs < dayMs && wasNodeDisruption(entry));
  return nodePoolsOf(facts.inventory).flatMap((pool) => {
    const budget = { context, pool, past, wanted: idsIn(pool, own), inFlight: idsIn(pool, others) };
    // A plan may finish the nodes that it has begun: stopping halfway would only keep them out for longer.
    const begun = past.filter(({ decisionId }) => decisionId === plan.decisionId);
    if (budget.wanted.isSubsetOf(idsIn(pool, begun))) return [];
    return [...checkFaulty(budget), ...checkPerDay(budget), checkAtOnce(budget)];
  });
}

const idsIn = (pool: NodePool, refs: readonly MachineRef[]): Set<string> =>
  new Set(refs.flatMap((ref) => machineIn(pool, ref)?.id ?? []));

function nodesAllowed(limit: { count: number } | { share: number; least?: number }, size: number): number {
  if ('count' in limit) return limit.count;
  // The small addend keeps 29 % of 100 from being rounded down to 28.
  return Math.max(limit.least ?? Math.ceil(limit.share), Math.floor(limit.share * size + 1e-9));
}

function checkFaulty({ context: { facts, policy }, pool }: Budget): GuardCheck[] {
  const why = widespreadFaultIn(pool, facts.suspectNodes?.(), policy, facts.inventory);
  return why === null ? [] : [failedCheck('limits.nodeDisruption.faultyOver', 'deny', 'GUARD_NODES_FAULTY', why)];
}

function checkAtOnce({ context: { policy, nowMs }, pool, past, wanted, inFlight }: Budget): GuardCheck {
  const name = 'limits.nodeDisruption.atOnce';
  const { atOnce, settle } = policy.limits.nodeDisruption;
  const settling = past.filter((entry) => {
    const node = machineIn(pool, entry)?.node;
    return nowMs - entry.atMs < settle && node?.cordoned && node.state !== 'parked' && !isNodeDead(node);
  });
  const out = inFlight.union(idsIn(pool, settling));
  const [after, max] = [out.union(wanted).size, nodesAllowed(atOnce, poolSizeOf(pool))];
  const template = phrase('nodes of {0} out of service at once: {1}, counting this plan; at most {2}');
  const numbers = templated(template, pool.entity.id, after, max);
  if (after <= Math.max(max, out.size) && max > 0) return passedCheck(name, numbers);
  return failedCheck(name, 'deny', 'GUARD_NODE_BUDGET', numbers, wanted.size <= max ? retryMs : null);
}

function checkPerDay({ context, pool, past, wanted, inFlight }: Budget): GuardCheck[] {
  const name = 'limits.nodeDisruption.perDay';
  const { plan, policy, facts, nowMs } = context;
  const { perDay } = policy.limits.nodeDisruption;
  // By default neither a rollout nor the nightly scale-in can use up what an incident needs.
  const isSameKind = ({ cause }: ActionHistoryEntry) =>
    (cause === 'planned-patch') === isPatchPlan(plan) && (cause === 'planned-capacity') === isCapacityPlan(plan);
  // A rollout may visit every node, as long as they return to service.
  const servesAgain = ({ target }: ActionHistoryEntry) => {
    const node = indexInventory(facts.inventory).nodes.get(target.id);
    return node?.state === 'ready' && !node.cordoned;
  };
  // Nor does the default count a node that has been given back.
  const wasGivenBack = ({ target, atMs }: ActionHistoryEntry) =>
    policy.giveBack &&
    facts.history.some(
      (one) =>
        one.planKind === 'give-back' &&
        one.outcome === 'succeeded' &&
        one.atMs > atMs &&
        isSameEntity(one.target, target),
    );
  const isBack = isPatchPlan(plan) ? servesAgain : wasGivenBack;
  const counted = perDay === undefined ? past.filter((entry) => isSameKind(entry) && !isBack(entry)) : past;
  const taken = inFlight.union(idsIn(pool, counted));
  const after = taken.union(wanted).size + vanishedNodes(counted, nodePoolsOf(facts.inventory));
  const firstAtMs = counted.find((entry) => machineIn(pool, entry))?.atMs;
  // By default the nodes of a burst may go again. Replacements get no such credit, since each of them adds a node too.
  const added = perDay === undefined && plan.kind === 'node-scale-in' ? nodesAddedToday(context, pool) : 0;
  const max = added + nodesAllowed(perDay ?? defaultPerDay, sizeBefore(pool, taken, nowMs - dayMs) - added);
  const template = phrase('nodes of {0} taken out of service in 24 h: {1}, counting this plan; at most {2}');
  const numbers = templated(template, pool.entity.id, after, max);
  if (after <= max || wanted.isSubsetOf(taken)) return [passedCheck(name, numbers)];
  return [
    failedCheck(name, 'deny', 'GUARD_NODE_BUDGET', numbers, firstAtMs === undefined ? null : firstAtMs + dayMs - nowMs),
  ];
}

function nodesAddedToday({ facts, nowMs }: GuardContext, pool: NodePool): number {
  const orders = facts.history.filter(
    ({ atMs, target, outcome }) => nowMs - atMs < dayMs && outcome === 'succeeded' && isSameEntity(target, pool.entity),
  );
  return new Map(orders.map((one) => [one.decisionId, one.nodesAdded ?? 0])).values().reduce((a, b) => a + b, 0);
}

/** The size that a daily share refers to. Removals must not shrink it, and their replacements must not enlarge it. */
function sizeBefore({ machines }: NodePool, taken: ReadonlySet<string>, sinceMs: number): number {
  const older = machines.filter(({ member }) => (member?.createdAtMs ?? 0) <= sinceMs);
  return Math.max(machines.length, taken.union(new Set(older.map(({ id }) => id))).size);
}

/** Nodes that the agent drained and an autoscaler then deleted. Their group is unknown, so they count for every one. */
function vanishedNodes(entries: readonly ActionHistoryEntry[], pools: readonly NodePool[]): number {
  const gone = entries.filter((entry) => pools.every((pool) => machineIn(pool, entry)?.node === undefined));
  const drained = new Set(gone.flatMap(({ member, target }) => (member === undefined ? target.id : [])));
  const removedByAgent = new Set(gone.flatMap(({ member }) => member ?? []));
  return Math.max(0, drained.size - removedByAgent.size);
}
