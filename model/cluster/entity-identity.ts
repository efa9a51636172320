import type { EntityRef } from '../entity.ts';
import type { InstanceProfile, MemberEndpoint } from './membership.ts';

/** Attributes that identify an entity across sources, following the OpenTelemetry resource conventions. */
export type IdentifyingAttribute =
  'container.id' | 'k8s.pod.uid' | 'host.name' | 'service.instance.id' | 'server.address';

/** The identifiers by which other sources may know an entity. */
export interface EntityIdentity {
  readonly entity: EntityRef;
  readonly attributes: Readonly<Partial<Record<IdentifyingAttribute, string>>>;
  /**
   * The network address of a data engine's member, such as a Kafka broker. It is compared with each container's or
   * service's `profile` to find the one that runs the member.
   */
  readonly endpoint?: MemberEndpoint;
  readonly profile?: InstanceProfile;
}
