import { phrase, t, term } from '../model/messages/language.ts';
import type { SliStatus } from '../model/telemetry/application-work.ts';
import { countedText, durationText, formatTimeOfDay } from '../model/text.ts';
import type { AgentResourceUsage } from './agent-api.ts';
import { upcomingFailureHeadline } from './breaks-next/text.ts';
import { restOfSituation, withActionAfterCause } from './briefing.ts';
import { briefingLines } from './briefing-text.ts';
import { stateAndWorkText } from './entities/columns.ts';
import type { EntityRow } from './entities/types.ts';
import { modelLimitTexts, modelUsageText } from './model-usage.ts';
import { changeEndingText } from './outstanding.ts';
import type { LastAction, Overview } from './overview.ts';
import { columnLines, hanging, padToWidth } from './plain-text.ts';
import { proposalApprovalWarnings } from './proposal.ts';
import { safeShellArgument } from './query/next-steps.ts';
import type { RolloutView } from './rollout.ts';
import {
  hostUpdatesText,
  rolloutApprovalTerminalLines,
  rolloutHostDetail,
  rolloutHostsToShow,
  rolloutProgressText,
  rolloutStatusLines,
  rolloutWaveText,
} from './rollout-text.ts';
import { roughDuration } from './situation/chart.ts';
import { withOwnNames } from './situation/own-names.ts';
import { isMinorProblem } from './situation/situation.ts';
import { causeLines, idCells, impactText, otherOptionsOfStep, stepLines, type TextLayout } from './situation/text.ts';
import type { NextStep } from './situation/types.ts';
import { stringWidth } from './text-width.ts';
import { missingSliText, sliStateText, sliText, sliWarningTexts, unmeasuredText } from './work/text.ts';
import { shortNamer } from './work/workloads.ts';

const impactsMax = 3;
const rowsMax = 8;
/** With more causes, their evidence would push the first step off a small screen. */
const detailedCausesMax = 3;

/** The output of `homeostat status`: the leading incident with its next action, then the workloads and the rest. */
export function statusText(view: Overview, layout: TextLayout, showsAll = false): string {
  const { status, situation, briefing, rollout } = view;
  const { impacts, causes, steps, agentProblems } = restOfSituation(situation, briefing);
  const { width } = layout;
  const wrap = (texts: readonly string[] = []) => texts.flatMap((text) => hanging('', text, width));
  const problemLines = (isMinor: boolean) =>
    agentProblems
      .filter((problem) => problem.kind !== 'policy' && isMinorProblem(problem) === isMinor)
      .flatMap(({ text, commands }) => hanging('! ', [text, ...commands.map(({ cli }) => cli)].join('; '), width));
  const needs = steps.filter(({ needsYou }) => needsYou);
  const sections = [
    [
      ...wrap([headLine(view, showsAll ? Infinity : width)]),
      ...refusalLines(view),
      ...problemLines(false),
      ...modelLimitTexts(view.modelUsage).flatMap((text) => hanging('! ', text, width)),
    ],
    situation.impacts.length + situation.causes.length === 0
      ? [situation.headline]
      : leadingLines(view, layout, showsAll),
    firstRows(
      impacts,
      (impact) => hanging(impact.level === 'critical' ? '■ ' : '▲ ', impactText(impact), width),
      'status --all',
      showsAll ? impacts.length : impactsMax,
    ),
    section(
      briefing ? t`OTHER CAUSES (${causes.length})` : t`CAUSES (${causes.length})`,
      firstRows(causes, (one) => causeLines(one, layout, causes.length <= detailedCausesMax), 'incident ls --open'),
    ),
    section(
      briefing ? t`ALSO NEEDS YOU (${needs.length})` : t`NEEDS YOU (${needs.length})`,
      stepsLines(view, needs, width),
    ),
    section(
      t`NOT WAITING FOR YOU`,
      stepsLines(
        view,
        steps.filter(({ needsYou }) => !needsYou),
        width,
      ),
    ),
    problemLines(true),
    section(t`WORK`, workLines(view, width, showsAll)),
    rollout ? rolloutLines(rollout, width) : [],
    section(t`ALERTS FROM BEFORE THE START`, wrap(view.backgroundAlerts && [view.backgroundAlerts.join(', ')])),
    section(t`POLICY WARNINGS`, wrap(status.policyWarnings)),
    section(t`WAITS FOR REVIEW`, wrap(status.unreviewed)),
    section(t`FORECASTS`, [
      ...upcomingLines(view, width),
      ...wrap(status.warnings?.filter((text) => !status.unreviewed?.includes(text))),
    ]),
    ...changeSections(view, layout),
    wrap(view.modelUsage && [modelUsageText(view.modelUsage)]),
  ];
  const lines = sections.flatMap((own) => (own.length === 0 ? [] : ['', ...own])).slice(1);
  return (briefing && !showsAll ? firstScreen(lines, layout, needs.length) : lines).join('\n');
}

