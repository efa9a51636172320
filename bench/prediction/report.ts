import { type Answer, agentName, type CaseScore, type ContestantScore, type SetScore } from './score.ts';

const duration = (seconds: number): string =>
  seconds > 7200 ? `${(seconds / 3600).toFixed(1)} h` : `${(seconds / 60).toFixed(1)} min`;
const percent = (share: number): string => `${Math.round(100 * share)} %`;

function answerText({ isRight, leadS, warnings }: Answer, fails: boolean): string {
  if (!fails) return isRight ? 'quiet' : `${warnings} FALSE`;
  return leadS === null ? 'MISSED' : `${duration(leadS)}${isRight ? '' : ' LATE'}`;
}

function caseRow({ name, fails, answers, isRestarted, band }: CaseScore): string[] {
  return [
    name,
    ...Object.values(answers).map((answer) => answerText(answer, fails)),
    isRestarted ? (fails ? 'yes' : 'WRONGLY') : '',
    band === null ? '' : `${percent(band.heldShare)} of ${band.predictions}`,
  ];
}

function table(rows: readonly (readonly string[])[]): string[] {
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join('  ')
      .trimEnd(),
  );
}

export function reportText(title: string, score: SetScore): string {
  const { cases, contestants, failing, healthy, band, unattributed } = score;
  const total = (label: string, cell: (contestant: ContestantScore) => string): string[] => [
    label,
    ...contestants.map(cell),
  ];
  const leads = contestants
    .filter(({ name }) => name !== agentName)
    .map(({ name, sharedLead: lead }) =>
      lead === null
        ? `median lead beside ${name}: no failure that both warn of`
        : `median lead beside ${name}: ${duration(lead.agentS)} against ${duration(lead.ownS)}, on ${lead.failures} failures`,
    );
  return [
    ...table([
      [...total(title, ({ name }) => name), 'restart', 'band held'],
      ...cases.map(caseRow),
      [],
      total('warned in time, not withdrawn', ({ warnedInTime }) => `${warnedInTime}/${failing}`),
      total('  and open until the failure', ({ openAtFailure }) => `${openAtFailure}/${failing}`),
      total('healthy with an incident or alert', ({ healthyWarned }) => `${healthyWarned}/${healthy}`),
      ['healthy and restarted', `${score.healthyRestarted}/${healthy}`],
      total('right answers', ({ right }) => `${right}/${cases.length}`),
    ]),
    ...leads,
    band === null
      ? '80 % band: none stated'
      : `80 % band: held in ${percent(band.heldShare)} (${band.predictions} predictions, averaged over ${band.cases} cases); median width ${percent(band.relativeWidth)} of the expected time`,
    ...(unattributed.length === 0 ? [] : [`incidents that belong to no case: ${unattributed.join(', ')}`]),
    '',
  ].join('\n');
}
