import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import type { ResourceReading } from '../../../model/observation.ts';
import { isSameServiceName } from '../queues/declared-queue.ts';
import type { UsageRow } from './usage-rows.ts';

/** The time of each of a row's values. */
export interface StepTimes {
  readonly fromMs: number;
  readonly stepMs: number;
}

const containerWorkloadsOf = memoizeWeak((instances: NonNullable<InventoryPart['instances']>) => ({
  ids: [...new Set(instances.flatMap(({ id, generation, workloadId }) => (generation === id ? [] : workloadId)))],
  byJob: new Map<string, string>(),
}));

/** A program's ceiling and load come from its job, and its memory from its container. Only their names connect them. */
function workloadOf({ role, workloadId }: UsageRow, { instances }: InventoryPart): string | undefined {
  if (workloadId === undefined || instances === undefined || (role !== 'ceiling' && role !== 'load')) return workloadId;
  const { ids, byJob } = containerWorkloadsOf(instances);
  const known = byJob.get(workloadId);
  if (known !== undefined) return known;
  const program = workloadId.replace(/[-_]exporter$/, '');
  const [only = workloadId, ...others] = ids.includes(program)
    ? [program]
    : ids.filter((id) => isSameServiceName(id, program));
  const found = others.length === 0 ? only : workloadId;
  byJob.set(workloadId, found);
  return found;
}

function readingOf(row: UsageRow, part: InventoryPart, step: number, observedAtMs: number): ResourceReading {
  const { entity, type, role, version, isExported } = row;
  const workloadId = workloadOf(row, part);
  const reading: { -readonly [Key in keyof ResourceReading]: ResourceReading[Key] } = {
    kind: 'resource',
    source: 'prometheus',
    isScraped: true,
    observedAtMs,
    entity,
    type,
    part: row.part,
    role,
    used: row.highs[step] ?? Number.NaN,
    limit: row.limits?.[step] ?? null,
  };
  if (workloadId !== undefined) reading.workloadId = workloadId;
  if (version !== undefined) reading.version = version;
  if (isExported) reading.isExported = isExported;
  if (row.ends !== undefined) reading.ends = row.ends;
  return reading;
}

/** An exporter gives 0 for a certificate that has not been issued. */
const isMeasured = ({ role }: UsageRow, value = Number.NaN): boolean =>
  role === 'expiry' ? value > 0 : !Number.isNaN(value);

/** One reading per resource. A server repeats a replaced container for minutes, so of two the emptier one is current. */
export function readingsAt(
  rows: readonly UsageRow[],
  part: InventoryPart,
  step: number,
  atMs: number,
): ResourceReading[] {
  const current = new Map<string, UsageRow>();
  for (const row of rows) {
    const [value, known = Number.NaN] = [row.highs[step], current.get(row.key)?.highs[step]];
    if (value === undefined || !isMeasured(row, value)) continue;
    const takesMost = row.role === 'expiry' || row.role === 'load';
    if (Number.isNaN(known) || takesMost === value > known) current.set(row.key, row);
  }
  return [...current.values()].map((row) => readingOf(row, part, step, atMs));
}

/** One reading with all steps per row; those that began first come first, so that a successor can inherit them. */
export function pastReadings(
  rows: readonly UsageRow[],
  part: InventoryPart,
  { fromMs, stepMs }: StepTimes,
): ResourceReading[] {
  return rows
    .flatMap((row) => {
      const first = row.highs.findIndex((value) => isMeasured(row, value));
      const last = row.highs.findLastIndex((value) => isMeasured(row, value));
      if (first < 0) return [];
      const known = (values: readonly number[]) =>
        values.slice(first, last + 1).map((value) => (isMeasured(row, value) ? value : null));
      const lows = known(row.lows);
      const past = {
        fromMs: fromMs + first * stepMs,
        stepMs,
        lows,
        highs: row.lows === row.highs ? lows : known(row.highs),
      };
      return { ...readingOf(row, part, last, fromMs + last * stepMs), past };
    })
    .sort((a, b) => a.past.fromMs - b.past.fromMs);
}
