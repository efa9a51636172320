import type { CommandObservation } from '../../../model/observation.ts';
import { type CommandResults, shapeOfLine } from '../../monitor/command-results.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { ago } from './figures.ts';
import type { BriefScope, Fact } from './scope.ts';

const lineCharsMax = 220;
/** Of one output in one fact. */
const outputCharsMax = 560;
const factsPerInspectionMax = 3;

/**
 * What the owner's accepted probes, inspections and gauges show. The order of importance is: the failing probes, how each
 * inspection has changed, the gauges, further changed lines, and what has not changed.
 */
export function commandsSection(scope: BriefScope): Fact[] {
  const { monitor, workloadIds, mayInspect, mayRead } = scope;
  if (!mayInspect) return [];
  const applications = new Set(workloadIds.map((id) => applicationOf(monitor, id)));
  const shown = [...monitor.commands.values()].filter(
    ({ last: { entity } }) => applications.has(applicationOf(monitor, entity.id)) && mayRead(entity),
  );
  const { probes = [], inspections = [], gauges = [] } = Object.groupBy(shown, ({ last }) => last.list);
  const { advice } = scope.agent.options;
  // Without this consent a model is told only which probes fail.
  if (advice && !advice.writesRepairs)
    return probes.flatMap((results) => describeProbe(scope, results, 'withheld')).map((text) => ({ text }));
  const compared = inspections
    .map((results) => compare(scope, results))
    .sort((a, b) => b.change - a.change)
    .map(({ change, texts }, index) => ({ change, facts: texts.map((text): Fact => ({ text, place: 1 + index })) }));
  const factsOf = (isChanged: boolean, from: number, to?: number) =>
    compared.flatMap(({ change, facts }) => (change > 0 === isChanged ? facts.slice(from, to) : []));
  const fullest = gauges
    .sort((a, b) => shareOf(b.last) - shareOf(a.last))
    .map((results): Fact => ({ text: describeGauge(scope, results), place: 1 + compared.length }));
  return [
    ...probes.flatMap((results) => describeProbe(scope, results)).map((text) => ({ text, place: 0 })),
    ...factsOf(true, 0, 1),
    ...fullest.slice(0, 3),
    ...factsOf(true, 1),
    ...factsOf(false, 0, 1),
    ...fullest.slice(3),
    ...factsOf(false, 1),
  ];
}

const titleOf = (scope: BriefScope, kind: string, { name, entity, purpose }: CommandObservation): string =>
  `${kind} ${name} in ${entity.id} (${scope.quote(purpose, 140)})`;

/** Joins lines into pieces that each fit into one fact. */
function piecesOf(scope: BriefScope, lines: readonly string[], charsMax = outputCharsMax): string[] {
  const pieces: string[] = [];
  for (const line of lines.map((text) => scope.quote(text, lineCharsMax))) {
    const last = pieces.at(-1);
    if (last !== undefined && last.length + line.length < charsMax) pieces[pieces.length - 1] = `${last} ⏎ ${line}`;
    else pieces.push(line);
  }
  return pieces;
}

const suspectProbeStates = {
  missing: 'fails, but is suspect and shows no harm',
  'work-is-good':
    'FAILS while the counted work is good: either the probe is broken, or it tests work that the counts hide',
} as const;

function describeProbe(scope: BriefScope, { last, suspicion }: CommandResults, withheld?: string): string[] {
  if (last.result === 'passed') return [];
  const state = suspicion
    ? suspectProbeStates[suspicion]
    : last.result === 'unknown'
      ? 'could not be started'
      : 'FAILS; it is only sent from there, and the fault may be anywhere';
  const output = withheld ?? piecesOf(scope, last.lines.slice(-5)).at(-1) ?? 'none';
  const why = scope.quote(last.problem ?? '', 100);
  return [`${titleOf(scope, 'probe', last)} ${state}. ${ago(scope, last.observedAtMs)}: ${why}; output: ${output}`];
}

const shareOf = ({ gauge }: CommandObservation): number => (gauge ? gauge.used / gauge.limit : -1);

function describeGauge(scope: BriefScope, { last: run, readings: [first] }: CommandResults): string {
  const { gauge, problem = '', observedAtMs } = run;
  const value = gauge ? `${gauge.used} of ${gauge.limit}` : `no reading (${scope.quote(problem, 100)})`;
  const was = first && first.used !== gauge?.used ? `; it was ${first.used} ${ago(scope, first.atMs)}` : '';
  return `${titleOf(scope, 'gauge', run)}, ${ago(scope, observedAtMs)}: ${value}${was}`;
}

const outputOf = ({ lines, problem }: CommandObservation): string[] =>
  [...(problem === undefined ? [] : [`(${problem})`]), ...lines].filter((line) => line.trim() !== '');

/** The lines that the other output lacks, with those first that differ in more than their numbers. */
function linesOnlyIn(lines: readonly string[], others: readonly string[]) {
  const shapes = new Set(others.map(shapeOfLine));
  const own = lines.filter((line) => !others.includes(line));
  const reworded = own.filter((line) => !shapes.has(shapeOfLine(line)));
  return {
    lines: [...reworded, ...own.filter((line) => shapes.has(shapeOfLine(line)))],
    isReworded: reworded.length > 0,
  };
}

/** `change` is 2 if words have changed, 1 if only numbers have or if nothing is there to compare with, and otherwise 0. */
function compare(scope: BriefScope, { last, healthy }: CommandResults): { change: number; texts: string[] } {
  const title = titleOf(scope, 'inspection', last);
  const before = healthy.findLast(({ observedAtMs }) => observedAtMs < scope.onsetMs);
  const now = outputOf(last);
  const facts = (opening: string, lines: readonly string[], charsMax?: number) => {
    const [first = 'no output', ...rest] = piecesOf(scope, lines, charsMax);
    const more = rest.map((piece) => `inspection ${last.name}, continued: ${piece}`);
    return [`${title} ${opening}: ${first}`, ...more].slice(0, factsPerInspectionMax);
  };
  const when = ago(scope, last.observedAtMs);
  if (last.observedAtMs < scope.onsetMs) return { change: 0, texts: facts(`last ran before the fault, ${when}`, now) };
  if (before === undefined) return { change: 1, texts: facts(`has no healthy output; now (${when})`, now) };
  const [added, gone] = [linesOnlyIn(now, outputOf(before)), linesOnlyIn(outputOf(before), now)];
  if (added.lines.length + gone.lines.length === 0)
    return { change: 0, texts: facts(`is as when healthy, ${when}`, now) };
  // The lines that have stayed, such as a table's heading, follow the new ones.
  const stayed = now.filter((line) => !added.lines.includes(line));
  const [was = added.lines.length === now.length ? 'no output' : 'no other lines'] = piecesOf(scope, gone.lines, 260);
  const opening = `CHANGED; healthy (${ago(scope, before.observedAtMs)}): ${was}; now (${when})`;
  return {
    change: added.isReworded || gone.isReworded ? 2 : 1,
    texts: facts(opening, [...added.lines, ...stayed], outputCharsMax - was.length + 40),
  };
}
