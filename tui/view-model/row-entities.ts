import { type DecisionId, entityKey, type IncidentId } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { findEntities } from '../../views/impact.ts';
import type { RowLabelLookup } from './row-filter.ts';
import type { PanelRow } from './table.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { UiRoute } from './ui-state.ts';

/** Resolves a name to the key of an entity in the inventory; null if none matches. */
export function resolveEntityKey({ inventory }: UiSnapshot, name: string): string | null {
  const [found] = inventory === null ? [] : findEntities(inventory, name);
  return found === undefined ? null : escapeForDisplay(entityKey(found));
}

export function incidentOfRoute({ screen, id }: UiRoute, { knowledge }: UiSnapshot): IncidentId | undefined {
  if (screen === 'plan') return knowledge.decisions.get(id as DecisionId)?.plan.incidentId;
  return screen === 'incident' || screen === 'moves' || screen === 'brief' ? (id as IncidentId) : undefined;
}

/** The entity that a row is about: its own, or that of the incident which it opens. */
export function rowEntityOf(
  { about, opens }: Pick<PanelRow, 'about'> & { readonly opens: UiRoute | null },
  snapshot: UiSnapshot,
): string | null {
  const { knowledge } = snapshot;
  const plan = opens?.screen === 'plan' ? knowledge.decisions.get(opens.id as DecisionId)?.plan : undefined;
  if (plan) return entityKey(plan.cause.entity);
  const incident = opens ? knowledge.incidents.get(incidentOfRoute(opens, snapshot)!) : undefined;
  if (about || incident === undefined) return about ?? null;
  return entityKey((knowledge.diagnoses.get(incident.id)?.causes[0] ?? incident).entity);
}

/** Looks up the labels of a row's entity. The index is built only when a filter needs it. */
export function rowLabelLookup(snapshot: UiSnapshot): RowLabelLookup {
  let all: ReturnType<typeof labelsByKey> | undefined;
  return (row) => {
    if (snapshot.inventory === null) return new Map();
    all ??= labelsByKey(snapshot.inventory);
    const name = rowEntityOf(row, snapshot) ?? '';
    return new Map(Object.entries(all.get(name) ?? all.get(`instance/${name}`) ?? all.get(`node/${name}`) ?? {}));
  };
}

/**
 * An instance inherits the labels of its node and workload. Node, zone, workload and role are added as
 * engine-independent labels.
 */
function labelsByKey({ nodes, workloads, instances }: Inventory): Map<string, Readonly<Record<string, string>>> {
  const all = new Map<string, Readonly<Record<string, string>>>();
  for (const { id, zoneId, labels } of nodes) all.set(`node/${id}`, { node: id, zone: zoneId, ...labels });
  for (const { id, role, labels } of workloads) all.set(`workload/${id}`, { workload: id, role, ...labels });
  for (const { id, nodeId, workloadId, labels } of instances)
    all.set(`instance/${id}`, { ...all.get(`node/${nodeId}`), ...all.get(`workload/${workloadId}`), ...labels });
  return all;
}
