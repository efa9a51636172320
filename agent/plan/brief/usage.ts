import type { Instance } from '../../../model/inventory.ts';
import { mean, median } from '../../../model/statistics.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { type Meter, measure, periodAt } from '../../monitor/activity/meter.ts';
import { seriesNamesWithVolumes } from '../../monitor/series-name.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { ago, type BeforeAndNow, figure, isMeasured, meanShift, seriesShift, shift, totalShift } from './figures.ts';
import type { Period } from './periods.ts';
import type { BriefScope } from './scope.ts';

const mebibyte = 2 ** 20;
const unknown: BeforeAndNow = { before: Number.NaN, now: Number.NaN };
/** Of a larger workload, only so many replicas are read. */
const replicasMax = 30;
/** A replica differs if it has this many times more, or less, than the others. */
const differsByFactor = 2.5;

function perSecond(meter: Meter, { fromMs, toMs }: Period): number {
  return measure(meter, periodAt(fromMs), periodAt(toMs) + 1).perS;
}

/** A meter's rates per second. Of a fault that is older than its fine periods, it has only the coarse ones. */
function meterShift({ before, now }: BriefScope, meter: Meter | undefined): BeforeAndNow {
  if (meter === undefined) return unknown;
  const [fine, end] = [perSecond(meter, before), periodAt(before.toMs, 'coarse')];
  return {
    before: Number.isNaN(fine) ? measure(meter, end - 1, end, 'coarse').perS : fine,
    now: perSecond(meter, now),
  };
}

function replicaShift(scope: BriefScope, { id }: Instance, metric: string): BeforeAndNow {
  const series = findSeries(scope.monitor.series, { kind: 'instance', id }, metric);
  return series === null ? unknown : seriesShift(scope, series);
}

function millicoresOf(scope: BriefScope, replica: Instance): BeforeAndNow {
  const { before, now } = replicaShift(scope, replica, 'cpu.utilization');
  const reading = scope.monitor.activity.readings.get(`instance/${replica.id}`)?.at(-1);
  const unlimited = reading && scope.nowMs - reading.observedAtMs < minuteMs ? reading.cpuCores : undefined;
  const limit = 1_000 * (replica.cpuLimitCores ?? 1);
  return { before: before * limit, now: unlimited === undefined ? now * limit : 1_000 * unlimited };
}

/** What a workload uses, before the fault and now. An overloaded engine measures late, so its last values stand in. */
export function describeUsage(scope: BriefScope, workloadId: string, all: readonly Instance[]): string {
  const { before, now } = scope;
  const lastAtMs = scope.monitor.activity.of(workloadId)?.cpu.watchedMs.lastAtMs ?? 0;
  const isLate = lastAtMs > before.toMs && lastAtMs < now.fromMs && all.some(({ state }) => state === 'running');
  if (!isLate) return usageOf(scope, workloadId, all);
  const then = { ...scope, nowMs: lastAtMs, now: { fromMs: lastAtMs - (now.toMs - now.fromMs), toMs: lastAtMs } };
  return `last measured ${ago(scope, lastAtMs)}: ${usageOf(then, workloadId, all)}`;
}

function usageOf(scope: BriefScope, workloadId: string, all: readonly Instance[]): string {
  const replicas = all.slice(0, replicasMax);
  const activity = scope.monitor.activity.of(workloadId);
  const of = (metric: string) => replicas.map((replica) => replicaShift(scope, replica, metric));
  const total = totalShift(replicas.map((replica) => millicoresOf(scope, replica)));
  const sampled = all.length / Math.max(1, replicas.length);
  // The meter counts microseconds. It also knows replicas that are gone, and is not misled by a changed limit.
  const metered = meterShift(scope, activity?.cpu);
  const cpu = {
    before: metered.before / 1_000 || total.before * sampled,
    now: metered.now / 1_000 || total.now * sampled,
  };
  const running = all.filter(({ state }) => state === 'running');
  const cpuLimit = running.reduce((limit, one) => limit + 1_000 * (one.cpuLimitCores ?? Number.NaN), 0);
  const memory = meanShift(of('memory.usage'));
  const share = (used: number, limit: number) =>
    used / limit >= 0.5 && limit > 0 ? ` (${figure((100 * used) / limit)} % of limit)` : '';
  const part = (label: string, values: BeforeAndNow, unit: string, scale = 1, floor = 0) =>
    isMeasured(values) && Math.max(values.before || 0, values.now || 0) * scale >= floor
      ? `${label} ${shift(values, unit, scale)}`
      : '';
  const parts = [
    part('cpu', cpu, `m${share(cpu.now, cpuLimit)}`),
    part('throttled', meanShift(of('cpu.throttled')), ' %', 100, 5),
    part('memory', memory, ` MiB${share(memory.now, replicas[0]?.memoryLimitBytes ?? 0)}`, 1 / mebibyte),
    part('threads', meterShift(scope, activity?.threads), ''),
    part('net in', meterShift(scope, activity?.received), '', 1e-3),
    part('out', meterShift(scope, activity?.sent), ' kB/s', 1e-3),
    part('dropped packets', totalShift(of('network.errors')), '/s', 1, 0.05),
    part('disk I/O', meterShift(scope, activity?.disk), ' kB/s', 1e-3, 1),
    fullestVolume(scope, replicas),
    part('log', meterShift(scope, activity?.output), '/min', 60, 0.5),
    part('error log', meterShift(scope, activity?.errors), '/min', 60, 0.5),
  ];
  return parts.filter(Boolean).join(', ');
}

