import { sum } from '../../model/statistics.ts';
import { secondMs } from '../../model/time.ts';
import { tableText } from '../faults/funnel.ts';
import type { Evidence } from './evidence.ts';
import { type CaseScore, leadMsMin } from './score.ts';

const goals = { leaks: 12, warned: 10, prevented: 6 };

const seconds = (ms: number | null) => (ms === null ? '-' : `${Math.round(ms / secondMs)} s`);

export function totalsOf(scores: readonly CaseScore[]) {
  const { leak: leaks = [], 'look-alike': healthy = [] } = Object.groupBy(scores, ({ kind }) => kind);
  const namesOf = (some: readonly CaseScore[]) => some.map(({ name }) => name);
  return {
    leaks: leaks.length,
    warned: leaks.filter(({ isWarnedInTime }) => isWarnedInTime).length,
    prevented: leaks.filter(({ isPrevented }) => isPrevented).length,
    lookAlikes: healthy.length,
    paged: healthy.filter(({ pages }) => pages > 0).length,
    noticed: healthy.filter(({ warning, pages }) => warning !== null && pages === 0).length,
    actedOn: healthy.filter(({ actions }) => actions.length > 0).length,
    /** Cases that did not behave as they are described, though nothing touched them. */
    unsound: namesOf(
      scores.filter(
        ({ kind, actions, failed, failedAfterMs }) =>
          actions.length === 0 && (kind === 'leak' ? failedAfterMs === null : failed > 0),
      ),
    ),
  };
}

export function scoresText(scores: readonly CaseScore[]): string {
  const head = ['case', 'kind', 'first warning', 'ahead', 'first failure', 'failed', 'pages', 'actions', 'prevented'];
  const rows = scores.map(({ warning, ...score }) => [
    `${score.group} ${score.name}`,
    score.kind,
    warning ? `${warning.kind} at ${seconds(warning.afterMs)}` : '-',
    seconds(score.leadMs),
    seconds(score.failedAfterMs),
    score.failed,
    score.pages,
    [...new Set(score.actions)].join('\n'),
    score.isPrevented ? 'yes' : '',
  ]);
  const { leaks, warned, prevented, lookAlikes, paged, noticed, actedOn, unsound } = totalsOf(scores);
  return [
    tableText(head, rows),
    // A warning of the wrong resource would score too, and only a reader can tell.
    ...scores.flatMap(({ name, resource, warning }) => (warning ? `${name} (${resource}): ${warning.title}` : [])),
    '',
    `Warned of at least ${seconds(leadMsMin)} ahead: ${warned} of ${leaks} leaks; the goal is ${goals.warned} of ${goals.leaks}.`,
    `Prevented with no page and no failed work: ${prevented} of ${leaks}; the goal is ${goals.prevented} of ${goals.leaks}.`,
    `Look-alikes that paged: ${paged} of ${lookAlikes}; the goal is 0. Only a notice: ${noticed}. Acted on: ${actedOn}.`,
    ...(unsound.length > 0 ? [`Left alone, these leaks did not fail, or look-alikes did: ${unsound.join(', ')}.`] : []),
  ].join('\n');
}

export function costsOf(runs: readonly Evidence[]) {
  return {
    setUpTokens: sum(runs.map(({ tokens }) => tokens.setUp)),
    runTokens: sum(runs.map(({ tokens }) => tokens.run)),
    loadAverage: sum(runs.map(({ loadAverage }) => loadAverage)) / runs.length,
  };
}

export function costsText(runs: readonly Evidence[]): string {
  const { setUpTokens, runTokens, loadAverage } = costsOf(runs);
  return `Tokens: ${setUpTokens} for the set-up, and ${runTokens} while watching. Load average: ${loadAverage.toFixed(1)}.`;
}
