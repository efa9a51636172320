import { lossText } from '../../chaos/suite/lost-bars.ts';
import type { PlayedTask } from '../../chaos/suite/task.ts';
import { table } from '../../tools/reference/markdown.ts';

/** What anybody may lose less than the oracle: it leaves out an act that saves no more than this, ms of SLO. */
export const toleranceMs = 3_000;

const preface = (seed: number) => `# Oracle: the best achievable result

\`homeostat chaos run ... --agent oracle\` knows each fault from its onset, tries every action of the [catalogue](reference/actions.md) on
copies of the run, and takes those that lose the least SLO time without harm. It is the baseline for the [chaos suite](chaos.md).
\`npm run -s campaign:limit -- --write\` generates this page. Seed ${seed}.`;

/** docs/oracle.md */
export function oraclePage(played: readonly PlayedTask[]): string {
  const faulty = played.filter(({ scored }) => scored.mitigated !== null);
  const [touched, left] = [true, false].map((isTouched) =>
    faulty.filter(({ scored }) => scored.actionLog.length > 0 === isTouched),
  ) as [PlayedTask[], PlayedTask[]];
  const uses = touched.flatMap(({ scored }) =>
    [...new Set(scored.actionLog.map(({ action }) => action))].map((action) => ({ action, scenario: scored.scenario })),
  );
  const acts = [...Map.groupBy(uses, ({ action }) => action)].toSorted(([, a], [, b]) => b.length - a.length);
  return `${[
    preface(played[0]!.scored.seed),
    '## Actions, and the scenarios in which they help',
    table(
      ['Action', 'Scenarios'],
      acts.map(([action, used]) => [`\`${action}\``, used.map(({ scenario }) => scenario).join(', ')]),
    ),
    '## SLO time lost, and the oracle’s actions',
    table(
      ['Scenario', 'No agent', 'Ordinary automation', 'Oracle', 'Its actions'],
      touched.map(({ scored, story }) => [
        scored.scenario,
        ...[scored.sloMsLostNoAgent, scored.sloMsLostReactive!, scored.sloMsLost].map(lossText),
        story.join('<br>'),
      ]),
    ),
    `No action improves these scenarios: ${left.map(({ scored }) => scored.scenario).join(', ')}.`,
  ].join('\n\n')}\n`;
}
