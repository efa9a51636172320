import { isCustomAction } from '../../model/actions.ts';
import { idsNamed } from '../../model/cluster/entity-alias.ts';
import type { Instance } from '../../model/inventory.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { isChosenByRules } from '../../model/plans/chooser.ts';
import { capacityPlanKinds, type PlanKind, planKinds } from '../../model/plans/plan-kind.ts';
import { matchesIdGlob } from '../../model/strings/glob.ts';
import type { GuardCheck, Verdict } from '../../model/verdict.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { topologyOf } from '../monitor/topology.ts';
import { limitAppliesToRecovery } from '../policy/recovery-limits.ts';
import { type Effect, effectsOf, hasEffect } from './effects.ts';
import { checksAnsweredFor } from './evidence/autonomy-table.ts';
import type { ClusterFacts } from './facts.ts';
import { type GuardContext, isTakingBack } from './guard-input.ts';
import { isPlannedScaleToZero } from './limits/capacity-policy.ts';
import { isPersonAtWork } from './limits/operator-activity.ts';
import { isPatchUnderWay } from './limits/patching.ts';
import { changesRevertedBy, undoesChangeSet } from './limits/reverts.ts';
import { inFlightPlansInScope } from './limits/scope.ts';

/**
 * Whether a plan only restores capacity that the engine reports as down, up to the declared size, and disrupts nothing.
 */
export function onlyRestoresCapacity({
  plan,
  actions,
  facts,
}: Pick<GuardContext, 'plan' | 'actions'> & { readonly facts: Facts }): boolean {
  const effects = effectsOf(actions, facts.inventory);
  return (
    plan.trust === 'engine' &&
    effects.length > 0 &&
    effects.every((effect) => !effect.isTarget || restoresCapacity(effect, facts))
  );
}

type Facts = Pick<ClusterFacts, 'inventory' | 'unhealthyInstances'>;

function restoresCapacity(effect: Effect, facts: Facts): boolean {
  const { instances, workloads, instancesOfWorkload } = indexInventory(facts.inventory);
  const [{ kind, id }, { replicas }] = [effect.entity, effect.sets];
  if (replicas !== undefined)
    return replicas > (instancesOfWorkload.get(id)?.length ?? 0) && replicas <= (workloads.get(id)?.desired ?? 0);
  const instance = kind === 'instance' ? instances.get(id) : undefined;
  if (instance === undefined) return false;
  // An owner's action is not known to bring anything back.
  if (isCustomAction(effect.action)) return false;
  if (hasEffect(effect, 'reconnects')) return !instance.networkAttached;
  if (instance.state === 'stopped') return hasEffect(effect, 'starts', 'interrupts');
  return hasEffect(effect, 'interrupts') && isIdle(instance, facts);
}

/**
 * Whether an instance is up but not serving: frozen, hung or failing its health check. Replica group members are
 * excluded, because they may be busy with their data.
 */
function isIdle({ id, state }: Instance, { inventory, unhealthyInstances }: Facts): boolean {
  const keepsData = inventory.replicaGroups.some(({ members }) => members.some(({ instanceId }) => instanceId === id));
  return !keepsData && (state === 'paused' || state === 'running') && unhealthyInstances.has(id);
}

function targetsRunningInstance({ targets, facts }: GuardContext): boolean {
  const { instances } = indexInventory(facts.inventory);
  return targets.some(({ entity }) => entity.kind === 'instance' && instances.get(entity.id)?.state !== 'stopped');
}

/** What is down already is restored together. Of the workloads that are well, an undo may replace one, and only alone. */
function undoesWhatFails(context: GuardContext): boolean {
  if (!undoesChangeSet(context)) return false;
  const { inventory, unhealthyInstances } = context.facts;
  const { instancesOfWorkload } = indexInventory(inventory);
  const changes = context.actions.flatMap((action) => changesRevertedBy(action, inventory));
  const wellIds = changes.flatMap(({ rolledIds, scales, atMs }) => {
    const fails = (member: Instance) =>
      unhealthyInstances.has(member.id) || (member.restarts > 0 && member.exits.some((exit) => exit.atMs >= atMs));
    const takenIds = scales && scales.before < scales.after ? [...rolledIds, scales.workloadId] : rolledIds;
    return takenIds.filter((id) => instancesOfWorkload.get(id)?.some(fails) === false);
  });
  const acting = inFlightPlansInScope(context).filter((other) => !isPageOnlyPlan(other));
  return new Set(wellIds).size <= (acting.length === 0 ? 1 : 0);
}

/** Whether a failed check only asks an approver what the plan's row of the table has shown. */
function isAnsweredByRow(context: GuardContext, { name, effect, why }: GuardCheck): boolean {
  const { granted, plan, facts } = context;
  if (granted === undefined) return false;
  // The row is that of the whole plan, also while one of its steps or an undo is checked.
  const actions = plan.steps.map(({ action }) => action);
  const targets = effectsOf(actions, facts.inventory).filter(({ isTarget }) => isTarget);
  if (!checksAnsweredFor(plan, granted, { targets, topology: topologyOf(facts.inventory) }).includes(name))
    return false;
  // Where trials are granted, only the facts count that the conditions read, and not who proposed a repair or why.
  const ignoresSource = facts.evidenceWithoutTrials !== undefined && plan.kind === 'remediation';
  if (!ignoresSource && (plan.trust === 'pushed' || !isChosenByRules(plan))) return false;
  if (isWrittenInPolicy(name, context)) return false;
  // A twin that fits the measurements is still heard.
  if (name === 'rehearsal') return why.code === 'unfit-twin-objects';
  if (name === 'personChange' && isPersonAtWork(context)) return false;
  // The one denial that a row lifts is a wait.
  return effect === 'ask' || name === 'limits.holdDown';
}

