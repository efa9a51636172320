import { z } from 'zod';
import type { DiskReading } from '../../../model/observation.ts';
import type { FailurePrediction } from '../../../model/prediction/forecast.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { tryParseJson } from '../../../model/strings/json.ts';
import { hourMs } from '../../../model/time.ts';
import type { ReceivedDiskReading } from '../../monitor/monitor.ts';
import type { StepLog } from '../../step-log.ts';
import type { DeviceReading } from '../predict/failure/device-history.ts';
import { diskModelName } from '../predict/failure/disk-model-card.ts';
import { type FailureModel, type FailureRisk, latestFailureRisk } from '../predict/failure/failure-model.ts';
import { smartWarningAttributes } from '../predict/failure/features.ts';

interface DiskState {
  /** Oldest first. */
  readings: readonly DeviceReading[];
  /** Risk after the last reading; undefined until computed. */
  hazard: FailureRisk | undefined;
  reportedAtMs: number;
  /** Undefined until the disk reports to this process. */
  seenAtMs?: number;
}

/** Keyed by serial number, because device names can change on reboot. */
export type DiskStates = Map<string, DiskState>;

const keyPrefix = 'disk ';
export const diskHistoryKey = (serial: string): string => keyPrefix + serial;
const storedReadingsSchema = z.array(z.object({ hour: z.number(), values: z.array(z.number().catch(Number.NaN)) }));

/** Loads the saved SMART readings of each disk after an agent restart. */
export function restoreDiskStates(learned: ReadonlyMap<string, string>): DiskStates {
  const stored = [...learned].filter(([key]) => key.startsWith(keyPrefix));
  return new Map(stored.map(([key, text]) => [key.slice(keyPrefix.length), diskOf(readingsIn(text))]));
}

/** Parses a disk's stored readings. Returns an empty list if the entry is corrupt. */
function readingsIn(text: string): DeviceReading[] {
  return storedReadingsSchema.safeParse(tryParseJson(text)).data ?? [];
}

const diskOf = (readings: readonly DeviceReading[]): DiskState => ({ readings, hazard: undefined, reportedAtMs: 0 });

const disksMax = 20_000;
const disksPerTick = 20;
/** Maximum number of readings stored per disk: two years at one a day. */
const readingsMax = 730;
/**
 * Minimum time between stored readings. The model was trained on daily readings and would misread more frequent ones as
 * faster wear.
 */
const gapHoursMin = 23;
/**
 * Larger raw SMART values are ignored. Some vendors pack three counts into one value, and the training data has none
 * above 32 bits.
 */
const rawMax = 2 ** 32 - 1;
/** SMART spin retry count. Only spinning ATA disks report it, and the model was trained on those alone. */
const spinRetryAttribute = 10;

/**
 * Runs the disk failure model (docs/measurements/accuracy.md) on queued SMART readings. An alarm is repeated hourly
 * while the disk keeps reporting.
 */
export function predictDiskFailures(
  { disks, waiting, model }: { disks: DiskStates; waiting: Map<string, ReceivedDiskReading>; model: FailureModel },
  log: StepLog,
  nowMs: number,
): void {
  for (const [serial, received] of waiting.entries().take(disksPerTick)) {
    waiting.delete(serial);
    if (received.raw[spinRetryAttribute] === undefined || (!disks.has(serial) && disks.size >= disksMax)) continue;
    let disk = disks.get(serial) ?? diskOf([]);
    const readings = withReading(disk.readings, received, model);
    if (readings !== disk.readings) {
      disk = diskOf(readings);
      disks.set(serial, disk);
      log.requests.push({ type: 'keep-model', key: diskHistoryKey(serial), text: JSON.stringify(readings) });
    }
    disk.seenAtMs = nowMs;
    disk.hazard ??= latestFailureRisk(model, { kind: '', sizeTb: (received.sizeBytes ?? 0) / 1e12, readings })!;
    if (disk.hazard.score < model.alarmScore || nowMs - disk.reportedAtMs < hourMs) continue;
    disk.reportedAtMs = nowMs;
    log.note(predictionOf(received, disk, model, nowMs));
  }
}

/**
 * Appends a reading, or returns the same list if the reading is unchanged or too recent. Starts a new list if the
 * power-on hours went backwards (some counters wrap at 65,536).
 */
function withReading(
  readings: readonly DeviceReading[],
  { hour, raw }: DiskReading,
  model: FailureModel,
): readonly DeviceReading[] {
  const values = model.attributes.map((name) => {
    const value = raw[idOf(name)] ?? Number.NaN;
    return value >= 0 && value <= rawMax ? value : Number.NaN;
  });
  const last = readings.at(-1);
  if (last?.values.length !== values.length || hour < last.hour - gapHoursMin) return [{ hour, values }];
  const isSame = values.every((value, i) => Object.is(value, last.values[i]));
  return isSame || hour < last.hour + gapHoursMin ? readings : [...readings.slice(1 - readingsMax), { hour, values }];
}

const idOf = (attribute: string) => Number(attribute.slice('smart_'.length));

function predictionOf(
  received: ReceivedDiskReading,
  disk: DiskState,
  model: FailureModel,
  nowMs: number,
): FailurePrediction {
  return {
    type: 'failure-prediction',
    atMs: nowMs,
    trust: received.trust,
    entity: received.entity,
    disk: { device: received.device, serial: received.serial },
    how: 'disk fails',
    horizonMs: model.horizonHours * hourMs,
    probability: disk.hazard!.probability,
    expectedInMs: null,
    model: diskModelName,
    reasons: smartWarningAttributes.flatMap((name) => warningIn(disk.readings, name, model.attributes.indexOf(name))),
    standsForMs: 2 * hourMs,
  };
}

function warningIn(readings: readonly DeviceReading[], attribute: string, at: number): Statement[] {
  const counts = readings.map(({ values }) => values[at]!).filter((count) => count >= 0);
  const peak = Math.max(0, ...counts);
  return peak === 0
    ? []
    : [statement('smart-count', { id: idOf(attribute), first: counts[0]!, peak, now: counts.at(-1)! })];
}
