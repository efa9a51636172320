import { type EntityRef, entityKey } from '../../model/entity.ts';
import { isReady, type Queue, type Workload } from '../../model/inventory.ts';
import { consumersOf, type Topology } from '../monitor/topology.ts';
import { Meter, membersOf, type Sight, sumOf } from './sight.ts';

/** What the load of a workload is measured by. */
export type Gauge = 'queue' | 'processor' | 'subtasks' | `series ${string}`;

export interface Headcount {
  readonly members: number;
  readonly serving: number;
}

/** One look at a workload or a job. Null is what is not measured now. */
export interface Reading extends Headcount {
  readonly unit: string;
  readonly load: number | null;
  /** How much of it is served, in the same unit. */
  readonly done: number | null;
  /** Items in its queues. */
  readonly waiting: number;
  readonly partitions: number | null;
  /** Where the unit itself says what fills a member. */
  readonly perMember: number | null;
  readonly cpuRatio: number | null;
  readonly latencyMs: number | null;
  readonly missesSlo: boolean;
  readonly isQueried: boolean;
  readonly autoscaler: Workload['autoscaler'];
}

/** Queues by the workload that alone reads them: of a shared one nobody knows whose load it is. */
export function ownQueues(topology: Topology): ReadonlyMap<string, readonly Queue[]> {
  return Map.groupBy(topology.inventory.queues, ({ id }) => {
    const readers = consumersOf(topology, id);
    return readers.length === 1 ? readers[0]!.id : '';
  });
}

/** Null while its engine does not tell. */
export function headcount(sight: Sight, entity: EntityRef): Headcount | null {
  const { jobs, workloads } = sight.topology;
  const members = entity.kind === 'job' ? jobs.get(entity.id)?.parallelism : workloads.get(entity.id)?.desired;
  if (members === undefined) return null;
  return { members, serving: entity.kind === 'job' ? members : membersOf(sight, entity).filter(isReady).length };
}

export function read(sight: Sight, entity: EntityRef, gauge: Gauge, queues: readonly Queue[]): Reading {
  const serving = membersOf(sight, entity).filter(isReady);
  const refs = queues.map(({ id }): EntityRef => ({ kind: 'queue', id }));
  const [meter, aside] = [new Meter(sight), new Meter(sight)];
  const measured = gauge === 'queue' ? ofQueues(meter, refs) : ofItself(sight, meter, entity, gauge);
  const partitions = sumOf(queues, (queue) => queue.partitions ?? Number.NaN) || null;
  const cpuRatio = aside.mean(serving, 'cpu.utilization');
  // Nothing comes and nothing goes, yet members are at work: it is the counters that stand still.
  const isBelied =
    measured.load === 0 &&
    measured.done === 0 &&
    (aside.mean(serving, 'work.completed') ?? Number((cpuRatio ?? 0) > 0.2)) > 0;
  return {
    ...headcount(sight, entity)!,
    ...measured,
    ...((isBelied ||
      isDoubted(sight, [entity, ...refs, ...serving.map(({ id }) => ({ kind: 'instance', id }) as const)])) && {
      load: null,
      done: null,
    }),
    partitions,
    cpuRatio,
    latencyMs: aside.now(entity, 'work.latency') ?? aside.mean(serving, 'work.duration'),
    missesSlo: missesSlo(sight, [entity, ...refs]),
    isQueried: meter.isQueried,
    autoscaler: entity.kind === 'job' ? undefined : sight.topology.workloads.get(entity.id)?.autoscaler,
  };
}

type Measured = Pick<Reading, 'unit' | 'load' | 'done' | 'waiting' | 'perMember'>;

function ofQueues(meter: Meter, queues: readonly EntityRef[]): Measured {
  const total = (metric: string) => {
    const values = queues.map((queue) => meter.now(queue, metric));
    return values.length === 0 || values.includes(null) ? null : sumOf(values, Number);
  };
  return {
    unit: 'messages/s',
    load: total('queue.enqueued'),
    done: total('queue.dequeued'),
    waiting: total('queue.depth') ?? 0,
    perMember: null,
  };
}

function ofItself(sight: Sight, meter: Meter, entity: EntityRef, gauge: Gauge): Measured {
  const as = (unit: string, load: number | null, perMember: number | null) => ({
    unit,
    load,
    done: load,
    waiting: 0,
    perMember,
  });
  if (gauge === 'subtasks') {
    const { monitor, guard } = sight.agent;
    const isFresh = monitor.dataAgeMs(sight.nowMs, [entity]) <= guard.policy.limits.dataAge.max;
    return as('busy subtasks', isFresh ? (sight.topology.jobs.get(entity.id)?.busyTasks ?? null) : null, 1);
  }
  if (gauge === 'processor') {
    const serving = membersOf(sight, entity).filter(isReady);
    const [ratio, cores] = [meter.mean(serving, 'cpu.utilization'), serving[0]?.cpuLimitCores ?? null];
    return as('cores', ratio === null || cores === null ? null : ratio * cores * serving.length, cores);
  }
  const series = gauge.slice('series '.length);
  const load = meter.now(entity, series);
  return as(`${series}/s`, load !== null && load >= 0 ? load : null, null);
}

/** A counter that is frozen, or counts in another unit, would read as a load that has gone. */
function isDoubted({ agent: { knowledge } }: Sight, entities: readonly EntityRef[]): boolean {
  const keys = entities.map(entityKey);
  return knowledge.signals
    .values()
    .some(
      ({ kind, entity }) =>
        (kind === 'data-frozen' || kind === 'data-unit') &&
        (entity.kind === 'cluster' || keys.includes(entityKey(entity))),
    );
}

function missesSlo({ agent: { analysis } }: Sight, entities: readonly EntityRef[]): boolean {
  const keys = entities.map(entityKey);
  const own = (analysis.scene?.slos ?? []).filter(({ entity }) => keys.includes(entityKey(entity)));
  return analysis.slos.some(
    ({ sloId, good, trust }) => good === false && trust !== 'pushed' && own.some(({ id }) => id === sloId),
  );
}

/** More than five seconds of work waits. */
export const isBehind = ({ waiting, done }: Reading): boolean => waiting > Math.max(10, 5 * (done ?? 0));
