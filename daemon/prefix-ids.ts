import type { EngineQuerySubject } from '../agent/integration.ts';
import {
  type EntityIdMapper,
  mapActionCallIds,
  mapEntityRefId,
  mapInventoryPartIds,
  mapObservationIds,
  mapPatchPreviewIds,
  mapWrittenActionIds,
} from '../agent/monitor/rename.ts';
import type { ActionCall, FreshFactsRequest } from '../agent/ports.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import type { EntityKind, EntityRef } from '../model/entity.ts';
import type { InventoryPart } from '../model/inventory.ts';
import type { Observation } from '../model/observation.ts';
import type { PatchPreview } from '../model/patches/resource-patch.ts';
import type { WrittenStepPreview, WrittenStepRequest } from '../model/plans/written-repair.ts';
import type { Slo } from '../model/telemetry/slo.ts';

/**
 * Keeps entity ids unique across integrations: `worker-1` of the integration named `east` becomes `east/worker-1`. The
 * prefix is added to the integration's output and removed from its input. It applies only to the kinds of entity that
 * the integration lists in its inventory.
 */
export interface IntegrationIdPrefixer {
  observed(observation: Observation): Observation;
  promised(slo: Slo): Slo;
  /** Removes the prefix from the ids in a request, and drops entities that belong to other integrations. */
  asked(request: FreshFactsRequest): FreshFactsRequest;
  called(call: ActionCall): ActionCall;
  previewed(preview: PatchPreview): PatchPreview;
  requested(request: WrittenStepRequest): WrittenStepRequest;
  prepared(preview: WrittenStepPreview): WrittenStepPreview;
  questioned(subject: EngineQuerySubject): EngineQuerySubject;
}

export function createIntegrationIdPrefixer(name: string, owns: readonly EntityKind[]): IntegrationIdPrefixer {
  // Always prefix the ids of `resource` entities, because they are never shared between integrations.
  const owned = new Set<EntityKind>([...owns, 'resource']);
  const prefix = `${name}/`;
  const outer: EntityIdMapper = (kind, id) => (owned.has(kind) ? prefix + id : id);
  const inner: EntityIdMapper = (kind, id) => (owned.has(kind) && id.startsWith(prefix) ? id.slice(prefix.length) : id);
  const isOthers = ({ kind, id }: EntityRef): boolean => owned.has(kind) && !id.startsWith(prefix);
  const prefixed = memoizeWeak((part: InventoryPart) => mapInventoryPartIds(part, outer));

  return {
    observed: (observation) =>
      observation.kind === 'inventory'
        ? { ...observation, part: prefixed(observation.part) }
        : mapObservationIds(observation, outer),
    promised: (slo) => ({ ...slo, id: prefix + slo.id, entity: mapEntityRefId(slo.entity, outer) }),
    asked: ({ entities, ...rest }) => ({
      ...rest,
      entities: entities.filter((entity) => !isOthers(entity)).map((entity) => mapEntityRefId(entity, inner)),
    }),
    questioned: ({ kind, id, name: filler }) => ({ kind, id: inner(kind, id), name: inner(kind, filler) }),
    previewed: (preview) => mapPatchPreviewIds(preview, outer),
    requested: (request) => ({ ...request, target: mapEntityRefId(request.target, inner) }),
    prepared: (preview) => (preview.ok ? { ok: true, action: mapWrittenActionIds(preview.action, outer) } : preview),
    called: (call) => mapActionCallIds(call, inner),
  };
}