function fullestVolume(scope: BriefScope, replicas: readonly Instance[]): string {
  const [fullest] = replicas
    .flatMap((replica) =>
      seriesNamesWithVolumes(replica, 'disk.usage').map((metric, index) => ({
        used: replicaShift(scope, replica, metric),
        bytes: replica.volumes?.[index - 1]?.bytes ?? Number.NaN,
      })),
    )
    .filter(({ used }) => isMeasured(used))
    .sort((a, b) => (b.used.now / b.bytes || 0) - (a.used.now / a.bytes || 0));
  if (fullest === undefined) return '';
  const size = fullest.bytes > 0 ? ` of ${figure(fullest.bytes / mebibyte)}` : '';
  return `volume ${shift(fullest.used, `${size} MiB`, 1 / mebibyte)}`;
}

/** A measure of one replica now. Differences below `floor` are noise. */
interface ReplicaMeasure {
  readonly label: string;
  readonly floor: number;
  of(replica: Instance): number;
}

function replicaMeasures(scope: BriefScope, workloadId: string): ReplicaMeasure[] {
  const { activity, work } = scope.monitor;
  const traffic = (direction: 'receivedBytes' | 'sentBytes') => (replica: Instance) => {
    const readings = activity.readings
      .get(`instance/${replica.id}`)
      ?.filter((one) => one.observedAtMs >= scope.now.fromMs);
    const [first, last] = [readings?.[0], readings?.at(-1)];
    if (!first?.network || !last?.network) return Number.NaN;
    return Math.max(0, last.network[direction] - first.network[direction]) / (last.observedAtMs - first.observedAtMs);
  };
  const logged = ({ id }: Instance) => {
    const meter = activity.of(workloadId)?.replicas.get(id);
    return meter ? 60 * perSecond(meter, scope.now) : Number.NaN;
  };
  const sli = work.list().find((one) => one.workloadId === workloadId && one.source !== 'probe');
  const counted = (kind: 'good' | 'bad') => (replica: Instance) => {
    const fromMs = scope.now.fromMs - 15 * secondMs;
    const periods = sli ? work.periods(sli.id, { fromMs, toMs: scope.nowMs, instanceIds: [replica.id] }) : [];
    return periods.length * mean(periods.map((period) => period[kind]));
  };
  return [
    { label: `good ${sli?.unit}`, floor: 5, of: counted('good') },
    { label: `failed ${sli?.unit}`, floor: 3, of: counted('bad') },
    { label: 'cpu (m)', floor: 5, of: (replica) => millicoresOf(scope, replica).now },
    { label: 'memory (MiB)', floor: 16, of: (replica) => replicaShift(scope, replica, 'memory.usage').now / mebibyte },
    { label: 'net in (kB/s)', floor: 0.3, of: traffic('receivedBytes') },
    { label: 'net out (kB/s)', floor: 0.3, of: traffic('sentBytes') },
    { label: 'log (/min)', floor: 6, of: logged },
  ];
}

/** The measures in which one running replica is far from the others; null if there is none. */
export function describeOddReplica(scope: BriefScope, workloadId: string, all: readonly Instance[]): string | null {
  const replicas = all.filter(({ state }) => state === 'running').slice(0, replicasMax);
  if (replicas.length < 2) return null;
  const parts = replicaMeasures(scope, workloadId).flatMap(({ label, floor, of }) => {
    const values = replicas
      .map((replica) => ({ id: replica.id, value: of(replica) }))
      .filter(({ value }) => value >= 0);
    const middle = median(values.map(({ value }) => value));
    const factor = ({ value }: { value: number }) => Math.abs(Math.log((value + floor / 10) / (middle + floor / 10)));
    const [odd, ...others] = values.sort((a, b) => factor(b) - factor(a));
    const usual = median(others.map(({ value }) => value));
    if (odd === undefined || others.length === 0) return [];
    const [low, high] = [Math.min(odd.value, usual), Math.max(odd.value, usual)];
    if (high - low < floor || high < differsByFactor * low) return [];
    const rest = others.length === 1 ? others[0]?.id : `the other ${others.length} about`;
    return `${label}: ${odd.id} ${figure(odd.value)}, ${rest} ${figure(usual)}`;
  });
  return parts.length === 0 ? null : `replicas of ${workloadId} differ now. ${parts.slice(0, 4).join('; ')}`;
}