/** The shell's prompt takes a row, and a printed command can grow by `--config` and wrap. */
const reservedRows = 2;
/** On a lower terminal, a cut would take the next action away. */
const heightMin = 16;

/** Cuts the output so that its first lines, which name the incident, do not scroll off the terminal. */
function firstScreen(lines: readonly string[], { width, height }: TextLayout, otherNeeds: number): readonly string[] {
  if (height === undefined) return lines;
  let free = Math.max(heightMin, height) - reservedRows;
  const fitting = lines.filter((line) => {
    free -= Math.max(1, Math.ceil(stringWidth(line) / width));
    return free >= 0;
  });
  if (fitting.length === lines.length) return lines;
  // A heading without its rows says nothing, and the last row is needed for the hint.
  const shown = fitting.slice(0, fitting.slice(-3).includes('') ? fitting.lastIndexOf('') : -1);
  const needs = otherNeeds > 0 ? `${t`ALSO NEEDS YOU (${otherNeeds})`}; ` : '';
  return [...shown, needs + t`${lines.length - shown.length} more lines: homeostat ${'status --all'}`];
}

const section = (heading: string, lines: readonly string[]) => (lines.length === 0 ? [] : [heading, ...lines]);

function firstRows<Row>(
  rows: readonly Row[],
  linesOf: (row: Row) => string[],
  command: string,
  max = rowsMax,
): string[] {
  const more = rows.length > max ? [t`${rows.length - max} more: homeostat ${command}`] : [];
  return [...rows.slice(0, max).flatMap(linesOf), ...more];
}

/** What is full or within its notice, unless it is among the impacts above. */
function upcomingLines({ breaksNext = [], situation, briefing, namePrefix }: Overview, width: number): string[] {
  const said = situation.impacts.slice(0, (briefing ? 2 : 1) * impactsMax);
  const rest = breaksNext.filter((row) =>
    row.source === 'resource'
      ? !said.some(({ title }) => title.startsWith(withOwnNames(row.title, namePrefix)))
      : !said.some(({ kind, entity }) => kind === 'forecast' && entity.id === row.entity.id),
  );
  return firstRows(rest, (row) => hanging('', upcomingFailureHeadline(row), width), 'forecast');
}

function leadingLines(view: Overview, { nowMs, width }: TextLayout, showsAll: boolean): string[] {
  const { briefing, openIncidents } = view;
  const incident = openIncidents.find(({ id }) => id === briefing?.incidentId);
  if (!briefing || !incident) return [];
  const needs = briefing.steps.filter(({ needsYou }) => needsYou).length;
  const age = t`open ${roughDuration(nowMs - incident.openedAtMs)}`;
  // Beside a plan that only needs an approval, the other options would be noise.
  const hidesOptions = (step: NextStep) => !showsAll && step.state === 'approval' && step.otherCommands?.some(Boolean);
  const steps = briefing.steps.map((step) =>
    hidesOptions(step)
      ? { ...step, otherOptions: [t`other options: homeostat ${'status --all'}`], otherCommands: [] }
      : step,
  );
  const shown = withActionAfterCause({ ...briefing, steps });
  return [
    [incident.id, `SEV${incident.severity}`, age, ...(needs > 0 ? [t`NEEDS YOU (${needs})`] : [])].join('  '),
    ...hanging('', incident.headline ?? incident.title, width),
    ...briefingLines(shown, { width, blocksMax: 1, notesOf: (step) => notesOf(view, step) }),
  ];
}

