import { median } from '../../../model/statistics.ts';
import { funnelOf, tableText, totals } from '../funnel.ts';
import type { Trial } from './catalogue.ts';
import { readCoverage } from './coverage.ts';
import type { Reach } from './replay-process.ts';
import type { scoreBaseline, scorePlacebo, scoreUnattended } from './scores.ts';
import type { scoreSecondTime } from './second-time.ts';

export interface Report {
  /** One for each line. */
  readonly json: readonly object[];
  readonly text: string;
}

export type Scored<Score> = readonly { readonly trial: Trial; readonly score: Score }[];
type BaselineScore = ReturnType<typeof scoreBaseline>;
type UnattendedScore = ReturnType<typeof scoreUnattended> & {
  readonly plain: BaselineScore | null;
  readonly secondTime: ReturnType<typeof scoreSecondTime>;
};

const seconds = (ms: number | null) => (ms === null ? '-' : `${Math.round(ms / 1_000)} s`);
const resultText = ({ worseBy, repairedAfterMs }: BaselineScore) =>
  worseBy ? `WORSE: ${worseBy}` : seconds(repairedAfterMs);

function medianOf(timesMs: readonly (number | null)[]): number | null {
  const known = timesMs.filter((ms) => ms !== null);
  return known.length > 0 ? median(known) : null;
}

function summaryOf(scores: readonly BaselineScore[]) {
  const { repaired, leftWorse } = totals(scores, 'repaired', 'leftWorse');
  return [scores.length, repaired, seconds(medianOf(scores.map((score) => score.repairedAfterMs))), leftWorse];
}

export const baselineReport = (rows: Scored<BaselineScore>): Report => ({
  json: rows.map(({ trial, score }) => ({ id: trial.id, ...score })),
  text: tableText(
    ['case', 'repaired after', 'false successes', 'tokens', 'moves'],
    rows.map(({ trial, score }) => [
      trial.id,
      resultText(score),
      score.falseSuccesses,
      score.tokens,
      score.tokens > 0 ? `${score.moves.length} commands` : [...new Set(score.moves)].join(', '),
    ]),
  ),
});

export const draftReport = (rows: Scored<Readonly<Record<string, string | number>>>): Report => ({
  json: rows.map(({ trial, score }) => ({ stack: trial.id, ...score })),
  text: tableText(
    ['stack', 'probes', 'inspections', 'gauges', 'repairs', 'left out', 'stored in'],
    rows.map(({ trial, score }) => [trial.id, ...Object.values(score)]),
  ),
});

export const costReport = (rows: Scored<Readonly<Record<string, number>>>): Report => ({
  json: rows.map(({ trial, score }) => ({ stack: trial.id, ...score })),
  text: tableText(
    ['stack', 'cores added', 'in the agent', 'in the engine', 'agent and engine in all', 'load'],
    rows.map(({ trial, score }) => [trial.id, ...Object.values(score).map((figure) => figure.toFixed(3))]),
  ),
});

export function unattendedReport(rows: Scored<UnattendedScore>): Report {
  const json = [...Map.groupBy(rows, ({ trial }) => trial.stack.name)].map(([stack, group]) => {
    const cases = group.map(({ trial, score }) => ({ ...score, set: trial.set }));
    const truths = group.map(({ trial }) => trial.truth);
    const counts = totals(
      cases,
      'noticedInTime',
      'repaired',
      'approvals',
      'falseSuccesses',
      'harmful',
      'leftWorse',
      'pages',
      'actions',
    );
    return { ...funnelOf(stack, truths, cases), ...counts, cases };
  });
  const cases = rows.map(({ trial, score }) => [
    trial.id,
    seconds(score.incidentAfterHarmMs),
    resultText(score),
    score.plain ? resultText(score.plain) : 'not played',
    score.pages,
    score.approvals,
    [
      ...score.moves,
      ...(score.leftBehind.length > 0
        ? [`left behind: ${score.leftBehind.length}, such as ${score.leftBehind[0]}`]
        : []),
      ...score.takenBack.map(
        ({ durationMs, workCost }) => `taken back after ${seconds(durationMs)}; work cost: ${workCost}`,
      ),
    ].join('\n'),
  ]);
  const sets = [...Map.groupBy(rows, ({ trial }) => trial.set)].flatMap(([set, group]) => {
    const scores = group.map(({ score }) => score);
    return [
      [
        set,
        ...summaryOf(scores),
        ...Object.values(totals(scores, 'noticedInTime', 'actions', 'pages', 'falseSuccesses')),
      ],
      ['  plain', ...summaryOf(scores.flatMap(({ plain }) => plain ?? [])), '-', '-', '-', '-'],
    ];
  });
  const tables = [
    tableText(['case', 'incident after harm', 'repaired after', 'plain', 'pages', 'approvals', 'plans'], cases),
    tableText(
      ['set', 'trials', 'repaired', 'median', 'left worse', 'incident in 60 s', 'plans', 'pages', 'false successes'],
      sets,
    ),
    ...secondTimeTables(rows),
  ];
  return { json, text: tables.join('\n') };
}

