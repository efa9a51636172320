/**
 * `node bench/accuracy/page.ts DIR...`: writes docs/measurements/accuracy.md from what `npm run -s accuracy --
 * --held-out` left in DIR (of several, the last that has a set counts) and from the prose in bench/accuracy/chapters.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { accuracyChapters } from './chapters/all.ts';
import type { AccuracyChapter } from './chapters/chapter.ts';
import { formatFigure, type HeldOutComparison } from './comparison.ts';

const root = path.join(import.meta.dirname, '..', '..');
const docFile = path.join(root, 'docs/measurements/accuracy.md');
const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')) as { version: string };
const preface = `# Accuracy on labelled public data

**Expect lower scores on your own data.** The algorithms were developed on the files below, and several sets are small. On files that
were never used in development, root cause analysis, alerting and log parsing all scored clearly lower than they do here.

## What decides in the live loop

Most algorithms on this page decide little. [Recorded faults](fault-benchmark.md) and [failure prediction](prediction.md) score those that do:

- **Incidents** open on engines' conditions, profiles, thresholds on services and counters, SLO burn, robust z-scores and CUSUM, and the trend of a resource.
- **Causes** come from rules and one ranking. Their weights are chosen, not learned, except those for traces.

| Scored here on | In a running agent |
| --- | --- |
| NAB, SMD, ASD, cloud monitoring | watch the minute means of 32 subjects; open an incident only if an SLO's indicator moves towards its bound |
| loghub-2k | groups log lines, as evidence |
| PetShop, Train Ticket | name the culprit only where traces arrive |
| M4, request rates | forecast the load for capacity planning |
| Backblaze | warns; no page or action |

## Scores

The table is from version ${version}. The figures for other settings are from before 0.3.0.`;
const method = `## Method

- **Held out**: each file (machine, log system or fault type) is scored with settings that were chosen on the others.
- **Fitted**: the shipped settings, on the files on which they were chosen.
- Only numeric settings can be held out. Rules and constants that were written with all files in view inflate both columns; each
  section names them ([ADR 42](../adr/0042-held-out-accuracy.md)).
- Published results were measured under their authors' conditions.

| Measure | Meaning |
| --- | --- |
| NAB score | 100 for a perfect detector, 0 for one that never alarms; three profiles weigh the errors differently |
| event F1 | F1 over labelled events, at the detector's own alert threshold |
| VUS-PR | volume under the precision-recall surface; needs no threshold |
| GA, PA; FGA, FTA | share of lines that are grouped, or parsed, correctly; the same as F1 over templates |
| AC@1, AC@3 | share of faults whose true cause is ranked first, or among the first three |
| OWA, relative MAE | forecast error relative to a naive forecast; lower is better |

## Reproducing the figures

\`\`\`sh
npm run -s accuracy -- --held-out --data ROOT --score SCORE --out DIR
node bench/accuracy/page.ts DIR     # rewrites this page; its text is in bench/accuracy
\`\`\`

Neither the data (ROOT) nor the scorers (SCORE, Python 3 with numpy) are in this repository. The data is a subset of each source,
converted to the layout that the readers in \`bench/accuracy\` expect. To measure on your own files, use \`homeostat backtest\`.`;

function table(head: readonly string[], rows: readonly string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

/** Lines of at most 120 characters. */
function wrapped(text = ''): string {
  return text.replace(/(.{1,120})(?: |$)/g, '$1\n').trimEnd();
}

function section({ title, protocol, heldOut, shortfall }: AccuracyChapter): string[] {
  return [`## ${title}`, wrapped(protocol), wrapped(heldOut), wrapped(shortfall)];
}

function figureRows({ title }: AccuracyChapter, comparison: HeldOutComparison | undefined): string[][] {
  const data = title.replace(/:.*/, '');
  if (comparison === undefined) return [[data, 'not measured', '', '', '']];
  return comparison.figures.map(({ name, heldOut, fitted, peers }, index) => [
    index === 0 ? data : '',
    name,
    formatFigure(heldOut),
    formatFigure(fitted),
    peers,
  ]);
}

function page(comparisons: readonly HeldOutComparison[]): string {
  const byTitle = new Map(comparisons.map((comparison) => [comparison.title, comparison]));
  const rows = accuracyChapters.flatMap((chapter) => figureRows(chapter, byTitle.get(chapter.title)));
  const head = ['Data', 'Measure', 'Held out', 'Fitted', 'Published or baseline'];
  const parts = [preface, table(head, rows), method, ...accuracyChapters.flatMap(section)];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

const files = process.argv.slice(2).map((dir) => path.join(dir, 'held-out.json'));
if (files.length === 0) {
  console.error('usage: node bench/accuracy/page.ts DIR...');
  process.exitCode = 2;
} else {
  writeFileSync(docFile, page(files.flatMap((file) => JSON.parse(readFileSync(file, 'utf8')) as HeldOutComparison[])));
}
