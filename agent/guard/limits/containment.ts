import { containmentSubjectsOf } from '../../../model/actions/containment-subjects.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { settingsOf } from '../../../model/actions.ts';
import { entityKey, isSameEntity } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import type { ReasonCode } from '../../../model/plans/reason-codes.ts';
import { addressBlockExemptionOf, privateNetworks } from '../../../model/security/address.ts';
import {
  blocksDestination,
  containmentKindAppliedBy,
  containmentKindLiftedBy,
  isEvidenceAction,
  subjectKindOf,
} from '../../../model/security/containment-kinds.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { ContainmentPolicy } from '../../policy/containment-schema.ts';
import { failedCheck } from '../check.ts';
import { hasEffect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import type { ClusterIpAddresses } from '../security-facts.ts';

/*
 * Builds the denial of an intrusion containment action, or nothing if `why` is null. No override or approval lifts such
 * a denial (docs/adr/0027).
 */

const deny = (name: string, code: ReasonCode, why: Statement | null): GuardCheck[] =>
  why === null ? [] : [failedCheck(`containment.${name}`, 'deny', code, why)];

export function checkContainment(context: GuardContext): GuardCheck[] {
  const { plan, facts, policy } = context;
  return context.actions.flatMap((action) => {
    const isAutomated = ['model-proposal', 'mcp'].includes(chooserOf(plan));
    if (containmentKindLiftedBy(action.name) !== undefined && isAutomated)
      return deny('proposal', 'GUARD_UNVOUCHED', templated(phrase('only an operator may propose {0}'), action.name));
    if (containmentKindAppliedBy(action.name) === undefined) return [];
    const members = facts.containment?.members ?? null;
    return [
      ...deny('evidence', 'GUARD_UNVOUCHED', whyEvidenceLacking(action, context)),
      ...deny(
        'protected',
        'GUARD_PROTECTED',
        whyContainmentForbidden(action, facts.inventory, members, policy.containment),
      ),
      ...deny('blocksMax', 'GUARD_BLOCKS_MAX', whyTooMany(action, facts.inventory, policy.containment)),
      ...askForDestination(action, policy.containment),
    ];
  });
}

function askForDestination({ name }: ActionSpec, { askForDestinations }: ContainmentPolicy): GuardCheck[] {
  if (!askForDestinations || !blocksDestination(name)) return [];
  const why = templated(phrase('the host may depend on this destination, and containment.askForDestinations is true'));
  return [failedCheck('containment.askForDestinations', 'ask', 'GUARD_RULE_ASK', why)];
}

const lastPart = (name = '') => name.split('/').at(-1);

function whyEvidenceLacking(action: ActionSpec, { plan, facts }: GuardContext): Statement | null {
  const { name, target } = action;
  if (plan.proposal !== undefined) return templated(phrase('{0} cannot be proposed; only a playbook plans it'), name);
  const vouched = (plan.trust === 'engine' ? (facts.containment?.subjects ?? []) : []).filter(
    (one) => one.vouched && one.kind === subjectKindOf(name) && isSameEntity(one.entity, target),
  );
  // Match the evidence by pod name, because a new pod may have replaced the suspect under the same instance id.
  const pod = indexInventory(facts.inventory).instances.get(target.id)?.name;
  const isAccused = (subject: string) =>
    vouched.some((one) => (one.kind === 'pod' ? lastPart(one.name) === lastPart(pod) : one.name === subject));
  const innocent = containmentSubjectsOf(action).find((subject) => !isAccused(subject));
  if (innocent !== undefined)
    return templated(
      phrase('the evidence against {0} does not come from a trusted source (the kernel or the API server)'),
      innocent,
    );
  const index = plan.steps.findIndex((step) => step.action === action);
  const isSaved = plan.steps
    .slice(0, Math.max(0, index))
    .some(({ action: one }) => isEvidenceAction(one.name) && isSameEntity(one.target, target));
  return isSaved ? null : templated(phrase('no step before {0} saves the evidence from {1}'), name, target.id);
}

/**
 * Why an address must not be blocked or an account locked, for example because it is or may be the agent's own. Null if
 * the action is safe.
 */
export function whyContainmentForbidden(
  action: ActionSpec,
  inventory: Inventory,
  members: ClusterIpAddresses | null,
  policy: ContainmentPolicy,
): Statement | null {
  const hosts = inventory.containmentHosts ?? [];
  const host = hosts.find(({ nodeId }) => nodeId === action.target.id);
  const { lockedAccount: account, block } = settingsOf(action);
  if (account !== undefined) {
    if (host?.agentAccount == null)
      return templated(phrase('the agent’s own account on {0} is unknown'), action.target.id);
    const isProtected = ['root', host.agentAccount, ...policy.neverLock].includes(account);
    return isProtected
      ? templated(phrase('{0} is root, the agent’s account or in containment.neverLock'), account)
      : null;
  }
  if (block === undefined) return null;
  if (host?.agentAddress == null)
    return templated(phrase('the agent’s address as {0} sees it is unknown; run homeostat doctor'), action.target.id);
  const [unknown] = members?.unknownNodeIds ?? [action.target.id];
  if (members === null || (unknown !== undefined && policy.clusterNetworks.length === 0))
    return templated(phrase('the address of node {0} is unknown; set containment.clusterNetworks'), unknown!);
  const lists = [
    [phrase('{0} is a loopback, link-local or multicast address'), []],
    [phrase('{0} is the agent’s own address'), hosts.flatMap(({ agentAddress }) => agentAddress ?? [])],
    [phrase('{0} belongs to a cluster member'), [...members.known, ...policy.clusterNetworks]],
    [phrase('{0} is a gateway or name server of the host'), host.infrastructure],
    [phrase('{0} is in containment.neverBlock'), policy.neverBlock],
    [
      phrase('{0} is in a private range, and may be a database or a backup server'),
      blocksDestination(action.name) ? privateNetworks : [],
    ],
  ] as const;
  for (const [why, networks] of lists) {
    const found = block.addresses.find((address) => addressBlockExemptionOf(address, networks) !== null);
    if (found !== undefined) return templated(why, found);
  }
  return null;
}

export function blockedAddressesOn(nodeId: string, { containments = [] }: Inventory): string[] {
  return containments.flatMap(({ kind, entity, name, isInForce }) =>
    kind === 'block' && isInForce && entity.id === nodeId ? name : [],
  );
}

function whyTooMany(action: ActionSpec, inventory: Inventory, policy: ContainmentPolicy): Statement | null {
  const [{ target }, { block }] = [action, settingsOf(action)];
  if (block === undefined) return null;
  if (block.forMs > policy.blockFor)
    return templated(
      phrase('the block would last {0} s; containment.blockFor is {1} s'),
      block.forMs / 1_000,
      policy.blockFor / 1_000,
    );
  const count = new Set([...blockedAddressesOn(target.id, inventory), ...block.addresses]).size;
  if (count <= policy.blocksMax) return null;
  const why = phrase('{0} addresses would be blocked on {1}; containment.blocksMax is {2}');
  return templated(why, count, target.id, policy.blocksMax);
}

/**
 * Requires approval to restart or stop anything suspected of an intrusion, because its processes and connections are
 * evidence. Stopped instances are exempt.
 */
export function checkEvidencePreserved({
  effects,
  facts: { inventory, underInvestigation },
}: GuardContext): GuardCheck[] {
  if (!underInvestigation?.size) return [];
  const { instances } = indexInventory(inventory);
  const destroyed = effects
    .filter((effect) => hasEffect(effect, 'destroys-evidence'))
    .filter(({ entity }) => entity.kind !== 'instance' || instances.get(entity.id)?.state !== 'stopped')
    .map(({ entity }) => entityKey(entity))
    .find((key) => underInvestigation.has(key));
  if (destroyed === undefined) return [];
  const why = templated(phrase('{0} is suspected of an intrusion, and this would destroy the evidence'), destroyed);
  return [failedCheck('containment.keepEvidence', 'ask', 'GUARD_DESTROYS_EVIDENCE', why)];
}
