import { capacityRecordIntervalMs } from '../../../model/capacity/capacity.ts';
import { nodeGroupConditionTypes } from '../../../model/capacity/node-conditions.ts';
import type { NodeGroup } from '../../../model/capacity/node-group.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { type CurrentCondition, currentCondition } from '../../analyze/detectors/conditions.ts';
import type { AgentStateForGuard } from '../../guard/guard.ts';
import { isUnschedulable, nodeGroupMemberPhase } from '../../monitor/node-groups.ts';
import { owningIntegrationOf } from '../../monitor/owners.ts';
import { nodeGroupSettings } from '../../policy/node-settings.ts';
import { failedNodeLaunches, launchRetryAtMs } from './launch-failures.ts';
import { vanishedLaunches } from './vanished-machines.ts';
import { widespreadFaultConditions } from './widespread-faults.ts';

type Kind = keyof typeof nodeGroupConditionTypes;
type Scope = Pick<AgentStateForGuard, 'monitor' | 'knowledge' | 'guard'>;

const texts: Readonly<Record<Kind, { readonly summary: string; readonly fix: string }>> = {
  'quota-exceeded': {
    summary: phrase('Node group {0} cannot grow: the cloud quota is used up'),
    fix: phrase('Raise the quota, or delete unused machines of the project. Failed and parked machines use quota too.'),
  },
  'no-capacity': {
    summary: phrase('Node group {0} cannot grow: the cloud has no capacity for its machine type'),
    fix: phrase('Add zones or machine types to the group, or add hosts to the cloud.'),
  },
  'creation-failed': {
    summary: phrase('A machine of node group {0} could not be created, or has failed'),
    fix: phrase('Check the image, network and permissions in the group’s template against the provider’s error.'),
  },
  unjoined: {
    summary: phrase('A new machine of node group {0} has not become a ready node within `joinWithin`'),
    fix: phrase(
      'Check its boot log, join token and network. If it did join, its node name or provider id does not match.',
    ),
  },
  interrupted: {
    summary: phrase('The cloud has given notice that it will reclaim a spot machine of node group {0}'),
    fix: phrase('Drain the node. The agent does that for a group with `mode: act`.'),
  },
};

/**
 * Time that a retried machine launch needs to succeed or fail. The incident for the failed launch stays open this long
 * after the retry.
 */
const retryTakesMs = 10 * 60_000;

/**
 * Current faults of all node groups, such as an exhausted quota. Includes groups that the policy does not list for
 * scaling.
 */
export function nodeGroupConditions(agent: Scope, nowMs: number): CurrentCondition[] {
  const { inventory } = agent.monitor;
  const ofProviders = (inventory?.nodeGroups ?? []).flatMap((group) => {
    const source = owningIntegrationOf(agent.monitor, { kind: 'node-group', id: group.id })?.name ?? 'capacity';
    return [...Map.groupBy(faultsOf(agent, group, nowMs), ([kind]) => kind)].map(([kind, all]) => {
      const evidence = all.flatMap(([, one]) => one ?? []).slice(-5);
      return currentCondition(conditionOf(kind, group, evidence, inventory!), nodeGroupConditionTypes[kind], source);
    });
  });
  return [...ofProviders, ...widespreadFaultConditions(agent, nowMs)];
}

function faultsOf({ monitor, knowledge, guard }: Scope, group: NodeGroup, nowMs: number): [Kind, Statement | null][] {
  const settings = nodeGroupSettings(group, guard.policy.capacity);
  const failed = failedNodeLaunches(group, settings, { knowledge, inventory: monitor.inventory!, nowMs });
  const isRecent = nowMs < launchRetryAtMs(failed) + retryTakesMs;
  const faults = failed.flatMap(({ cause, detail, member }): [Kind, Statement | null][] => {
    if (cause === null || (member === undefined && !isRecent)) return [];
    const machine = member && templated(phrase('machine {0} is {1}'), member.id, member.state);
    return [[cause, machine ?? null] as [Kind, Statement | null], [cause, detail]];
  });
  for (const { cause, detail } of vanishedLaunches(group, settings, monitor.inventory!, nowMs))
    faults.push([cause!, detail]);
  if (isJoinUnproven({ monitor, knowledge, guard }, group, nowMs)) faults.push(['unjoined', null]);
  for (const { id, interruptionAtMs, state } of group.members)
    if (interruptionAtMs !== undefined && state !== 'terminating')
      faults.push(['interrupted', templated(phrase('machine {0} has an interruption notice'), id)]);
  const last = knowledge.capacity.get(`node-group/${group.id}`)?.last;
  if (last?.nodeGroup?.acts && last.nodeGroup.heldBy === 'quota' && nowMs - last.atMs < 2 * capacityRecordIntervalMs)
    faults.push(['quota-exceeded', last.nodeGroup.why]);
  return faults;
}

/** A reported fault lasts while the next machine is on its way. The journal has it, so a restart does not end it. */
function isJoinUnproven({ monitor, knowledge, guard }: Scope, group: NodeGroup, nowMs: number): boolean {
  const settings = nodeGroupSettings(group, guard.policy.capacity);
  if (!group.members.some((one) => nodeGroupMemberPhase(one, monitor.inventory!, settings, nowMs) === 'joining'))
    return false;
  const key = `${nodeGroupConditionTypes.unjoined.id}/${group.id}`;
  const raised = knowledge.signals
    .values()
    .find(({ condition, clearedAtMs }) => clearedAtMs === null && condition?.key === key);
  return (
    raised !== undefined &&
    !group.members.some(
      ({ hasJoined, createdAtMs, joinMs = 0 }) => hasJoined && (createdAtMs ?? 0) + joinMs > raised.sinceMs,
    )
  );
}

function conditionOf(kind: Kind, { id }: NodeGroup, evidence: readonly Statement[], inventory: Inventory): Condition {
  const type = nodeGroupConditionTypes[kind].id;
  const waiting = kind === 'interrupted' ? [] : inventory.instances.filter(isUnschedulable);
  return {
    type,
    key: `${type}/${id}`,
    entity: { kind: 'node-group', id },
    explains: waiting.map((one) => ({ kind: 'instance', id: one.id })),
    object: { kind: 'NodeGroup', namespace: null, name: id },
    reason: null,
    summary: templated(texts[kind].summary, id),
    evidence,
    fix: { text: templated(texts[kind].fix) },
    confidence: 0.95,
    ...(kind === 'interrupted' && { advisory: true }),
  };
}
