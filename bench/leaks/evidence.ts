import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { AgentRecord } from '../../model/record.ts';
import type { Timeline } from '../faults/timeline.ts';

/** The load's totals for each case, since the group came up. */
export const loadAccountSchema = z.record(
  z.string(),
  z.object({ done: z.number(), failed: z.number(), firstFailureAtMs: z.number().nullable() }),
);
export type LoadAccount = z.output<typeof loadAccountSchema>;

export interface BaselineAlert {
  readonly rule: string;
  readonly service: string;
  readonly resource: string;
  readonly atMs: number;
}

/** What the agent or Prometheus made of a run. */
export interface Observed {
  readonly journal: readonly AgentRecord[];
  readonly alerts: readonly BaselineAlert[];
  readonly tokens: { readonly setUp: number; readonly run: number };
}

/** The raw evidence of one group. Scores are worked out from it each time, so a kept run can be scored again. */
export interface Evidence extends Observed {
  readonly project: string;
  readonly beganAtMs: number;
  readonly endsAtMs: number;
  readonly account: Timeline<LoadAccount>;
  /** The mean of the machine's load while the leaks grew. */
  readonly loadAverage: number;
}

export const isKept = (folder: string): boolean => existsSync(join(folder, 'run.json'));

export function readEvidence(folder: string): Evidence {
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  const lines = read('journal.jsonl').split('\n').slice(0, -1);
  return { ...JSON.parse(read('run.json')), journal: lines.map((line) => JSON.parse(line)) };
}

export function keepEvidence(folder: string, { journal, ...rest }: Evidence): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'journal.jsonl'), journal.map((record) => `${JSON.stringify(record)}\n`).join(''));
  writeFileSync(join(folder, 'run.json'), JSON.stringify(rest));
}