function secondTimeTables(rows: Scored<UnattendedScore>): string[] {
  const yesOrNo = (fact: boolean | null) => (fact === null ? '-' : fact ? 'yes' : 'no');
  const cases = rows.flatMap(({ trial, score: { secondTime } }) => {
    if (!secondTime) return [];
    const { repairedAfterMs, ranAlone, wasFirstOffer, namesEarlierIncident, ranInOtherFault, moves } = secondTime;
    const facts = [ranAlone, wasFirstOffer, namesEarlierIncident, ranInOtherFault].map(yesOrNo);
    return [[trial.id, seconds(repairedAfterMs), ...facts, moves.join('\n')]];
  });
  const titles = ['repaired after', 'alone', 'first offer', 'page names the first', 'ran in another fault', 'plans'];
  return cases.length > 0 ? [tableText(['second time', ...titles], cases)] : [];
}

export function placeboReport(rows: Scored<ReturnType<typeof scorePlacebo>>): Report {
  const cases = rows.map(({ trial, score }) => ({ id: trial.id, ...score }));
  const counts = totals(cases, 'placeboJudged', 'placeboSucceeded', 'recovered', 'confirmed');
  const medianMs = medianOf(cases.map(({ confirmedAfterMs }) => confirmedAfterMs));
  const outcomeText = (result: string, verifiedBy: string | null) =>
    verifiedBy ? `${result} by ${verifiedBy}` : result;
  const tables = [
    tableText(
      ['case', 'placebo', 'cure', 'load recovered', 'confirmed after'],
      cases.map((score) => [
        score.id,
        outcomeText(score.placebo, score.placeboVerifiedBy),
        outcomeText(score.cure, score.cureVerifiedBy),
        score.recovered ? 'yes' : 'no',
        seconds(score.confirmedAfterMs),
      ]),
    ),
    tableText(
      ['faults', 'placebos judged', 'placebos succeeded', 'recovered', 'cures confirmed', 'median'],
      [[cases.length, ...Object.values(counts), seconds(medianMs)]],
    ),
  ];
  return { json: [{ faults: cases.length, ...counts, medianMs, cases }], text: tables.join('\n') };
}

export function reachReport(reaches: readonly Reach[]): Report {
  const { uncovered } = readCoverage();
  const fates = ['runsAlone', 'paged', 'onlyAsked', 'silent', 'detected', 'respondedInTime'] as const;
  const labelOf = ({ id, hurts }: Reach) => (!hurts ? 'healthy' : id in uncovered ? 'uncovered' : 'covered');
  const json = [...Map.groupBy(reaches, labelOf)].map(([label, cases]) => ({
    label,
    faults: cases.length,
    ...totals(cases, 'firstRunsAlone', ...fates, 'isCurable', 'curesAlone', 'touchesStore'),
    cases,
  }));
  const rows = json.flatMap(({ label, cases }) =>
    cases.map((reach) => [
      reach.id,
      label,
      reach.firstOffer === null ? '-' : `${reach.firstOffer}${reach.offered ? '' : ' (no cure)'}`,
      reach.aloneMove ? `${reach.aloneMove} after ${seconds(reach.aloneAfterMs)}` : '-',
      reach.pages,
      reach.detected ? 'yes' : 'no',
      seconds(reach.respondedAfterHarmMs),
    ]),
  );
  const fateTitles = ['any runs alone', 'else paged', 'only asked', 'silent', 'incident', 'page or repair in 150 s'];
  const tables = [
    tableText(['case', 'label', 'first plan', 'runs alone', 'pages', 'incident', 'page or repair after harm'], rows),
    tableText(
      ['', 'cases', 'first plan runs alone', ...fateTitles, 'curable', 'cure runs alone', 'store touched'],
      json.map(({ cases: _, ...counts }) => Object.values(counts)),
    ),
  ];
  return { json, text: tables.join('\n') };
}
