/**
 * `node bench/accuracy/page.ts DIR...`: writes docs/accuracy.md from what `npm run -s accuracy -- --held-out` left in DIR
 * (of several, the last that has a set counts) and from the prose in bench/accuracy/chapters.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { chapters } from './chapters/all.ts';
import type { Chapter } from './chapters/chapter.ts';
import { type Comparison, cells, columns, type Figure } from './comparison.ts';

const docFile = path.join(import.meta.dirname, '..', '..', 'docs', 'accuracy.md');
const preface = `# Accuracy on labelled public data

**Held out**: each file (machine, log system, fault type) is judged with settings chosen on the others. **Fitted**: the
shipped settings, on the files on which they were chosen. A loss of more than 5 % and more than one case is marked as a
setting that learned the files. Only what a program chooses can be held out: rules and constants that were written while
looking at all files flatter both columns, and each chapter says which. **Stricter** is from a single trial in which
such a rule was left to the folds as well, or taken out: other files may well give that, or less. Published results
were taken under their authors' conditions. How well stated probabilities hold is told in [feedback](feedback.md).`;
const origin = `Do not edit this page. With the data in ROOT and the outside scorers (Python 3 with numpy) in SCORE, it is made by
\`npm run -s accuracy -- --held-out --data ROOT --score SCORE --out DIR && node bench/accuracy/page.ts DIR\`.`;

function table(head: readonly string[], rows: readonly string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

/** Lines of at most 120 characters. */
function wrapped(text = ''): string {
  return text.replace(/(.{1,120})(?: |$)/g, '$1\n').trimEnd();
}

function section(chapter: Chapter, comparison: Comparison | undefined): string[] {
  const heading = [`## ${chapter.title}`, wrapped(chapter.protocol)];
  if (comparison === undefined) return [...heading, 'Not measured.'];
  const rows = comparison.figures.map((figure) => [...cells(figure), figure.peers]);
  const prose = [chapter.heldOut, comparison.chosen.join(' '), chapter.shortfall];
  return [...heading, table([...columns, 'published or baseline'], rows), ...prose.map((text) => wrapped(text))];
}

function page(comparisons: readonly Comparison[]): string {
  const byTitle = new Map(comparisons.map((comparison) => [comparison.title, comparison]));
  const headline = chapters.flatMap(({ title, measures }) => {
    const stricter = (figure: Figure) => measures.find(({ name }) => name === figure.name)?.stricter ?? '';
    const withGoal = byTitle.get(title)?.figures.filter((figure) => figure.goal !== undefined) ?? [];
    return withGoal.map((figure, at) => [at === 0 ? title.split(':')[0]! : '', ...cells(figure), stricter(figure)]);
  });
  const sections = chapters.flatMap((chapter) => section(chapter, byTitle.get(chapter.title)));
  return `${[preface, table(['set', ...columns, 'stricter'], headline), origin, ...sections].filter(Boolean).join('\n\n')}\n`;
}

const files = process.argv.slice(2).map((dir) => path.join(dir, 'held-out.json'));
if (files.length === 0) {
  console.error('usage: node bench/accuracy/page.ts DIR...');
  process.exitCode = 2;
} else {
  writeFileSync(docFile, page(files.flatMap((file) => JSON.parse(readFileSync(file, 'utf8')) as Comparison[])));
}
