import { writeFileSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { readJson } from './input.ts';

/** @param blamed by the name of a case, who is blamed, the worst first */
export function writeBlamed(file: string, blamed: readonly (readonly [string, readonly string[]])[]): string {
  const firsts = blamed.map(([name, services]) => [name, services.slice(0, 5)]);
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(firsts), null, 1)}\n`);
  return file;
}

const labelsSchema = z.record(z.string(), z.object({ services: z.array(z.string()), fault: z.string() }));

/** By the name of a case, the type of its fault and the culprits: none where nothing is wrong. */
export function readLabels(rootDir: string, set: string) {
  return readJson(path.join(rootDir, set, 'labels', 'labels.json'), labelsSchema);
}

export function isRight([first]: readonly string[], culprits: readonly string[]): boolean {
  return first === undefined ? culprits.length === 0 : culprits.includes(first);
}
