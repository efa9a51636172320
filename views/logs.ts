import { redactText } from '../agent/knowledge/redact.ts';
import { findEntities } from '../agent/monitor/find-entities.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import { type Instance, type Inventory, isInstanceReady } from '../model/inventory.ts';
import { entityDisplayName, escapeForDisplay } from '../model/text.ts';
import type { QueryContext } from './query/query-context.ts';
import type { PrefetchedText } from './query/tool-scope.ts';

export interface LogsView {
  /** The last log lines of each source, oldest first. */
  readonly tails: readonly { readonly of: string; readonly lines: readonly string[] }[];
  /** Number of instances that were not queried. */
  readonly leftOut: number;
  readonly problem: string | null;
}

/** The named entity and its instances, unhealthy ones first; empty if the entity is not in the inventory. */
export function logSourcesOf({ inventory }: QueryContext, name: string): EntityRef[] {
  const [entity] = inventory === null ? [] : findEntities(inventory, name);
  if (inventory === null || entity === undefined) return [];
  const instances = instancesOf(entity, inventory).toSorted(
    (a, b) => Number(isInstanceReady(a)) - Number(isInstanceReady(b)),
  );
  return [entity, ...instances.map(({ id }): EntityRef => ({ kind: 'instance', id }))];
}

/** The most recent log lines of each entity, redacted and escaped. */
export function logsView(
  context: QueryContext,
  engineResults: PrefetchedText['engineResults'],
  leftOut: number,
): LogsView {
  const asked = engineResults.map(({ entity, answers }) => ({
    entity,
    logs: answers.filter(({ question }) => question === 'logs'),
  }));
  const tails = asked.map(({ entity, logs }) => {
    // Prefer logs fetched from the engine, which keeps more lines than the agent does.
    const engineLines = logs.flatMap(({ lines }) => lines);
    // Redact the lines as one text, since a private key spans several lines.
    const text = redactText((engineLines.length > 0 ? engineLines : context.lines(entity)).join('\n')).replaceAll(
      '\t',
      '  ',
    );
    return {
      of: entityDisplayName(entity),
      lines: (text.match(/[^\r\n]+/g) ?? []).map((line) => escapeForDisplay(line)),
    };
  });
  const [problem] = asked.flatMap(({ logs }) => logs.flatMap((answer) => answer.problem ?? []));
  return { tails, leftOut, problem: problem ? escapeForDisplay(problem) : null };
}

function instancesOf(entity: EntityRef, { instances, edges, replicaGroups }: Inventory): Instance[] {
  const group = replicaGroups.find(({ id }) => entity.kind === 'replica-group' && id === entity.id);
  const key = entityKey(entity);
  // A queue has no logs, so use those of its consumers.
  const owners = [
    key,
    ...edges
      .filter(({ kind, to }) => kind === 'consumes-from' && entityKey(to) === key)
      .map(({ from }) => entityKey(from)),
  ];
  return instances.filter(
    ({ id, workloadId, nodeId }) =>
      owners.includes(`workload/${workloadId}`) ||
      key === `node/${nodeId}` ||
      group?.members.some(({ instanceId }) => instanceId === id),
  );
}
