/** Secrets hidden and ordinary lines changed by the redactor. The method is in docs/measurements/redaction.md. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { redactText } from '../../agent/knowledge/redact.ts';
import { type BenchRow, goalRow } from '../pair.ts';
import { seededRandom } from '../random.ts';
import { redactionForms } from './forms.ts';

const plantsPerForm = 60;
const lower = 'abcdefghijklmnopqrstuvwxyz';
/** Too short or too plain to be recognized without their context. */
const secretKinds = [
  [`${lower}${lower.toUpperCase()}0123456789`, 16],
  ['0123456789abcdef', 32],
  [`${lower}0123456789`, 10],
] as const;

function publicLogs(dataRoot: string): Record<string, string[]> {
  const read = (pattern: string) => {
    const files = globSync(path.join(dataRoot, pattern)).sort();
    if (files.length === 0) throw new Error(`no ${pattern} under ${dataRoot}; check --data`);
    return files.flatMap((file) => gunzipSync(readFileSync(file)).toString().trimEnd().split(/\r?\n/));
  };
  return {
    Loghub: read('loghub2k/input/*.log.gz'),
    'Train Ticket': read('nezha-tt/input/normal.*.log.jsonl.gz').map((line) => JSON.parse(line)[4]),
  };
}

/** @param redact another release's `redactText`, to compare with */
export function redactionRows(dataRoot?: string, redact: (text: string) => string = redactText): BenchRow[] {
  const logs = { 'look-alikes': redactionForms('ordinary'), ...(dataRoot === undefined ? {} : publicLogs(dataRoot)) };
  const lines = Object.values(logs).flat();
  const random = seededRandom(1);
  const pick = (from: ArrayLike<string>) => from[Math.floor(random() * from.length)]!;
  const isHidden = (form: string, index: number) => {
    const [alphabet, length] = secretKinds[index % secretKinds.length]!;
    const secret = Array.from({ length }, () => pick(alphabet)).join('');
    const clean = redact(`${pick(lines)} ${form.replaceAll('§', secret)}`);
    return !clean.includes(secret.slice(0, 8)) && !clean.includes(secret.slice(-8));
  };
  const share = (name: string, results: readonly boolean[], goal: number) =>
    goalRow(`redaction: ${name}`, '%', (100 * results.filter(Boolean).length) / results.length, goal, results.length);
  const plant = (form: string) => Array.from({ length: plantsPerForm }, (_, index) => isHidden(form, index));
  const isChanged = (line: string) => /\[(?:secret|token|key)\]/.test(redact(line)) && redact(line) !== line;
  return [
    ...['reported', 'vendors', 'openstack'].map((list) =>
      share(`hidden, ${list}`, redactionForms(list).flatMap(plant), 95),
    ),
    ...Object.entries(logs).map(([name, own]) => share(`lines changed, ${name}`, own.map(isChanged), 0.1)),
  ];
}