function notesOf({ needsYou }: Overview, step: NextStep): string[] {
  const { proposal, rollout, why } = needsYou.find(({ id }) => id === step.id)?.question ?? {};
  return [
    ...(proposal ? [proposalApprovalWarnings(proposal).join('; ')] : []),
    ...(rollout ? [why ?? '-', ...rolloutApprovalTerminalLines(rollout)] : []),
  ];
}

/** An approval request is never left out. */
function stepsLines(view: Overview, steps: readonly NextStep[], width: number): string[] {
  const { shown = [], rest = [] } = Object.groupBy(steps, ({ state }, index) =>
    index < rowsMax || state === 'approval' ? 'shown' : 'rest',
  );
  const linesOf = (step: NextStep) => [
    ...stepLines(step, width, 1, notesOf(view, step)),
    ...otherOptionsOfStep(step, width),
  ];
  return firstRows([...shown, ...rest], linesOf, 'incident ls --open', shown.length);
}

function changeSections(view: Overview, { nowMs, width }: TextLayout): string[][] {
  const { holds, outstanding, lastActions, namePrefix } = view;
  const named = (text: string) => withOwnNames(text, namePrefix);
  const doesText = ({ decisionId, does }: Pick<LastAction, 'decisionId' | 'does'>) =>
    named(lastActions.find((one) => one.decisionId === decisionId && one.does === does)?.title ?? does);
  const held = holds.flatMap(({ entity, untilMs, why }) =>
    hanging(`${entity}  `, `${t`${durationText(untilMs - nowMs)} left`}: ${why}`, width),
  );
  const changes = firstRows(
    outstanding,
    (one) => [
      ...hanging(
        `${one.incidentId ?? one.decisionId}  `,
        `${t`${doesText(one)} (for ${durationText(nowMs - one.sinceMs)})`}: ${named(one.reason)}; ${changeEndingText(one)}`,
        width,
      ),
      // A deploy that finds everything as declared replaces nothing, so the agent cannot see it.
      ...(one.endsBy === 'operator' && !one.canGiveBack
        ? [
            `${' '.repeat((one.incidentId ?? one.decisionId).length + 2)}${t`once that is done: homeostat ${`outstanding adopt ${safeShellArgument(one.id)}`}`}`,
          ]
        : []),
    ],
    'outstanding ls',
  );
  const actions = firstRows(
    lastActions,
    ({ atMs, decisionId, incidentId, does, title, isUndo, ...outcome }) =>
      hanging(
        `${formatTimeOfDay(atMs)}  ${incidentId ?? decisionId}  `,
        `${isUndo ? t`undo ` : ''}${named(title ?? does)}: ${resultText(outcome)}`,
        width,
      ),
    'audit ls',
  );
  return [
    section(t`ON HOLD`, held),
    section(t`OUTSTANDING CHANGES (${outstanding.length})`, changes),
    section(t`LAST 24 H (${countedText(lastActions.length, 'action')})`, actions),
  ];
}

function resultText(outcome: Pick<LastAction, 'result' | 'verifiedBy' | 'workText'>): string {
  const result = outcome.verifiedBy === 'readiness' ? t`succeeded by readiness only` : term(outcome.result);
  return [result, outcome.workText].filter(Boolean).join('; ');
}

/** Each workload of the small applications, and the SLIs of the others. */
function workLines({ slis, workloads = [], status }: Overview, width: number, showsAll: boolean): string[] {
  const listed = new Set(workloads.map(({ application }) => application));
  const otherSlis = slis.filter(({ application }) => showsAll || !listed.has(application));
  const unlisted = { ...status, applications: status.applications?.filter(({ name }) => !listed.has(name)) ?? [] };
  const linesOf = (sli: SliStatus) =>
    hanging(
      padToWidth(sliStateText(sli.state), idCells),
      `${sli.application}  ${sliText(sli)}${sli.source === 'access-log' && !sli.isTrusted ? '' : `  [${sli.name}]`}`,
      width,
    );
  return [
    ...workloadLines(workloads, width),
    ...firstRows(otherSlis, linesOf, 'status --all', showsAll ? slis.length : rowsMax),
    ...[...sliWarningTexts(slis), unmeasuredText(unlisted), missingSliText(status)].flatMap((text) =>
      text === null ? [] : hanging('', text, width),
    ),
  ];
}

