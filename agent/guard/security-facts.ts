import { type EntityKey, entityKey, type IncidentId } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { canonicalAddress } from '../../model/security/address.ts';
import type { SecuritySubject } from '../../model/security/causes.ts';
import type { Signal } from '../../model/signal.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import type { Monitor } from '../monitor/monitor.ts';

export interface MemberAddresses {
  readonly known: readonly string[];
  /** Nodes of which no source reports an address. */
  readonly unknownNodeIds: readonly string[];
}

/** What the limits on containment go by. */
export interface ContainmentFacts {
  /** Those of the incident's raised security causes that the kernel or the API server vouches for. */
  readonly subjects: readonly SecuritySubject[];
  readonly members: MemberAddresses;
}

export function vouchedSubjects({ condition }: Pick<Signal, 'condition'>): readonly SecuritySubject[] {
  if (condition?.security === undefined || condition.suspected) return [];
  return condition.security.subjects.filter(({ vouched }) => vouched);
}

export function containmentFacts(
  { monitor, knowledge }: { readonly monitor: Monitor; readonly knowledge: Knowledge },
  raised: readonly Signal[],
  incidentId: IncidentId,
): ContainmentFacts {
  const own = knowledge.incidents.get(incidentId)?.signalIds ?? [];
  const subjects = raised.filter(({ id }) => own.includes(id)).flatMap(vouchedSubjects);
  return { subjects, members: memberAddresses(monitor) };
}

/** Every address that any integration reports for a node, an instance or a member of an engine. */
export function memberAddresses({ parts, inventory }: Pick<Monitor, 'parts' | 'inventory'>): MemberAddresses {
  const identities = [...parts.values()].flatMap(({ part }) => part.identities ?? []);
  const reported = [
    ...identities.map(({ entity, attributes, profile, endpoint }) => ({
      key: entityKey(entity),
      addresses: [
        attributes['server.address'] ?? '',
        ...(profile?.addresses ?? []),
        ...(profile?.machine ?? []),
        ...(endpoint?.addresses ?? []),
      ].flatMap((one) => canonicalAddress(one) ?? []),
    })),
    ...(inventory?.containmentHosts ?? []).map(({ nodeId, addresses }) => ({ key: `node/${nodeId}`, addresses })),
  ].filter(({ addresses }) => addresses.length > 0);
  const keys = new Set(reported.map(({ key }) => key));
  return {
    known: [...new Set(reported.flatMap(({ addresses }) => addresses))],
    unknownNodeIds: (inventory?.nodes ?? []).map(({ id }) => id).filter((id) => !keys.has(`node/${id}`)),
  };
}

/**
 * Instances and nodes whose processes are evidence. Failed logins make nothing evidence: anybody can cause them, and could
 * otherwise hold back restarts.
 */
export function underInvestigation(raised: readonly Signal[], { containments = [] }: Inventory): Set<EntityKey> {
  const suspected = raised.filter(({ condition }) => condition?.type !== 'password-guessing').flatMap(vouchedSubjects);
  const contained = containments.filter(({ kind }) => kind === 'throttle' || kind === 'isolation');
  return new Set([...suspected, ...contained].map(({ entity }) => entityKey(entity)));
}

/** They look healthy to their engine, and serve nobody. */
export function containedInstances({ containments = [] }: Inventory): string[] {
  return containments.flatMap(({ entity, isInForce }) => (isInForce && entity.kind === 'instance' ? entity.id : []));
}
