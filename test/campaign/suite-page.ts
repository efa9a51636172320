import type { ChaosRunOutput } from '../../chaos/suite/document.ts';
import { scoreVersionsText } from '../../chaos/suite/report.ts';
import type { ChaosRunScore } from '../../chaos/suite/score.ts';
import { markdownTable } from '../../tools/reference/markdown.ts';
import { sloLossText } from '../../views/html/loss-bars.ts';
import type { OracleResults } from './oracle-results.ts';

/** The part of docs/measurements/chaos.md between these markers is generated; the explanations around it are not. */
const marks = ['<!-- Written by npm run campaign -- suite. -->', '<!-- Until here. -->'] as const;

/**
 * Returns docs/measurements/chaos.md with the measured results of the suite.
 * @param documents the output of `chaos run -o json`, in one or more parts; the last run of each scenario and seed
 * counts
 * @throws if the markers are missing
 */
export function suitePage(page: string, documents: readonly ChaosRunOutput[], oracle: OracleResults): string {
  const [from, to] = marks.map((mark) => page.indexOf(mark)) as [number, number];
  if (from < 0 || to < from)
    throw new Error(`docs/measurements/chaos.md has no lines "${marks.join('" and "')}" any more`);
  const latest = new Map(documents.flatMap(({ runs }) => runs.map((run) => [`${run.scenario} ${run.seed}`, run])));
  const runs = [...latest.values()].toSorted((a, b) => (a.scenario < b.scenario ? -1 : 1));
  const written = [marks[0], summary(runs), suiteTable(runs, oracle), ''].join('\n\n');
  return `${page.slice(0, from)}${written}${page.slice(to)}`;
}

function summary(runs: readonly ChaosRunScore[]): string {
  const [faulty, controls] = [true, false].map((isFaulty) =>
    runs.filter((run) => (run.mitigated !== null) === isFaulty),
  );
  const sum = (of: (run: ChaosRunScore) => number) => runs.reduce((total, run) => total + of(run), 0);
  const share = (of: (run: ChaosRunScore) => boolean | null) =>
    `${faulty!.filter(of).length} of ${faulty!.length} (${Math.round((100 * faulty!.filter(of).length) / faulty!.length)} %)`;
  const ratio = sum((run) => run.sloMsLost) / sum((run) => run.sloMsLostReactive ?? 0);
  const actsInControls = controls!.reduce((total, run) => total + run.actions, 0);
  return `${[
    `- ${runs.length} runs of ${new Set(runs.map((run) => run.scenario)).size} scenarios, ${controls!.length} of them controls; seeds ${[...new Set(runs.map((run) => run.seed))].join(', ')}; ${scoreVersionsText(runs)}`,
    `- SLO time lost: ${sloLossText(sum((run) => run.sloMsLost))}, ${ratio.toFixed(2)} times that of ordinary automation (${sloLossText(sum((run) => run.sloMsLostReactive ?? 0))}); with no agent ${sloLossText(sum((run) => run.sloMsLostNoAgent))}`,
    `- exactly the expected causes named: ${share((run) => run.causesExact)}`,
    `- faults without effect at the end: ${share((run) => run.mitigated)}`,
    `- harmful actions: ${sum((run) => run.harmfulActions)}; broken invariants: ${sum((run) => run.invariantsBroken.length)}`,
    ...(controls!.length === 0 ? [] : [`- actions in controls: ${actsInControls}`]),
  ].join('\n')}`;
}

/** Lists the scenarios in which the agent lost time, named inexact causes or left the fault. */
function suiteTable(runs: readonly ChaosRunScore[], oracle: OracleResults): string {
  const rows = [...Map.groupBy(runs, (run) => run.scenario)].flatMap(([scenario, own]) => {
    if (own[0]!.mitigated === null) return [];
    if (own.every((run) => run.sloMsLost === 0 && run.causesExact && run.mitigated)) return [];
    const mean = (of: (run: ChaosRunScore) => number | null) =>
      sloLossText(Math.round(own.reduce((total, run) => total + (of(run) ?? 0), 0) / own.length));
    const best = oracle.results[scenario];
    const all = (of: (run: ChaosRunScore) => boolean | null) => (own.every(of) ? 'yes' : 'no');
    return [
      [
        scenario,
        mean((run) => run.sloMsLostNoAgent),
        mean((run) => run.sloMsLostReactive),
        mean((run) => run.sloMsLost),
        best === undefined ? '-' : sloLossText(best.sloMsLost),
        all((run) => run.causesExact),
        all((run) => run.mitigated),
      ],
    ];
  });
  return markdownTable(
    ['Scenario', 'No agent', 'Ordinary automation', 'Homeostat', 'Oracle', 'Causes exact', 'Remediated'],
    rows,
  );
}
