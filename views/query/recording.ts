import { entityAndAncestors } from '../../agent/analyze/external/proximity.ts';
import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import { parseKnowledge, serializeKnowledge } from '../../agent/knowledge/snapshot.ts';
import { allEntities } from '../../agent/monitor/find-entities.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../model/entity.ts';
import type { EngineQueryResult } from '../agent-api.ts';
import type { ChartPoint } from '../html/line-chart.ts';
import type { MetricSeries, QueryContext } from './query-context.ts';

interface RecordedEntity {
  readonly series: readonly MetricSeries[];
  readonly lines: readonly string[];
  readonly answers: readonly EngineQueryResult[];
}

/** A serializable snapshot of all the data that an investigation can query, with secrets redacted. */
export interface RecordedQueryContext extends Pick<QueryContext, 'nowMs' | 'inventory' | 'events' | 'playbooks'> {
  readonly knowledge: string;
  readonly entities: Readonly<Partial<Record<EntityKey, RecordedEntity>>>;
}

const entitiesMax = 60;
const pointsMax = 24;

/**
 * The entities whose metrics and logs are recorded. The number is limited, so those with an open incident come first.
 */
export function entitiesToRecord({ inventory, knowledge }: QueryContext): EntityRef[] {
  if (inventory === null) return [];
  const affected = new Set(openIncidents(knowledge).map(({ entity }) => entityKey(entity)));
  const rank = (entity: EntityRef) =>
    entityAndAncestors(entity, topologyOf(inventory)).some((key) => affected.has(key)) ? 0 : 1;
  return allEntities(inventory)
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, entitiesMax);
}

/**
 * Takes a serializable snapshot of the data that an investigation can query.
 * @param engineResults each entity with the results of its engine queries
 */
export function recordQueryContext(
  context: QueryContext,
  engineResults: readonly (readonly [EntityRef, readonly EngineQueryResult[]])[],
): RecordedQueryContext {
  const { nowMs, inventory, events, playbooks, knowledge } = context;
  const entities = engineResults.map(([entity, answers]) => {
    const series = context.series(entity).map((one) => ({ ...one, points: downsample(one.points, pointsMax) }));
    const lines = redactText(context.lines(entity).join('\n')).split('\n').filter(Boolean);
    return [entityKey(entity), { series, lines, answers }];
  });
  const text = serializeKnowledge({ ...knowledge, models: new Map(), modelChanges: [] });
  return {
    nowMs,
    playbooks,
    ...withoutSecrets({ inventory, events }),
    knowledge: text,
    entities: Object.fromEntries(entities),
  };
}

/** Keeps at most `countMax` evenly spaced points, including the newest, rounded to four significant digits. */
function downsample(points: readonly ChartPoint[], countMax: number): ChartPoint[] {
  const every = Math.ceil(points.length / countMax);
  return points
    .filter((_, index) => (points.length - 1 - index) % every === 0)
    .map(([atMs, value]) => [atMs, Number(value.toPrecision(4))]);
}

/**
 * Redacts all strings except ids and names, which link the records. Labels are dropped: they may hold anything, and no
 * tool reads them.
 */
function withoutSecrets<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value), (key, inner) => {
    if (key === 'labels') return {};
    return typeof inner === 'string' && !/^(id|name)$|Id$/.test(key) ? redactText(inner) : inner;
  });
}

export function restoreQueryContext({ knowledge, entities, ...rest }: RecordedQueryContext): QueryContext {
  return {
    ...rest,
    knowledge: parseKnowledge(knowledge),
    series: (entity) => entities[entityKey(entity)]?.series ?? [],
    lines: (entity) => entities[entityKey(entity)]?.lines ?? [],
  };
}
