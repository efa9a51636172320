import { t } from '../../model/messages/language.ts';
import { formatAmountOfTimeUnit } from '../../model/text.ts';
import { dayMs, hourMs, minuteMs } from '../../model/time.ts';
import { compactMetricValueText } from '../format-amounts.ts';
import type { EntityListKind, EntityRow, EntitySortKey } from './types.ts';

export interface EntityColumn {
  readonly key: EntitySortKey;
  readonly label: string;
  readonly isNumeric: boolean;
  /** `-` if the value is unknown. */
  text(row: EntityRow): string;
}

const keysOfList: Record<EntityListKind, readonly EntitySortKey[]> = {
  workloads: ['name', 'health', 'ready', 'cpu', 'memory', 'restarts', 'age', 'version'],
  instances: ['name', 'health', 'cpu', 'memory', 'restarts', 'age', 'version', 'node'],
  nodes: ['name', 'health', 'ready', 'cpu', 'memory', 'age'],
  queues: ['name', 'health', 'depth', 'oldest'],
  jobs: ['name', 'health', 'restarts'],
  namespaces: ['name', 'health', 'ready', 'cpu', 'memory', 'restarts'],
};

export const entityListTitle = (kind: EntityListKind): string =>
  ({
    workloads: t`Workloads`,
    instances: t`Instances`,
    nodes: t`Nodes`,
    queues: t`Queues`,
    jobs: t`Jobs`,
    namespaces: t`Namespaces`,
  })[kind];

const amount = (value: number | null, unit: string) => (value === null ? null : compactMetricValueText(value, unit));

function ageText(ms: number | null): string | null {
  if (ms === null) return null;
  const units = [
    ['d', dayMs],
    ['h', hourMs],
    ['min', minuteMs],
  ] as const;
  const [unit, unitMs] = units.find(([, size]) => ms >= 2 * size) ?? (['s', 1_000] as const);
  return formatAmountOfTimeUnit(Math.floor(ms / unitMs), unit);
}

function memoryText({ memoryBytes, memoryRatio }: EntityRow): string | null {
  return memoryRatio === null ? amount(memoryBytes, 'By') : `${amount(memoryBytes, 'By')} ${amount(memoryRatio, '1')}`;
}

const heldStateText = ({ isHeld, stateText }: EntityRow): string => (isHeld ? t`${stateText}, held` : stateText);

/** Such as `healthy; 47 of 47 requests good`, or `running; its work is not measured`. */
export const stateAndWorkText = (row: EntityRow): string =>
  row.work ? `${heldStateText(row)}; ${row.work.text}` : heldStateText(row);

/** The columns of one list, or else all columns. */
export function entityColumns(kind?: EntityListKind): EntityColumn[] {
  const all: Record<EntitySortKey, readonly [label: string, text: (row: EntityRow) => string | null]> = {
    name: [t`Name`, (row) => row.name],
    health: [t`State`, heldStateText],
    ready: [t`Ready`, ({ ready }) => ready && `${ready.count}/${ready.of}`],
    cpu: ['CPU', (row) => amount(row.cpuRatio, '1')],
    memory: [t`Memory`, memoryText],
    restarts: [t`Restarts`, (row) => amount(row.restarts, '')],
    age: [t`Age`, (row) => ageText(row.ageMs)],
    version: [t`Version`, (row) => row.version?.replace(/([0-9a-f]{12})[0-9a-f]{20,}/g, '$1') ?? null],
    node: [t`Node`, (row) => row.nodeId],
    depth: [t`Backlog`, (row) => amount(row.depth, '')],
    oldest: [
      t`Oldest message`,
      (row) => (row.isOldestEstimated && row.oldestMs ? `~${ageText(row.oldestMs)}` : ageText(row.oldestMs)),
    ],
  };
  return (kind ? keysOfList[kind] : (Object.keys(all) as EntitySortKey[])).map((key) => ({
    key,
    label: all[key][0],
    isNumeric: !['name', 'health', 'version', 'node'].includes(key),
    text: (row) => all[key][1](row) ?? '-',
  }));
}
