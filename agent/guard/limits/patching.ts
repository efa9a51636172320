import { actionDoes } from '../../../model/actions.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { noRollbackReason, type RolloutHost, reversibleUpdates } from '../../../model/patching/rollout.ts';
import { isPatchPlan, isPatchRollback, type Plan } from '../../../model/plan.ts';
import type { Approval } from '../../../model/plans/approval.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { ApprovalNeed, GuardCheck } from '../../../model/verdict.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { isCordonedOrDrainedByRollout } from '../../knowledge/rollout-actions.ts';
import { lastRollout } from '../../knowledge/rollouts.ts';
import { findHostPackages, hasPackageVersion } from '../../monitor/hosts.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { PatchingPolicy } from '../../policy/patching-schema.ts';
import { isSelectedForPatching } from '../../policy/patching-schema.ts';
import { isApprovalValid } from '../approval-need.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { affectedIds, type Effect, hasEffect } from '../effects.ts';
import type { RolloutFacts } from '../facts.ts';
import type { GuardContext } from '../guard-input.ts';
import { checkPatchingOptIns } from './host-readiness.ts';

/**
 * What the guard needs to know about the current patch rollout, for the host that a plan patches. Empty if the plan
 * patches no host.
 */
export function rolloutFacts(knowledge: Knowledge, plan: Plan): { readonly rollout?: RolloutFacts } {
  const rollout = isPatchPlan(plan) ? lastRollout(knowledge) : null;
  const host = rollout?.hosts.find(({ nodeId }) => nodeId === plan.cause.entity.id);
  if (rollout === null || rollout.endedAtMs !== null || host === undefined) return {};
  const { approval = null, verdict } = knowledge.decisions.get(rollout.approvalId ?? 'D-0') ?? {};
  const isGranted = approval?.state === 'approved' && approval.planHash === rollout.planHash;
  const asked = verdict?.checks.map(({ name }) => name) ?? [];
  const tookOut = (entity: EntityRef) => isCordonedOrDrainedByRollout(knowledge, host, entity);
  return { rollout: { host, approval: isGranted ? approval : null, asked, tookOut } };
}

const deny = (why: Statement) => failedCheck('patching', 'deny', 'GUARD_PATCH_PLAN', why);

/**
 * Allows package updates only if the policy has a `patching:` section, and only those updates that the rollout planned
 * and the policy still permits.
 */
export function checkPatching(context: GuardContext): GuardCheck[] {
  return [...checkUpdates(context), ...checkPatchingOptIns(context)];
}

function checkUpdates(context: GuardContext): GuardCheck[] {
  const { plan, targets, policy, facts, purpose } = context;
  if (!isPatchPlan(plan)) return targets.flatMap((target) => checkOutsideRollout(target, context));
  if (facts.rollout === undefined) return [deny(statement('not-in-rollout', { host: plan.cause.entity.id }))];
  const { host } = facts.rollout;
  const isRollback = purpose === 'undo' || isPatchRollback(plan);
  const [why] = targets.flatMap(
    (target) => whyUnplanned(target, host, isRollback) ?? whyForeignCordon(target, context) ?? [],
  );
  if (why !== undefined) return [deny(why)];
  const passed = passedCheck('patching', statement('within-rollout'));
  if (isRollback) return [passed];
  if (policy.patching === undefined) return [deny(statement('patching-not-configured'))];
  const excluded = whyExcluded(host, policy.patching);
  if (excluded !== null) return [deny(excluded)];
  if (lacksRollback(context, host)) return [deny(statement('rollback-not-fetched', { host: host.nodeId }))];
  return [passed, ...approvalsNeeded(host, policy.patching)];
}

interface HostPatch extends Pick<RolloutHost, 'nodeId' | 'canRollBack' | 'irreversible'> {
  readonly updates: readonly { readonly package: string; readonly isKernel: boolean }[];
}

/** The policy's `patching:` section also binds a plan that installs packages without a rollout. */
function checkOutsideRollout(
  { entity, action, sets }: Effect,
  { plan, policy, facts, purpose }: GuardContext,
): GuardCheck[] {
  if (sets.packages === undefined) return [];
  if (policy.patching === undefined) return [deny(statement('patching-not-configured'))];
  if (purpose === 'undo') return [];
  const pending = findHostPackages(facts.inventory, entity.id)?.updates;
  const host = {
    nodeId: entity.id,
    updates: sets.packages.map(
      (one) => pending?.find((known) => known.package === one.package) ?? { ...one, isKernel: false },
    ),
    canRollBack: plan.steps.some((step) => step.action === action && step.undo !== null),
  };
  const excluded = whyExcluded(host, policy.patching);
  return excluded === null ? approvalsNeeded(host, policy.patching) : [deny(excluded)];
}

