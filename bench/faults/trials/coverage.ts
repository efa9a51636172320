import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { seededRandom } from '../../random.ts';
import { shuffled } from '../draw.ts';

const reasons = z.record(z.string(), z.string());
/** Fixed before the first draw. */
const seed = 1;
const drawnCount = 15;

/** The reason for each label, by `STACK/CASE`. */
export const readCoverage = () =>
  z
    .strictObject({ covered: reasons, coveredLater: reasons, uncovered: reasons })
    .parse(parse(readFileSync(join(import.meta.dirname, 'coverage.yaml'), 'utf8')));

export const drawCovered = (): string[] =>
  shuffled(Object.keys(readCoverage().covered).sort(), seededRandom(seed)).slice(0, drawnCount);
