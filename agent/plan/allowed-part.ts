import { type EntityKey, entityKey } from '../../model/entity.ts';
import { isPreparation, type Plan, type PlanStep } from '../../model/plan.ts';
import type { Check } from '../../model/verdict.ts';
import { type GuardScope, isRecovery, obstaclesTo } from '../guard/guard.ts';
import { pastActions } from '../knowledge/past-actions.ts';
import { inSyncOf } from '../monitor/needs.ts';
import { topologyOf } from '../monitor/topology.ts';
import { finishPlan, type PlanDraft, type ProposeInput } from './propose.ts';
import { targetsInTheWay } from './ready-first.ts';

/** The same playbook's draft for the same cause, with fewer targets; undefined where none is left. */
export type Redraft = (targets: Pick<ProposeInput, 'without' | 'only' | 'increaseMax'>) => PlanDraft | undefined;

/** Groups that are tried, one after the other, until one has no blocked target. */
const groupsMax = 5;

const keyOf = ({ action }: PlanStep) => entityKey(action.target);
const asPlan = (draft: PlanDraft) => finishPlan(draft, 'D-0', 0);

/** Of a plan for several targets the part that may run, where the whole may not. */
export function allowedPart(agent: GuardScope, whole: PlanDraft, redraft: Redraft, nowMs: number): PlanDraft {
  if (new Set(whole.steps.map(keyOf)).size < 2 || whole.steps.some(isPreparation)) return whole;
  const { draft, without } = withoutBlocked(agent, whole, redraft, nowMs);
  const plan = asPlan(draft);
  const isDivisible = isRecovery(agent, plan) || drainsOnlyDeadNodes(agent, plan);
  const only = isDivisible ? targetsThatFit(agent, plan, nowMs) : null;
  const part = only === null ? undefined : redraft({ without, only });
  if (part === undefined) return draft;
  // A member cannot become ready before its group has a quorum, which may take the members that are still to be started.
  return leavesQuorumForLater(agent, part, draft)
    ? { ...part, verification: { ...part.verification, expect: runs } }
    : part;
}

function drainsOnlyDeadNodes({ monitor }: GuardScope, { steps }: Plan): boolean {
  const { nodes } = topologyOf(monitor.inventory!);
  return steps.every(
    ({ action }) => action.name === 'node.drain' && nodes.get(action.target.id)?.state === 'not-ready',
  );
}

const runs = ['instance.state(target) == "running" || instance.state(target) == "starting"'];

/** Leaves out the targets that are blocked; others that wait for their turn take their places. */
function withoutBlocked(agent: GuardScope, whole: PlanDraft, redraft: Redraft, nowMs: number) {
  let without: ReadonlySet<EntityKey> = new Set();
  let draft: PlanDraft | undefined = whole;
  for (let group = 0; group < groupsMax && draft !== undefined; group += 1) {
    const blocked = targetsInTheWay(agent, asPlan(draft), nowMs);
    if (blocked.size === 0) return { draft, without };
    without = without.union(blocked);
    draft = redraft({ without });
  }
  return { draft: whole, without: new Set<EntityKey>() };
}

/** Limits that fewer targets may satisfy, whether the cluster, a team or the platform has written them. */
function limitsCount({ name, effect }: Check): boolean {
  return effect === 'deny' && /limits\.(targetsAtOnce|changeBudget\.perCluster|recovery)$/.test(name);
}

/** As many targets as the limits on their number allow, at least one; null where they allow all. */
function targetsThatFit(agent: GuardScope, plan: Plan, nowMs: number): ReadonlySet<EntityKey> | null {
  const fits = (keys: readonly EntityKey[]) => {
    const steps = plan.steps.filter((step) => keys.includes(keyOf(step)));
    return !obstaclesTo(agent, { ...plan, steps }, nowMs).some(limitsCount);
  };
  const all = [...new Set(plan.steps.map(keyOf))];
  if (all.length < 2 || fits(all)) return null;
  // One that does not come back must not take every turn.
  const triedAtMs = new Map(pastActions(agent.knowledge, nowMs).map(({ target, atMs }) => [entityKey(target), atMs]));
  const inTurn = all.toSorted((a, b) => (triedAtMs.get(a) ?? 0) - (triedAtMs.get(b) ?? 0));
  let count = 1;
  while (count + 1 < all.length && fits(inTurn.slice(0, count + 1))) count += 1;
  return new Set(inTurn.slice(0, count));
}

/** Whether a part starts only some of the members that the whole would start of a replica group without its quorum. */
function leavesQuorumForLater({ monitor }: GuardScope, part: PlanDraft, whole: PlanDraft): boolean {
  const topology = topologyOf(monitor.inventory!);
  const groupsOf = ({ action }: PlanStep) => topology.groupsOfInstance.get(action.target.id) ?? [];
  const now = new Set(part.steps.map(keyOf));
  const later = new Set(whole.steps.filter((step) => !now.has(keyOf(step))).flatMap(groupsOf));
  return part.steps.flatMap(groupsOf).some((group) => later.has(group) && inSyncOf(group, topology) < group.quorum);
}