const healthMarks = { critical: '■', warning: '▲', unknown: '?', ok: ' ' } as const;

function workloadLines(workloads: readonly EntityRow[], width: number): string[] {
  const shortName = shortNamer(workloads.map(({ application }) => application));
  const nameCells = Math.max(...workloads.map(({ name }) => stringWidth(shortName(name))));
  const readyOf = ({ ready }: EntityRow) => (ready ? `${ready.count}/${ready.of}` : '-');
  const readyCells = Math.max(...workloads.map((row) => readyOf(row).length));
  return workloads.flatMap((row) =>
    hanging(
      `${healthMarks[row.health]} ${padToWidth(shortName(row.name), nameCells)}  ${readyOf(row).padStart(readyCells)}  `,
      stateAndWorkText(row),
      width,
    ),
  );
}

function rolloutLines(rollout: RolloutView, width: number): string[] {
  const shown = rolloutHostsToShow(rollout, rowsMax);
  const more = rollout.hosts.length - shown.length;
  return [
    `${t`PATCH ROLLOUT ${rollout.id}`} ${term(rollout.state)}: ${rolloutProgressText(rollout)}`,
    ...rolloutStatusLines(rollout).flatMap((line) => hanging('', line, width)),
    ...columnLines(
      [phrase('WAVE'), phrase('HOST'), phrase('UPDATES'), phrase('STATE'), phrase('DETAIL')],
      shown.map((one) => [
        rolloutWaveText(one.wave),
        one.host,
        hostUpdatesText(one),
        term(one.state),
        rolloutHostDetail(one) ?? '-',
      ]),
      width,
    ),
    ...(more === 0 ? [] : [t`${more} more: homeostat patch status`]),
  ];
}

/** The agent's own use of resources is left out if it would take a second line. */
function headLine({ status: agent }: Overview, width: number): string {
  const ages = Object.entries(agent.dataAgeMs).map(
    ([source, ms]) => `${source} ${ms === null ? t`no data` : t`${durationText(ms)} old`}`,
  );
  const state = [
    agent.clusterId,
    term(agent.mode).toUpperCase(),
    t`policy ${agent.policyHash.slice(0, 12)}`,
    ages.join(', ') || t`no data`,
    ...Object.entries(agent.refused).flatMap(([source, counts]) => droppedText(source, counts) ?? []),
    ...(agent.stop === null && agent.paused === null ? [agent.holdsLease ? t`acting` : t`standing by`] : []),
  ].join(' | ');
  const whole = agent.own === null ? state : `${state} | ${resourceUseText(agent.own)}`;
  return stringWidth(whole) <= width ? whole : state;
}

/** The telemetry lost from a source, by reason. A duplicate of a more trusted source's series is no loss. */
function droppedText(source: string, counts: Readonly<Record<string, number>>): string | null {
  const lost = Object.entries(counts).flatMap(([reason, count]) =>
    reason === 'known-better' ? [] : `${count} ${reason}`,
  );
  return lost.length === 0 ? null : t`dropped from ${source}: ${lost.join(', ')}`;
}

/** Warns that the policy file was rejected, and shows the policy and mode that apply instead. */
function refusalLines({ status: { policyProblem, policyName, mode } }: Overview): string[] {
  if (policyProblem === null) return [];
  const errors = policyProblem.split('; ').map((error) => `  ${error}`);
  return [
    t`POLICY REJECTED; the last valid version of ${policyName} stays in force, in mode ${term(mode)}:`,
    ...errors,
  ];
}

function resourceUseText({ memoryBytes, cpuRatio, callsPerMinute }: AgentResourceUsage): string {
  return t`uses ${Math.round(memoryBytes / 2 ** 20)} MiB, ${cpuRatio.toFixed(2)} cores, ${callsPerMinute} calls a minute`;
}
