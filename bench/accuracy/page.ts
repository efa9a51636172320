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

This page scores the agent's algorithms for anomaly detection, log parsing, root cause analysis and forecasting on public data sets, and
compares them with published results.

**Expect lower scores on your own data.** The algorithms were developed on the files below, and several sets are small. On files that
were never used in development, root cause analysis, alerting and log parsing all scored clearly lower than they do here.

## What decides in the live loop

Most algorithms on this page play only a small part in a running agent. Its decisions come mainly from the following rules, which the pages
on [recorded faults](fault-benchmark.md) and [failure prediction](prediction.md) score:

- **Incidents** open for faults that an engine reports or a program's profile describes, for thresholds on service metrics and counters,
  and for SLO violations. They also open for anomalies (robust z-scores and CUSUM), and for a resource that is running out.
- **Causes** come from rules and from one ranking of the suspects. The weights of that ranking were set by hand, except that those for
  evidence from traces were learned.

| Data sets on this page | What a running agent does with the algorithm |
| --- | --- |
| NAB, SMD, ASD, cloud monitoring | It watches the one-minute averages of up to 32 series or machines for anomalies. An anomaly opens an incident only if an SLO's metric is also moving towards its threshold. |
| loghub-2k | It groups similar log lines, which then serve as evidence. |
| PetShop, Train Ticket | It names the service at fault, but only if it receives traces. |
| M4, request rates | It forecasts the load for capacity planning. |
| Backblaze | It warns that a disk may fail, but neither pages nor acts. |

## Scores

The table is from version ${version}. [Method](#method) explains its columns and measures. The figures for alternative settings in the
sections further down are from before 0.3.0.`;
const method = `## Method

- In the column **Held out**, each file is scored with settings that were chosen on the other files. Depending on the data set, a file is
  one machine, one system's log or one type of fault.
- The column **Fitted** gives the score of the shipped settings, on the same files on which they were chosen.
- The last column names other methods with their scores.
- Only numeric settings can be held out. Rules and constants that were written with all files in view inflate both columns. The section
  on each data set names them ([ADR 42](../adr/0042-held-out-accuracy.md)).
- Published results were measured under their authors' conditions.

| Measure | Meaning |
| --- | --- |
| NAB score | It is 100 for a perfect detector, and 0 for one that never alarms. Its three variants weigh false positives and false negatives differently. |
| event F1 | This is the F1 score over the labelled events. "At own alerts" means that the detector chose its own alert threshold. |
| threshold in hindsight | The baseline was given the threshold that scores best on the test data. |
| VUS-PR | This is the volume under the precision-recall surface, which needs no threshold. Higher is better. |
| GA, PA | These are the shares of log lines that are grouped correctly (GA) and parsed correctly (PA). |
| FGA, FTA | These are F1 scores for grouping (FGA) and parsing (FTA), counted over log templates instead of lines. |
| AC@1, AC@3 | These are the shares of faults whose true cause is ranked first, and among the first three. |
| OWA, relative MAE, MASE | These are forecast errors relative to a naive forecast. Lower is better. |
| sMAPE | This is the symmetric mean absolute percentage error of a forecast. Lower is better. |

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
