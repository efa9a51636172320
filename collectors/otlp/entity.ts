import type { EntityRef } from '../../model/entity.ts';
import type { IdentifyingAttribute, Identity } from '../../model/inventory.ts';
import { type Attributes, attributeOf } from './attributes.ts';

/** What is known in the cluster by attributes that name one thing, with the workload that it belongs to. */
export type Identify = (attributes: Identity['attributes']) => Identified | null;

export interface Identified {
  readonly entity: EntityRef;
  /** Null for what belongs to none, as a node. */
  readonly workloadId: string | null;
}

/** Who tells: the thing that telemetry is about, and its service as the map of calls knows it. */
export interface Teller {
  readonly entity: EntityRef;
  readonly service: string | null;
}

const identifying: readonly IdentifyingAttribute[] = [
  'container.id',
  'k8s.pod.uid',
  'service.instance.id',
  'host.name',
];

/**
 * Which attribute names which kind of entity where no engine knows it, the narrowest first:
 * https://opentelemetry.io/docs/specs/semconv/resource/
 */
const names: readonly (readonly [attribute: string, kind: EntityRef['kind']])[] = [
  ['messaging.destination.name', 'queue'],
  ['service.instance.id', 'instance'],
  ['k8s.pod.name', 'instance'],
  ['container.name', 'instance'],
  ['service.name', 'workload'],
  ['host.name', 'node'],
  ['k8s.node.name', 'node'],
];

/** Names of hosts, containers and pods have at most 253 characters. */
export const idLengthMax = 255;

/** Whom a resource is; null where its name is too long for one. */
export function tellerOf(resource: Attributes, clusterId: string, identify: Identify): Teller | null {
  const service = attributeOf(resource, 'service.name') ?? null;
  const attributes = Object.fromEntries(
    identifying.flatMap((name) => {
      const value = attributeOf(resource, name);
      return value ? [[name, value]] : [];
    }),
  );
  const known = identify(attributes);
  // A service that says on which host it runs does not speak for the host.
  if (known !== null && (service === null || known.entity.kind !== 'node')) {
    return { entity: known.entity, service: known.workloadId ?? service };
  }
  const entity = namedIn(resource) ?? { kind: 'cluster', id: clusterId };
  return entity.id.length > idLengthMax || (service?.length ?? 0) > idLengthMax ? null : { entity, service };
}

/** Whom attributes name, as those of a point may name a queue. */
export function namedIn(attributes: Attributes): EntityRef | null {
  if (attributes.length === 0) return null;
  for (const [attribute, kind] of names) {
    const id = attributeOf(attributes, attribute);
    if (!id) continue;
    // A pod's name is unique only in its namespace.
    const namespace = attribute === 'k8s.pod.name' ? attributeOf(attributes, 'k8s.namespace.name') : undefined;
    return { kind, id: namespace ? `${namespace}/${id}` : id };
  }
  return null;
}
