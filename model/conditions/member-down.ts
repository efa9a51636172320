import type { MemberEndpoint } from '../cluster/membership.ts';
import type { EntityRef } from '../entity.ts';
import { phrase } from '../messages/language.ts';
import { templated } from '../statement.ts';
import type { Condition, ConditionType } from './condition.ts';

/**
 * The condition type for a data engine's server, such as a broker, that is down. The agent's monitor reports it for all
 * engines, so integrations need not (docs/adr/0047).
 */
export const memberDownType: ConditionType = {
  id: 'member-down',
  title: phrase('* is down'),
  layer: 'instance',
  severity: 3,
  holdDownMs: 30_000,
  runbook: phrase('Check the host of the member, and the service and logs of its process.'),
};

interface DownMember {
  /** The engine's id for the member. */
  readonly id: string;
  readonly entity: EntityRef;
  readonly endpoint: MemberEndpoint;
}

export function memberDownCondition(
  engine: string,
  { id, entity, endpoint: { kind = 'member', host, port } }: DownMember,
  peers: { readonly down: number; readonly all: number },
  explains: readonly EntityRef[],
): Condition {
  const address = port === null ? host : `${host}:${port}`;
  const name = id.includes(host) ? id : `${id} (${address})`;
  return {
    type: memberDownType.id,
    key: `${memberDownType.id}/${id}`,
    entity,
    explains,
    object: { kind, namespace: null, name: id },
    reason: null,
    summary: templated(phrase('{0} {1} of {2} is down, and no configured runtime can restart it'), kind, name, engine),
    evidence: [templated(phrase('{0} of {1} members of its kind are down'), peers.down, peers.all)],
    fix: { text: templated(phrase('Start its process. If it was removed for good, accept this incident.')) },
    confidence: 0.95,
  };
}
