import { entityKey, noIncident } from '../../model/entity.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { thinned } from '../../views/entities/sources.ts';
import { proposalView } from '../../views/proposal.ts';
import { roughDuration } from '../../views/situation/chart.ts';
import { buildSituation } from '../../views/situation/situation.ts';
import { blockLines, shownStartMs } from '../../views/situation/text.ts';
import type { NextStep, Situation, SituationImpact } from '../../views/situation/types.ts';
import { compactDuration, incidentNumber, severityCell } from './format.ts';
import { sparkline, type TuiDisplayOptions } from './glyphs.ts';
import { fittingWidth, type PanelRow, type TuiPanel, tableCell } from './table.ts';
import {
  displayWidth,
  lineWidth,
  type ScreenLine,
  type SpanStyle,
  screenLine,
  styledSpan,
  wrapScreenLine,
} from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';

export const shownSituation = (snapshot: UiSnapshot): Situation => snapshot.situation ?? buildSituation(snapshot);

const levels = {
  critical: ['X ', 'bad'],
  warning: ['! ', 'warn'],
  unknown: ['? ', 'warn'],
  ok: ['..', 'good'],
} as const;

const marked = (level: Situation['level'], text: string) =>
  styledSpan(` ${levels[level][0]} ${text}`, levels[level][1]);

/** The top of the overview: the impacts, and what hinders the agent itself. */
export function situationLines(snapshot: UiSnapshot, view: TuiDisplayOptions): ScreenLine[] {
  if (snapshot.status === null) return [];
  const { level, headline, impacts, agentProblems } = shownSituation(snapshot);
  const count = Math.max(1, Math.floor(view.rows / 12));
  const some = <Item>(items: readonly Item[], max: number, linesOf: (item: Item) => ScreenLine[]) => {
    if (view.isPlain) return items.flatMap(linesOf);
    const lines = items.slice(0, max).flatMap(linesOf);
    return items.length > max
      ? lines.with(-1, [...lines.at(-1)!, styledSpan(`  (+${items.length - max})`, 'dim')])
      : lines;
  };
  const isLost = snapshot.link.state === 'lost';
  return [
    ...(isLost ? [[marked('unknown', t`The agent cannot be reached. This is its last known state.`)]] : []),
    ...(impacts[0]?.title === headline ? [] : wrapScreenLine([marked(level, headline)], view.columns)),
    ...some(impacts, count, (impact) => impactLines(impact, snapshot.nowMs, view)),
    ...some(agentProblems, count - 1 || 1, ({ text }) =>
      wrapScreenLine([marked('unknown', text)], view.columns - 6).slice(0, 2),
    ),
  ];
}

function impactLines(impact: SituationImpact, nowMs: number, view: TuiDisplayOptions) {
  const { level, title, detail, chart } = impact;
  const sinceMs = shownStartMs(impact);
  const head = marked(level, sinceMs === null ? title : t`${title} (for ${roughDuration(nowMs - sinceMs)})`);
  const values = view.isPlain ? [] : thinned(chart?.measured ?? [], 15).map(([, value]) => value);
  const trend = sparkline(values, view.glyphs, Math.max(chart?.limit ?? 0, ...values) || 1);
  const rest = screenLine(detail, styledSpan(trend && `  ${trend}`, head.style));
  const whole = screenLine(head, '  ', ...rest);
  return lineWidth(whole) <= view.columns - 6 ? [whole] : [[head], screenLine('    ', ...rest)];
}

const stepStyles: Readonly<Record<NextStep['state'], SpanStyle>> = {
  approval: 'accent',
  blocked: 'bad',
  manual: 'warn',
  waiting: 'dim',
  acting: 'acting',
  verifying: 'acting',
};

/** The cursor, the incident's number, and the gaps around a title. */
const marginCells = 11;

