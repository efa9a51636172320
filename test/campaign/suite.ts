import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ChaosRunOutput } from '../../chaos/suite/document.ts';
import { readOracleResults } from './oracle-results.ts';
import { suitePage } from './suite-page.ts';

/*
 * `npm run campaign -- suite FILE...` updates docs/measurements/chaos.md from files with the output of `homeostat
 * chaos run sim/scenarios -o json`. The suite may be run in parts.
 */

const files = process.argv.slice(2);
if (files.length === 0) {
  console.error('usage: FILE..., each printed by `homeostat chaos run sim/scenarios --seeds 101..101 -o json`');
  process.exit(2);
}
const docs = join(import.meta.dirname, '..', '..', 'docs', 'measurements');
const page = join(docs, 'chaos.md');
const documents = files.map((file) => JSON.parse(readFileSync(file, 'utf8')) as ChaosRunOutput);
writeFileSync(page, suitePage(readFileSync(page, 'utf8'), documents, readOracleResults()));
console.log(`wrote ${page}`);
