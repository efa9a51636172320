/**
 * `node bench/accuracy/train/ranking.ts ROOT`: learns the weights of the kinds of evidence from ROOT/nezha-tt (input and
 * labels) and writes them where the agent reads them. Deterministic; takes seconds.
 */
import { writeFileSync } from 'node:fs';
import { formatEvidenceWeights, labelledRootCauseCases } from '../nezha-tt.ts';
import { learnEvidenceWeights } from './conditional-logit.ts';

const [dataDir] = process.argv.slice(2);
if (dataDir === undefined) {
  console.error('usage: node bench/accuracy/train/ranking.ts ROOT');
  process.exitCode = 2;
} else {
  writeFileSync(
    new URL('../../../agent/analyze/diagnose/traces/learned-weights.ts', import.meta.url),
    '/** Written by bench/accuracy/train/ranking.ts; docs/measurements/accuracy.md says how they hold on faults that they have not seen. */\n' +
      `export const learnedBlameWeights = { ${formatEvidenceWeights(learnEvidenceWeights(labelledRootCauseCases(dataDir)))} };\n`,
  );
}
