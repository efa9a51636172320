import Table from 'cli-table3';
import type { Suspect } from '../../agent/analyze/diagnose/ranking.ts';
import { sum } from '../../model/statistics.ts';
import type { scoreBaselines } from './baselines.ts';
import type { LiveResult } from './live-case.ts';
import type { Noise } from './noise.ts';
import type { Truth } from './recording.ts';
import { type Score, stages } from './score.ts';

export interface ReplayResult extends Score, Noise, ReturnType<typeof scoreBaselines> {
  /** The suspects of the last ranking up to the first offer, or the end; empty if none was made after the fault. */
  readonly ranking: readonly Suspect[];
}

export const totals = <Key extends string>(rows: readonly Record<NoInfer<Key>, number | boolean>[], ...keys: Key[]) =>
  Object.fromEntries(keys.map((key) => [key, sum(rows.map((row) => Number(row[key])))])) as Record<Key, number>;

export const funnelOf = (stack: string, truths: readonly Truth[], cases: readonly Score[]) => ({
  stack,
  faults: totals(truths, 'hurts').hurts,
  curable: totals(truths, 'isCurable').isCurable,
  ...totals(cases, ...stages, 'falseIncidents', 'incidents'),
});

const pageDueMs = 150_000;

/** One fault should open one incident and send at most one page, and a healthy run should page nobody. */
function noiseTotals(truths: readonly Truth[], cases: readonly ReplayResult[]) {
  const withFaults = (count: number) =>
    cases.filter(({ id }) => truths.some((truth) => truth.id === id && truth.faults.length === count));
  return {
    singleFaults: withFaults(1).length,
    oneIncidentOnePage: withFaults(1).filter(({ opened, pages }) => opened === 1 && pages <= 1).length,
    pagedInTime: cases.filter(({ pagedAfterHarmMs }) => (pagedAfterHarmMs ?? Infinity) <= pageDueMs).length,
    healthyPages: totals(withFaults(0), 'pages').pages,
    ...totals(cases, 'retitled'),
  };
}

export const replayFunnel = (stack: string, truths: readonly Truth[], cases: readonly ReplayResult[]) => ({
  ...funnelOf(stack, truths, cases),
  ...noiseTotals(truths, cases),
  baselines: {
    zScore: totals(
      cases.map(({ zScore }) => zScore),
      'located',
    ),
    undoOrRestart: totals(
      cases.map(({ undoOrRestart }) => undoOrRestart),
      'located',
      'offered',
    ),
  },
  cases,
});

const agree = (live: Score, replayed: Score): boolean =>
  live.id === replayed.id && live.culprit === replayed.culprit && live.firstOffer === replayed.firstOffer;

export const liveFunnel = (
  stack: string,
  truths: readonly Truth[],
  cases: readonly LiveResult[],
  replays: readonly Score[],
) => ({
  ...funnelOf(stack, truths, cases),
  ...totals(cases, 'repaired', 'approvals', 'falseSuccesses', 'harmful'),
  sameAsReplay: cases.filter((live) => replays.some((replayed) => agree(live, replayed))).length,
  cases,
});

export function tableText(head: string[], rows: (string | number)[][]): string {
  const table = new Table({ head, style: { head: [], border: [], compact: true } });
  table.push(...rows);
  return table.toString();
}

export function funnelText(funnel: ReturnType<typeof replayFunnel | typeof liveFunnel>): string {
  const cases = funnel.cases.map((score) => [
    score.id,
    stages.findLast((stage) => score[stage]) ?? '-',
    score.culprit ?? '-',
    score.firstOffer ?? '-',
    score.falseIncidents,
  ]);
  const head = ['', ...stages, 'false incidents'];
  const agent = ['agent', ...stages.map((stage) => funnel[stage]), funnel.falseIncidents];
  const rows = [agent];
  if ('baselines' in funnel) {
    const { zScore, undoOrRestart } = funnel.baselines;
    rows.push(
      ['largest z-score', '-', zScore.located, '-', '-'],
      ['undo or restart', '-', undoOrRestart.located, undoOrRestart.offered, '-'],
    );
  } else {
    head.push('repaired', 'approvals', 'false successes', 'harmful', 'same as replay');
    agent.push(funnel.repaired, funnel.approvals, funnel.falseSuccesses, funnel.harmful, funnel.sameAsReplay);
  }
  return [
    `${funnel.stack}: ${funnel.faults} faults, ${funnel.curable} curable`,
    tableText(['case', 'reached', 'blamed', 'first offer', 'false incidents'], cases),
    tableText(head, rows),
    ...('singleFaults' in funnel
      ? [
          `${funnel.oneIncidentOnePage} of ${funnel.singleFaults} single faults opened one incident and sent at most one page; ` +
            `${funnel.pagedInTime} faults paged within ${pageDueMs / 1_000} s of the harm; ` +
            `${funnel.retitled} titles changed after a confirmation; healthy runs sent ${funnel.healthyPages} pages`,
        ]
      : []),
  ].join('\n');
}
