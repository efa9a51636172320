import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { readRecording } from '../recording.ts';
import { isRecorded, type Trial } from './catalogue.ts';
import { type Course, courseOf } from './course.ts';

export const baselineKinds = ['nothing', 'plain', 'shell'] as const;
export type BaselineKind = (typeof baselineKinds)[number];

export interface Baseline {
  readonly course: Course;
  /** Without the restarts that the engine makes by itself. For a model with a shell, these are all its commands. */
  readonly moves: readonly string[];
  readonly loadAverage?: number;
  /** Only a model with a shell has these two. The second is null if the model was not called, or ran out of time. */
  readonly tokens?: number;
  readonly claimsRepair?: boolean | null;
}

const pathOf = ({ id }: Trial, kind: BaselineKind) => join(import.meta.dirname, 'baselines', `${id}.${kind}.json.zst`);

export function saveBaseline(trial: Trial, kind: BaselineKind, baseline: Baseline): void {
  mkdirSync(dirname(pathOf(trial, kind)), { recursive: true });
  writeFileSync(pathOf(trial, kind), zstdCompressSync(JSON.stringify(baseline)));
}

/** Null if it has not been played. Up to its cure, a recording shows what comes of doing nothing. */
export function readBaseline(trial: Trial, kind: BaselineKind): Baseline | null {
  const path = pathOf(trial, kind);
  if (existsSync(path)) return JSON.parse(zstdDecompressSync(readFileSync(path)).toString());
  if (kind !== 'nothing' || !isRecorded(trial)) return null;
  const { account, faultsAtMs, endsAtMs } = readRecording(trial.stack, trial.truth.id);
  return {
    course: courseOf(
      account.filter(([atMs]) => atMs <= endsAtMs),
      Math.min(...faultsAtMs),
    ),
    moves: [],
  };
}
