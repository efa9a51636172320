import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { type Score, stages } from './score.ts';
import type { Stack } from './stack.ts';

/** By case, the stages that it has passed, and `quiet` if it had no false incident. */
type Passed = Readonly<Record<string, readonly string[]>>;

const pathOf = ({ home }: Stack): string => join(home, 'passed.yaml');

const passesOf = (score: Score): string[] => [
  ...(score.falseIncidents === 0 ? ['quiet'] : []),
  ...stages.filter((stage) => score[stage]),
];

export const readPassed = (stack: Stack): Passed =>
  existsSync(pathOf(stack)) ? parse(readFileSync(pathOf(stack), 'utf8')) : {};

export const lossesOf = (passed: Passed, score: Score): string[] =>
  (passed[score.id] ?? [])
    .filter((pass) => !passesOf(score).includes(pass))
    .map((pass) => `${score.id} is no longer ${pass}`);

export function acceptScores(stack: Stack, scores: readonly Score[]): void {
  const passed = { ...readPassed(stack), ...Object.fromEntries(scores.map((score) => [score.id, passesOf(score)])) };
  const lines = Object.entries(passed).map(
    ([id, passes]) => `${id}: ${stringify(passes, { collectionStyle: 'flow' })}`,
  );
  writeFileSync(pathOf(stack), `# Written by: npm run bench -- faults --accept\n${lines.sort().join('')}`);
}
