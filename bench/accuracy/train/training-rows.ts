import path from 'node:path';
import { DeviceFeatureTracker } from '../../../agent/analyze/predict/failure/features.ts';
import { readDrives } from '../drives.ts';
import { readCsvRows } from '../input.ts';
import type { TrainingRows } from './boosting.ts';

/** A drive's features at each reading, and whether it failed. */
export interface LabelledDrive {
  readonly drive: string;
  readonly kind: string;
  readonly hours: readonly number[];
  readonly features: readonly (readonly number[])[];
  readonly firstHour: number;
  readonly endHour: number;
  readonly failed: boolean;
}

const dayHours = 24;
/** The last month of a healthy drive is censored: the drive may fail the day after its record ends. */
const undecidedHours = 720;
/** Most readings show no warning and carry little information, so only every nth is used, with n times the weight. */
const noWarningStride = 10;
/** The readings of a drive are also subsampled if it has more than this many. */
const readingsMax = 30;

export function readLabelledDrives(dataDir: string): { attributes: readonly string[]; lives: LabelledDrive[] } {
  const { attributes, histories } = readDrives(path.join(dataDir, 'backblaze', 'input'));
  const [, ...rows] = readCsvRows(path.join(dataDir, 'backblaze', 'labels', 'labels.csv'));
  const lives = rows.flatMap(([drive = '', first, end, failed]) => {
    const history = histories.get(drive);
    if (history === undefined) return [];
    const tracker = new DeviceFeatureTracker(attributes, history.sizeTb);
    const features = history.readings.map((reading) => tracker.push(reading));
    const hours = history.readings.map(({ hour }) => hour);
    return {
      drive,
      kind: history.kind,
      hours,
      features,
      firstHour: Number(first),
      endHour: Number(end),
      failed: failed === '1',
    };
  });
  return { attributes, lives };
}

export interface LearnerSettings {
  /** A row counts as failed when its drive fails within this many hours. */
  readonly failsWithinHours: number;
  /** Each of a drive's n readings has weight n^-crowding: 0 weights readings equally, 1 would weight drives equally. */
  readonly crowding: number;
}

/**
 * Builds the rows with a known outcome. Skips the last day before a failure (too late) and a healthy drive's last
 * month.
 */
export function trainingRowsOf(
  lives: readonly LabelledDrive[],
  names: readonly string[],
  { failsWithinHours, crowding }: LearnerSettings,
): TrainingRows {
  const warned = names.indexOf('all warnings: peak');
  const rows: { features: readonly number[]; failed: boolean; weight: number }[] = [];
  let seen = 0;
  for (const labelledDrive of lives) {
    for (const [i, features] of labelledDrive.features.entries()) {
      const left = labelledDrive.endHour - labelledDrive.hours[i]!;
      if (labelledDrive.failed ? left <= dayHours : left < undecidedHours) continue;
      const stride = features[warned] === 0 ? noWarningStride : Math.ceil(labelledDrive.hours.length / readingsMax);
      if (seen++ % stride !== 0) continue;
      const weight = stride * labelledDrive.hours.length ** -crowding;
      rows.push({ features, failed: labelledDrive.failed && left <= failsWithinHours, weight });
    }
  }
  const columns = names.map(() => new Float64Array(rows.length));
  for (const [i, { features }] of rows.entries()) for (let f = 0; f < names.length; f++) columns[f]![i] = features[f]!;
  const failed = Uint8Array.from(rows, (row) => (row.failed ? 1 : 0));
  const meanWeight = rows.reduce((sum, row) => sum + row.weight, 0) / rows.length;
  // More errors must never lower the risk. SMART 12 is exempt: it counts power cycles, not errors.
  const rising = names.map((name) => /: (level|peak|gained|grown)/.test(name) && !name.startsWith('smart_12:'));
  return { columns, rising, failed, weight: Float64Array.from(rows, (row) => row.weight / meanWeight) };
}
