import type { Condition, ConditionType } from '../conditions/condition.ts';
import type { EntityRef } from '../entity.ts';
import { phrase } from '../messages/language.ts';
import { templated } from '../statement.ts';
import { type ContainmentKind, containmentKinds } from './containment-kinds.ts';

/** One containment that was applied and has neither expired nor been lifted. Listed newest first. */
export interface Containment {
  readonly kind: ContainmentKind;
  /** The entity that the containment action targeted. */
  readonly entity: EntityRef;
  /** The address, unit, pod or account. */
  readonly name: string;
  /**
   * False if the containment has disappeared from the kernel or the API server, for example after `nft flush ruleset`.
   */
  readonly isInForce: boolean;
}

/** The facts about a host that the guard needs before it allows a containment action. */
export interface ContainmentHost {
  readonly nodeId: string;
  /** The containment kinds that the host's configuration allows; none while its state is unknown. */
  readonly enabled: readonly ContainmentKind[];
  /** The host's own addresses; empty while they are unknown. */
  readonly addresses: readonly string[];
  /** The addresses of the host's gateways and name servers. */
  readonly infrastructure: readonly string[];
  /** Where the agent connects from, as this host sees it. */
  readonly agentAddress: string | null;
  readonly agentAccount: string | null;
}

const active: ConditionType = {
  id: 'containment-active',
  title: phrase('* is in force until an operator lifts it'),
  layer: 'configuration',
  severity: 3,
  holdDownMs: 0,
};

const lost: ConditionType = {
  id: 'containment-lost',
  title: phrase('* is no longer in force'),
  layer: 'configuration',
  severity: 3,
  holdDownMs: 10_000,
};

export const containmentConditionTypes = [active, lost];

/**
 * Reports a condition for each containment that never expires or that was removed externally. The resulting incident
 * reminds operators to lift it. The condition has its own entity, so that the intrusion's incident can close
 * separately.
 */
export function containmentConditions(all: readonly Containment[]): Condition[] {
  const shown = all.filter(({ kind, isInForce }) => kind !== 'block' || !isInForce);
  // Group a host's address blocks into one condition, because a firewall flush removes them all at once.
  const byId = Map.groupBy(shown, ({ kind, entity, name }) =>
    [kind, entity.id, ...(kind === 'block' || entity.kind === 'instance' ? [] : [name])].join('/'),
  );
  return [...byId].map(([id, same]) => conditionOf(id, same[0]!, same.length));
}

function conditionOf(id: string, { kind, entity, name, isInForce }: Containment, count: number): Condition {
  const { apply, lift } = containmentKinds[kind];
  const step = [lift, entity.id, ...(kind === 'block' || kind === 'isolation' ? [] : [name])].join(':');
  const what = kind === 'block' ? templated(phrase('{0} address(es)'), count) : name;
  return {
    type: isInForce ? active.id : lost.id,
    key: id,
    entity: { kind: 'resource', id },
    explains: [],
    object: { kind, namespace: null, name: entity.id },
    reason: null,
    summary: isInForce
      ? templated(phrase('{0} applies to {1} on {2}, and does not expire'), apply, what, entity.id)
      : templated(phrase('{0} of {1} on {2} was removed or overridden outside the agent'), apply, what, entity.id),
    evidence: [],
    fix: { text: templated(phrase('Investigate, then propose the step {0} for this incident to lift it'), step) },
    confidence: 1,
    // Do not page for an active account lock, because an approver has already seen it.
    ...(isInForce && kind === 'lock' && { advisory: true, severity: 4 }),
  };
}
