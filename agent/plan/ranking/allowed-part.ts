import { type EntityKey, entityKey } from '../../../model/entity.ts';
import { isPreparationStep, type Plan, type PlanStep } from '../../../model/plan.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { type AgentStateForGuard, failedChecksOfPlan, isRecoveryPlan } from '../../guard/guard.ts';
import { drainsOnlyLostNodes } from '../../guard/limits/one-repair.ts';
import { actionHistory } from '../../knowledge/action-history.ts';
import { inSyncCountOf } from '../../monitor/dependencies.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { finalizePlan, type PlanDraft, type PlanDraftingInput } from '../playbooks/bind-playbook.ts';
import { blockedTargets } from './readiness.ts';

/** Drafts the same playbook for the same cause with fewer targets; undefined if none are left. */
export type RedraftWithFewerTargets = (
  targets: Pick<PlanDraftingInput, 'without' | 'only' | 'increaseMax'>,
) => PlanDraft | undefined;

/** Maximum number of attempts to find a set of targets of which the guard blocks none. */
const groupsMax = 5;

const keyOf = ({ action }: PlanStep) => entityKey(action.target);
const asPlan = (draft: PlanDraft) => finalizePlan(draft, 'D-0', 0);

/** Reduces a multi-target plan that the guard blocks to the part that may run. */
export function allowedPlanSubset(
  agent: AgentStateForGuard,
  whole: PlanDraft,
  redraft: RedraftWithFewerTargets,
  nowMs: number,
): PlanDraft {
  if (new Set(whole.steps.map(keyOf)).size < 2 || whole.steps.some(isPreparationStep)) return whole;
  const { draft, without } = withoutBlocked(agent, whole, redraft, nowMs);
  const plan = asPlan(draft);
  const isDivisible = isRecoveryPlan(agent, plan) || drainsOnlyLostNodes(plan, { inventory: agent.monitor.inventory! });
  const only = isDivisible ? targetsThatFit(agent, plan, nowMs) : null;
  const part = only === null ? undefined : redraft({ without, only });
  if (part === undefined) return draft;
  // If the plan starts too few members for a quorum, verify only that they run. They cannot become ready until a later
  // plan starts the rest.
  return leavesQuorumForLater(agent, part, draft)
    ? { ...part, verification: { ...part.verification, expect: runs } }
    : part;
}

const runs = ['instance.state(target) == "running" || instance.state(target) == "starting"'];

/** Redrafts the plan without the targets that the guard blocks, which makes room for other affected targets. */
function withoutBlocked(agent: AgentStateForGuard, whole: PlanDraft, redraft: RedraftWithFewerTargets, nowMs: number) {
  let without: ReadonlySet<EntityKey> = new Set();
  let draft: PlanDraft | undefined = whole;
  for (let group = 0; group < groupsMax && draft !== undefined; group += 1) {
    const blocked = blockedTargets(agent, asPlan(draft), nowMs);
    if (blocked.size === 0) return { draft, without };
    without = without.union(blocked);
    draft = redraft({ without });
  }
  return { draft: whole, without: new Set<EntityKey>() };
}

/** Whether a check denies the plan only because it has too many targets. */
function limitsCount({ name, effect }: GuardCheck): boolean {
  return effect === 'deny' && /limits\.(targetsAtOnce|changeBudget\.perCluster|recovery)$/.test(name);
}

/** The targets that fit within the limits on target count, at least one. Null if all of them fit. */
function targetsThatFit(agent: AgentStateForGuard, plan: Plan, nowMs: number): ReadonlySet<EntityKey> | null {
  const fits = (keys: readonly EntityKey[]) => {
    const steps = plan.steps.filter((step) => keys.includes(keyOf(step)));
    return !failedChecksOfPlan(agent, { ...plan, steps }, nowMs).some(limitsCount);
  };
  const all = [...new Set(plan.steps.map(keyOf))];
  if (all.length < 2 || fits(all)) return null;
  // Least recently tried first, so that a target that never recovers does not starve the others.
  const triedAtMs = new Map(actionHistory(agent.knowledge, nowMs).map(({ target, atMs }) => [entityKey(target), atMs]));
  const inTurn = all.toSorted((a, b) => (triedAtMs.get(a) ?? 0) - (triedAtMs.get(b) ?? 0));
  let count = 1;
  while (count + 1 < all.length && fits(inTurn.slice(0, count + 1))) count += 1;
  return new Set(inTurn.slice(0, count));
}

/**
 * Whether the reduced plan starts some members of a replica group that has no quorum, and leaves others for a later
 * plan.
 */
function leavesQuorumForLater({ monitor }: AgentStateForGuard, part: PlanDraft, whole: PlanDraft): boolean {
  const topology = topologyOf(monitor.inventory!);
  const groupsOf = ({ action }: PlanStep) => topology.groupsOfInstance.get(action.target.id) ?? [];
  const now = new Set(part.steps.map(keyOf));
  const later = new Set(whole.steps.filter((step) => !now.has(keyOf(step))).flatMap(groupsOf));
  return part.steps
    .flatMap(groupsOf)
    .some((group) => later.has(group) && inSyncCountOf(group, topology) < group.quorum);
}
