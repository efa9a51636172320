import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The lines of a list in this folder. `§` marks where a secret goes. */
export const redactionForms = (list: string): string[] =>
  readFileSync(path.join(import.meta.dirname, `${list}.txt`), 'utf8')
    .trimEnd()
    .split('\n');
