import { containmentSubjectParams, containmentSubjectsOf } from '../../../model/actions/containment-subjects.ts';
import type { ActionName, ActionSpec } from '../../../model/actions.ts';
import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import type { RankedCause } from '../../../model/incident.ts';
import { addressBlockExemptionOf, privateNetworks } from '../../../model/security/address.ts';
import type { SecuritySubject } from '../../../model/security/causes.ts';
import {
  addressesPerActionMax,
  type ContainmentKind,
  containmentKindAppliedBy,
  containmentKindLiftedBy,
  subjectKindOf,
} from '../../../model/security/containment-kinds.ts';
import { blockedAddressesOn, whyContainmentForbidden } from '../../guard/limits/containment.ts';
import { clusterIpAddresses, confirmedIntrusionSuspects } from '../../guard/security-facts.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { containmentSchema } from '../../policy/containment-schema.ts';
import type { Policy } from '../../policy/policy.ts';
import {
  ConditionEntity,
  type ConditionFunction,
  type PlaybookConditionFacts,
  requireTopology,
} from '../conditions/condition-facts.ts';

/**
 * The policy and past decisions needed to plan the containment of an intrusion. Playbook tests omit them and get the
 * defaults.
 */
export interface ContainmentScope {
  readonly policy: Pick<Policy, 'containment'>;
  readonly knowledge: Pick<Knowledge, 'decisions'>;
}

/** The target and parameters of a playbook's containment step. */
export interface ContainmentTarget {
  readonly action: ActionName;
  readonly target: EntityRef;
  readonly params: Readonly<Record<string, unknown>>;
}

/**
 * Picks the next host or pod on which to contain an intrusion, with the suspect addresses, accounts or processes still
 * to be dealt with. Null if there are none.
 */
export function containmentTargetOf(
  { steps }: { readonly steps: readonly { readonly action: ActionName }[] },
  cause: RankedCause,
  facts: PlaybookConditionFacts,
  scope: ContainmentScope | undefined,
): ContainmentTarget | null {
  const action = steps.find((one) => containmentKindAppliedBy(one.action) !== undefined)?.action;
  if (action === undefined) return null;
  const kind = containmentKindAppliedBy(action)!;
  const policy = scope?.policy.containment ?? containmentSchema.parse({});
  const { inventory } = requireTopology(facts);
  // Read the suspects from the current signals, because the diagnosis has only those known when the cause was found.
  const open = facts.signals
    .filter(({ condition }) => condition?.type === cause.kind && condition.key === cause.condition?.key)
    .flatMap((signal) => confirmedIntrusionSuspects(signal, inventory))
    .filter(
      (one) =>
        one.kind === subjectKindOf(action) && !isPrivateDestination(one) && needsContainment(kind, one, facts, scope),
    );
  if (open.length === 0) return null;
  const members = clusterIpAddresses(facts.monitor);
  const mayBeHit = ({ entity: target, name }: SecuritySubject) => {
    const alone = { name: action, target, params: containmentSubjectParams(action, [name]) } as ActionSpec;
    return whyContainmentForbidden(alone, inventory, members, policy) === null;
  };
  const blocksLeft = ({ id }: EntityRef) => policy.blocksMax - blockedAddressesOn(id, inventory).length;
  const allowed = open.filter((one) => mayBeHit(one) && (kind !== 'block' || blocksLeft(one.entity) > 0));
  // Skip suspects that must never be blocked or locked. If that leaves none, plan for the first anyway, so that the
  // guard's denial explains why nothing is done.
  const chosen = allowed.length > 0 ? allowed : open.slice(0, 1);
  const target = chosen[0]!.entity;
  const names = [...new Set(chosen.filter(({ entity }) => isSameEntity(entity, target)).map(({ name }) => name))];
  const params = containmentSubjectParams(
    action,
    names.slice(0, Math.max(1, Math.min(blocksLeft(target), addressesPerActionMax))),
  );
  return { action, target, params: { ...params, ...(kind === 'block' && { forMs: policy.blockFor }) } };
}

/** No rule can allow its block, so the incident only pages. */
const isPrivateDestination = ({ kind, name }: SecuritySubject) =>
  kind === 'destination' && addressBlockExemptionOf(name, privateNetworks) === 'listed';

function needsContainment(
  kind: ContainmentKind,
  subject: SecuritySubject,
  facts: PlaybookConditionFacts,
  scope?: ContainmentScope,
) {
  const { containments = [], containmentHosts = [] } = requireTopology(facts).inventory;
  const { entity, name } = subject;
  const { node } = new ConditionEntity(entity, facts.topology);
  const isEnabled =
    kind === 'isolation'
      ? entity.kind === 'instance'
      : containmentHosts.some(({ nodeId, enabled }) => nodeId === node && enabled.includes(kind));
  const known = containments.find((one) => one.kind === kind && one.name === name && isSameEntity(one.entity, entity));
  if (!isEnabled || known?.isInForce) return false;
  return known !== undefined || !wasContained(kind, subject, scope);
}

/**
 * Whether a suspect address, account or process was already contained or released since its last suspicious activity.
 */
function wasContained(kind: ContainmentKind, subject: SecuritySubject, scope?: ContainmentScope): boolean {
  const { entity, name, lastAtMs = 0 } = subject;
  for (const { actions, outcome } of scope?.knowledge.decisions.values() ?? []) {
    if (outcome?.result !== 'succeeded') continue;
    for (const { spec, atMs } of actions.values()) {
      const isAbout =
        (containmentKindAppliedBy(spec.name) ?? containmentKindLiftedBy(spec.name)) === kind &&
        isSameEntity(spec.target, entity);
      if (isAbout && atMs >= lastAtMs && (kind === 'isolation' || containmentSubjectsOf(spec).includes(name)))
        return true;
    }
  }
  return false;
}

export const containmentConditionFunctions: ConditionFunction[] = [
  {
    signature: 'containment.inForce(Entity, string): bool',
    means:
      'the kernel or the API server confirms that the latest `block`, `throttle`, `isolation` or `lock` of the entity is in force',
    call: (facts, target, kind) =>
      requireTopology(facts).inventory.containments?.find(
        (one) => one.kind === kind && isSameEntity(one.entity, target),
      )?.isInForce ?? false,
  },
  {
    signature: 'containment.blocks(Entity, string): bool',
    means: 'the host drops the traffic of this address',
    call: (facts, target, address) =>
      blockedAddressesOn(target.id, requireTopology(facts).inventory).some((one) => one === address),
  },
];