/** An owner, a team or the platform that writes a check's key of `limits` keeps that check. */
function isWrittenInPolicy(checkName: string, context: GuardContext): boolean {
  const key = ['personChange', 'recentChange'].includes(checkName)
    ? 'personQuiet'
    : checkName.match(/^limits\.(.+)/)?.[1];
  return key !== undefined && isLimitWrittenInPolicy(key, context);
}

/** Whether the policy's own text sets a key of `limits`, in general or for a workload that the plan acts on. */
export function isLimitWrittenInPolicy(key: string, { policy, facts, effects }: GuardContext): boolean {
  const ids = () =>
    facts.evidence?.()?.workloadIds ??
    effects
      .flatMap(({ entity, ancestors }) => [entity, ...ancestors])
      .flatMap(({ kind, id }) => (kind === 'workload' ? id : []));
  const isNamed = (pattern: string) =>
    ids().some((id) => matchesIdGlob(id, pattern) || idsNamed([facts.inventory], 'workload', pattern).includes(id));
  return (
    policy.ownLimits.has(key) ||
    Object.entries(policy.limits.workloads ?? {}).some(([pattern, own]) => key in own && isNamed(pattern))
  );
}

/** An exemption from a limit. The limit table says which limits have which. */
export interface Waiver {
  readonly kinds: readonly PlanKind[];
  /** The condition in words, for the reference. */
  readonly when: string;
  readonly applies: (context: GuardContext, failed: GuardCheck) => boolean;
  readonly code:
    | 'set-aside'
    | 'left-to-capacity'
    | 'left-to-patching'
    | 'undoes-what-fails'
    | 'takes-back'
    | 'proven-instead';
}

const isRecovery: Waiver['applies'] = (context, { name }) =>
  !limitAppliesToRecovery(context.policy, name) && onlyRestoresCapacity(context);

const forRecovery = { kinds: planKinds, code: 'set-aside' } as const;
const forCapacity = { kinds: capacityPlanKinds, code: 'left-to-capacity' } as const;
const forPatch = { kinds: ['patch'], code: 'left-to-patching' } as const;

export const limitWaivers = {
  recovery: {
    ...forRecovery,
    when: 'it only restores lost capacity',
    applies: isRecovery,
  },
  // Many running instances that look unhealthy may point to a monitoring fault.
  startingStopped: {
    ...forRecovery,
    when: 'it only restores lost capacity, and acts on no running instance',
    applies: (context, failed) => isRecovery(context, failed) && !targetsRunningInstance(context),
  },
  undoOfFailing: {
    kinds: ['remediation', 'proposal'],
    code: 'undoes-what-fails',
    when: 'it undoes a change set, and replaces the instances of at most one workload that has not failed since',
    applies: undoesWhatFails,
  },
  // The harm that a plan has done must not block its return.
  takingBack: {
    kinds: ['remediation', 'proposal', 'give-back'],
    code: 'takes-back',
    when: 'it takes back an unattended or harmful plan, or ends an experiment',
    applies: isTakingBack,
  },
  proven: {
    kinds: ['remediation', 'give-back'],
    code: 'proven-instead',
    when: 'a rule with `evidence: proven` grants it, and [that evidence](rules/autonomy.md#limits) answers what the limit would ask',
    applies: isAnsweredByRow,
  },
  scalingToZero: {
    ...forCapacity,
    when: 'it removes the last replica of a workload whose `floor` is 0',
    applies: isPlannedScaleToZero,
  },
  pacedByCapacity: {
    ...forCapacity,
    when: 'the policy has `capacity`',
    applies: ({ policy }) => policy.capacity !== undefined,
  },
  pacedByRollout: {
    ...forPatch,
    when: 'the policy has `patching`',
    applies: ({ policy }) => policy.patching !== undefined,
  },
  returningNode: {
    kinds: ['give-back'],
    code: 'set-aside',
    when: 'it uncordons a node, and the policy has `giveBack`',
    applies: ({ policy, plan }) => policy.giveBack && plan.steps.every(({ action }) => action.target.kind === 'node'),
  },
  anyPatch: { ...forPatch, when: 'always', applies: () => true },
  patchUnlessOpen: {
    ...forPatch,
    when: 'the breaker is not open yet',
    applies: (_context, { why }) => why.code !== 'breaker-open',
  },
  patchUnderWay: { ...forPatch, when: 'the patch of the host has begun', applies: isPatchUnderWay },
} as const satisfies Record<string, Waiver>;

export type WaiverName = keyof typeof limitWaivers;

/** Lists, for the verdict, the checks that were waived because the plan only restores lost capacity. */
export function listWaivedChecks(checks: readonly GuardCheck[]): Pick<Verdict, 'setAside'> {
  const names = checks.filter(({ why }) => typeof why !== 'string' && why.code === 'set-aside').map(({ name }) => name);
  return names.length === 0 ? {} : { setAside: names };
}
