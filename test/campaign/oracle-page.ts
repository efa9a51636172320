import { lossText } from '../../chaos/suite/lost-bars.ts';
import type { PlayedTask } from '../../chaos/suite/task.ts';
import { table } from '../../tools/reference/markdown.ts';

/** What anybody may lose less than the oracle: it leaves out an act that saves no more than this, ms of SLO. */
export const toleranceMs = 3_000;

const preface = (seed: number) => `# What could be done

Made by \`npm run -s campaign:limit -- --write\`; do not edit. \`homeostat chaos run ... --agent oracle\` knows every fault from
the moment at which it begins, tries every action of the [catalogue](reference/actions.md) on copies of the run, and does
what loses least SLO time without harm. No agent can do better, and what it does is the list of playbooks to have. Seed ${seed}.`;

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
    '## Acts, and where they help',
    table(
      ['Act', 'Scenarios'],
      acts.map(([action, used]) => [`\`${action}\``, used.map(({ scenario }) => scenario).join(', ')]),
    ),
    '## SLO time lost, and what was done',
    table(
      ['Scenario', 'Nobody there', 'Ordinary automation', 'Oracle', 'What it did'],
      touched.map(({ scored, story }) => [
        scored.scenario,
        ...[scored.sloMsLostNoAgent, scored.sloMsLostReactive!, scored.sloMsLost].map(lossText),
        story.join('<br>'),
      ]),
    ),
    `Left alone, because nothing would have been better: ${left.map(({ scored }) => scored.scenario).join(', ')}.`,
  ].join('\n\n')}\n`;
}
