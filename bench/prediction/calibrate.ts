/** Writes the shipped calibration from the development half. Run it after a change to the predictor, then `npm run format`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { quantile } from '../../model/statistics.ts';
import { runSet, sets } from './main.ts';
import { reportText } from './report.ts';
import type { Band } from './score.ts';

const quantiles = Array.from({ length: 20 }, (_, index) => (index + 0.5) / 20);

const cases: { readonly failsAt: number | null; readonly bands: readonly Band[] }[] = [];
for (const set of sets) {
  const { trace, output, score } = await runSet(set, 'development');
  console.log(reportText(`${set.name}, development`, score));
  for (const { entities, failsAt, replicaFailsAt } of trace.cases) {
    const own = output.bands.filter(({ names }) => names.some((name) => entities.includes(name)));
    // Of several replicas, only the first to fail has the case's time.
    const isFirst = ({ names }: Band) => names.every((name) => (replicaFailsAt?.[name] ?? failsAt) === failsAt);
    cases.push({
      failsAt,
      bands: own.filter((band) => isFirst(band) && band.atS < (failsAt ?? Number.POSITIVE_INFINITY)),
    });
  }
}

const graded = (bands: readonly Band[], word: string) => bands.filter(({ grade }) => grade?.split(' ').includes(word));

/** Each failure counts alike, however many predictions it had. */
function timeRatios(pace: string): number[] {
  const ratios = cases.flatMap(({ failsAt, bands }) => {
    const own = graded(bands, pace).map(({ atS, inS: [, expectedS] }) => ((failsAt ?? 0) - atS) / expectedS);
    const count = failsAt === null ? 0 : Math.round((100 * own.length) / Math.max(1, bands.length));
    return Array.from({ length: count }, (_, index) => quantile(own, (index + 0.5) / count));
  });
  return quantiles.map((share) => Number(quantile(ratios, share).toPrecision(3)));
}

function outcomes(evidence: string): { cases: number; held: number } {
  const predicted = cases.filter(({ bands }) => graded(bands, evidence).length > 0);
  return { cases: predicted.length, held: predicted.filter(({ failsAt }) => failsAt !== null).length };
}

const table = <Value>(keys: readonly string[], entryOf: (key: string) => Value) =>
  JSON.stringify(Object.fromEntries(keys.map((key) => [key, entryOf(key)])));

writeFileSync(
  join(import.meta.dirname, '../../model/prediction/shipped-calibration.ts'),
  `// Written by bench/prediction/calibrate.ts from the development half of the prediction benchmark.

/** The real time to the failure over the predicted one, at evenly spaced quantiles. */
export const shippedTimeRatios = ${table(['steady', 'varying'], timeRatios)} as const;

/** How many cases had a prediction on each strength of evidence, and how many of them failed. */
export const shippedOutcomes = ${table(['early', 'firm', 'late'], outcomes)} as const;
`,
);
