import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { constants, zstdCompress, zstdDecompressSync } from 'node:zlib';
import type { Account } from './account.ts';
import type { Case } from './draw.ts';
import type { Move } from './move.ts';
import type { PrometheusEvidence } from './record/prometheus.ts';
import type { Stack } from './stack.ts';

/** What the load's account showed of a case. The agent never sees it. */
export interface Truth extends Case {
  readonly hurts: boolean;
  readonly culprits: readonly string[];
  /** The moves after which the load was healthy again; none if it never was. */
  readonly cures: readonly Move[];
  readonly isCurable: boolean;
}

/** Raw evidence, from when the stack is up until just before the cure. Only the account goes on beyond that. */
export interface Recording {
  readonly cluster: string;
  readonly agentStartsAtMs: number;
  readonly faultsAtMs: readonly number[];
  readonly endsAtMs: number;
  readonly account: Account;
  readonly engine: unknown;
  /** Null if the stack has no Prometheus server. */
  readonly prometheus: PrometheusEvidence | null;
}

const truthPath = ({ home }: Stack): string => join(home, 'truth.jsonl');
export const recordingPath = ({ home }: Stack, id: string): string => join(home, `${id}.json.zst`);

/** A fault that did not hurt keeps its truth, so that it is not tried again, but has no recording. */
export const hasRecording = ({ hurts, faults }: Truth): boolean => hurts || faults.length === 0;

export function readTruths(stack: Stack): Truth[] {
  const text = existsSync(truthPath(stack)) ? readFileSync(truthPath(stack), 'utf8') : '';
  return text.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)));
}

/** The truth is written last, so a run that is interrupted records the case again. */
export async function saveCase(stack: Stack, truth: Truth, recordingJson: string): Promise<void> {
  const params = { [constants.ZSTD_c_compressionLevel]: 17 };
  if (hasRecording(truth))
    writeFileSync(recordingPath(stack, truth.id), await promisify(zstdCompress)(recordingJson, { params }));
  const truths = [...readTruths(stack).filter(({ id }) => id !== truth.id), truth];
  const path = truthPath(stack);
  writeFileSync(
    `${path}.new`,
    truths
      .map((entry) => `${JSON.stringify(entry)}\n`)
      .sort()
      .join(''),
  );
  renameSync(`${path}.new`, path);
}

export function readRecording(stack: Stack, id: string): Recording {
  const path = recordingPath(stack, id);
  try {
    return JSON.parse(zstdDecompressSync(readFileSync(path)).toString());
  } catch (cause) {
    throw new Error(`${path} is missing or damaged; restore it, or run with --record --only ${id}`, { cause });
  }
}
