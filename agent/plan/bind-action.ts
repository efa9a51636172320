import type { ActionName, ActionSpec } from '../../model/actions.ts';
import { actionCatalogue } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import { type Statement, stated } from '../../model/statement.ts';
import type { Topology } from '../monitor/topology.ts';

/** One action bound to a target, or null where the cluster does not tell what it needs. The guard checks its parameters. */
export function bindAction(
  name: ActionName,
  target: EntityRef,
  params: Readonly<Record<string, unknown>>,
  topology: Topology,
): ActionSpec | null {
  const { fromCluster } = actionCatalogue[name];
  const facts = fromCluster === undefined ? {} : fromCluster(target.id, topology);
  return facts === null ? null : ({ name, target, params: { ...facts, ...params } } as ActionSpec);
}

/** The action that takes one back to how the cluster is now, or the reason why there is none. */
export function inverseOf(spec: ActionSpec, topology: Topology): { undo: ActionSpec | null; reason: Statement | null } {
  const kind = actionCatalogue[spec.name];
  if (kind.inverse === null) return { undo: null, reason: stated('no-inverse', { action: spec.name }) };
  const params = kind.inverseParams === undefined ? {} : kind.inverseParams(spec.target.id, topology, spec.params);
  if (params === null) return { undo: null, reason: stated('unknown-before', { target: spec.target.id }) };
  return { undo: { name: kind.inverse, target: spec.target, params } as ActionSpec, reason: null };
}