export function stepsPanel({ steps }: Situation, snapshot: UiSnapshot, view: TuiDisplayOptions): TuiPanel {
  const count = steps.filter(({ needsYou }) => needsYou).length;
  const stateWidth = fittingWidth(
    steps.map(({ stateText }) => stateText),
    30,
  );
  const titleRoom = view.columns - stateWidth - marginCells;
  const rows = steps.map((step) => stepRow(step, snapshot, titleRoom));
  return {
    key: 'needs-you',
    title: count === 0 && steps.length > 0 ? t`NEXT STEPS` : t`NEEDS YOU (${count})`,
    note: count > 0 && count < steps.length ? t`${steps.length - count} more need nobody` : '',
    isHeadless: true,
    rowsMin: 3,
    columns: [
      { title: phrase('INC'), width: 4, priority: 0 },
      {
        title: phrase('PROPOSED ACTION'),
        width: fittingWidth(
          rows.map(({ cells }) => cells[1]!.text),
          titleRoom,
        ),
        grow: true,
        priority: 0,
      },
      { title: phrase('STATE'), width: stateWidth, grow: true, priority: 0 },
      { title: phrase('REQUIRED BY'), width: 24, grow: true, priority: 1 },
    ],
    rows,
    empty: t`no approval is pending`,
    share: 4,
  };
}

/** @param titleRoom a title that is wider than this is cut, and shown whole below the selected row */
function stepRow(step: NextStep, { knowledge }: UiSnapshot, titleRoom: number): PanelRow {
  const { id, incidentId, decisionId, state, blocks, commands } = step;
  const decision = decisionId && knowledge.decisions.get(decisionId);
  const proposal = decision && proposalView(decision.plan);
  const tag = proposal ? `[${proposal.source === 'model' ? t`model draft` : proposal.by}] ` : '';
  const block = blocks
    .slice(0, 1)
    .flatMap((one) => (state === 'blocked' ? blockLines(one, '', Number.POSITIVE_INFINITY, false) : one.why));
  const shell = commands.filter(({ kind }) => kind === 'shell').map(({ cli }) => `$ ${cli}`);
  return {
    id,
    copyText: id,
    opens: { screen: decisionId === null ? 'incident' : 'plan', id },
    detail: [displayWidth(tag + step.title) > titleRoom ? step.title : '', step.helps, ...shell, ...block].filter(
      (text) => text !== '',
    ),
    cells: [
      tableCell(incidentId === noIncident ? '-' : incidentNumber(incidentId), 'dim'),
      tableCell(tag + step.title),
      tableCell(step.stateText, stepStyles[state], state),
      tableCell(state === 'approval' ? escapeForDisplay(decision?.verdict?.rule ?? '') : '', 'dim'),
    ],
  };
}

export function causesPanel({ causes }: Situation, nowMs: number, view: TuiDisplayOptions): TuiPanel {
  return {
    key: 'causes',
    title: t`CAUSES (${causes.length})`,
    note: '',
    isHeadless: true,
    rowsMin: 4,
    columns: [
      { title: phrase('INC'), width: 4, priority: 0 },
      { title: phrase('SEV'), width: 4, priority: 0 },
      { title: phrase('LASTS'), width: 3, priority: 0, align: 'right' },
      {
        title: phrase('CAUSE'),
        width: fittingWidth(
          causes.map(({ title }) => title),
          view.columns - 2 * marginCells,
        ),
        grow: true,
        priority: 0,
      },
      { title: phrase('DETAIL'), width: 20, grow: true, priority: 1 },
    ],
    rows: causes.map(({ incidentId, entity, severity, sinceMs, title, detail }) => ({
      id: `${incidentId} ${title}`,
      about: entityKey(entity),
      copyText: incidentId,
      opens: { screen: 'incident', id: incidentId },
      cells: [
        tableCell(incidentNumber(incidentId), 'dim'),
        { ...severityCell(severity), text: `SEV${severity}` },
        tableCell(compactDuration(nowMs - sinceMs), 'dim', nowMs - sinceMs),
        tableCell(title),
        tableCell(detail, 'dim'),
      ],
    })),
    empty: t`none`,
    share: 3,
  };
}