function whyExcluded({ nodeId, updates }: HostPatch, { hosts, packages }: PatchingPolicy): Statement | null {
  const name = isSelectedForPatching(nodeId, hosts)
    ? updates.find((update) => !isSelectedForPatching(update.package, packages))?.package
    : nodeId;
  return name === undefined ? null : statement('excluded-from-patching', { name });
}

function approvalsNeeded(host: HostPatch, { approval }: PatchingPolicy): GuardCheck[] {
  const ask = (name: string, reason: Statement) => [failedCheck(`patching.${name}`, 'ask', 'GUARD_PATCH_ASK', reason)];
  return [
    ...(host.updates.some(({ isKernel }) => isKernel) ? ask('kernel', statement('kernel-asks')) : []),
    ...(host.canRollBack ? [] : ask('noRollback', noRollbackReason(host))),
    ...(approval === 'always' ? ask('approval', statement('rollout-always-asks')) : []),
  ];
}

function whyUnplanned(
  { entity, sets }: Effect,
  { updates, nodeId }: RolloutHost,
  isRollback: boolean,
): Statement | null {
  if (sets.packages === undefined) return null;
  const isPlanned = sets.packages.every((change) =>
    updates.some((one) => one.package === change.package && change.to === (isRollback ? one.installed : one.candidate)),
  );
  return isPlanned && entity.id === nodeId ? null : statement('not-in-rollout', { host: entity.id });
}

/** The agent neither takes over nor lifts a cordon that an operator set. It may still drain such a node. */
function whyForeignCordon(target: Effect, { facts, plan }: GuardContext): Statement | null {
  const { entity } = target;
  if (entity.kind !== 'node' || !hasEffect(target, 'restricts', 'releases') || hasEffect(target, 'evicts')) return null;
  const isCordoned = indexInventory(facts.inventory).nodes.get(plan.cause.entity.id)?.cordoned;
  return isCordoned && !facts.rollout!.tookOut(entity) ? statement('cordoned-by-others', { host: entity.id }) : null;
}

/**
 * Whether the packages needed for a rollback are missing from the host. Always false while the plan has yet to fetch
 * them.
 */
function lacksRollback({ targets, facts }: GuardContext, host: RolloutHost): boolean {
  if (affectedIds(targets, 'node', 'prepares').length > 0) return false;
  const reversible = new Set(reversibleUpdates(host).map((one) => one.package));
  const changes = targets.flatMap(({ sets }) => sets.packages ?? []).filter((one) => reversible.has(one.package));
  const fetched = findHostPackages(facts.inventory, host.nodeId)?.fetched ?? [];
  return !changes.every((change) => hasPackageVersion(fetched, change.package, change.from));
}

/**
 * Whether a failed check calls for one approval of the whole patch rollout. False for temporary restrictions such as a
 * change window, which the rollout waits out.
 */
export function needsRolloutApproval({ effect, name }: GuardCheck): boolean {
  return effect === 'ask' && /(^|\.)(mode$|rule\.|earned\.|patching\.)/.test(name);
}

/** The rollout's approval, if it covers every check that currently requires approval. */
export function rolloutApproval(
  { facts: { rollout }, policy }: GuardContext,
  checks: readonly GuardCheck[],
  need: ApprovalNeed,
): Approval | null {
  if (rollout?.approval == null) return null;
  const isCovered = checks.every(({ effect, name }) => effect !== 'ask' || rollout.asked.includes(name));
  return isCovered && isApprovalValid(rollout.approval, need, policy, null) ? rollout.approval : null;
}

/** Whether the plan has already changed its host. A change window does not interrupt it then. */
export function isPatchUnderWay({ plan, facts }: GuardContext): boolean {
  const decisionIds = facts.rollout?.host.decisionIds ?? [];
  return (
    decisionIds.at(-1) === plan.decisionId &&
    facts.history.some(
      ({ decisionId, name }) => decisionId === plan.decisionId && !actionDoes(name, 'node', 'prepares'),
    )
  );
}
