import type { DecisionId, IncidentId } from '../../model/entity.ts';
import { t, term } from '../../model/messages/language.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { abnormalSeriesText } from '../../views/abnormal-series.ts';
import { rolloutOfApproval } from '../../views/approvals.ts';
import { briefingOf } from '../../views/briefing.ts';
import { briefingLines } from '../../views/briefing-text.ts';
import { commandReplyText } from '../../views/commands/reply.ts';
import { currentDecisions } from '../../views/current-decisions.ts';
import { decisionView } from '../../views/decision.ts';
import { appendIncidentResolution, type IncidentView, incidentView } from '../../views/incident.ts';
import { alertDetailLines, precedingChangeText, relatedAlertText } from '../../views/incident-background.ts';
import { investigationHeading, investigationRows } from '../../views/investigation.ts';
import { newLogLineText } from '../../views/new-log-lines.ts';
import { optionText } from '../../views/options.ts';
import { incidentTitle } from '../../views/situation/titles.ts';
import { stormSections } from '../../views/storm.ts';
import {
  type DetailBlock,
  detailBlockLines,
  detailBlockRow,
  joinColumns,
  labelledRow,
  visibleScrolledLines,
} from './blocks.ts';
import { shortDuration } from './format.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { approvalBlock } from './incident-approval.ts';
import { diagnosisBlock } from './incident-diagnosis.ts';
import { guardVerdictBlock, llmRankingBlock, outcomeBlock, planBlock } from './incident-plan.ts';
import { primaryKeyLabel } from './keymap.ts';
import { shownView } from './live-views.ts';
import { rolloutBlock } from './rollout-panel.ts';
import { type ScreenLine, screenLine, styledSpan, wrapText } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { UiState } from './ui-state.ts';

/** Minimum width for two columns; a narrower terminal shows the blocks in one column. */
const twoColumnsMin = 96;
const rightWidth = 38;
const otherPlansMax = 3;

/** The incident screen: the briefing, then diagnosis with evidence, plan, guard verdict, timeline and approval. */
export function incidentScreenLines(
  id: string,
  snapshot: UiSnapshot,
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const incident = incidentView(snapshot.knowledge, id as IncidentId, snapshot.nowMs);
  if (incident === null)
    return [
      screenLine('   ', t`there is no incident ${id}; ${primaryKeyLabel('history-back', view.keymap)} goes back`),
    ];
  const decisionId = shownDecisionId(incident.id, snapshot, ui);
  const decision = decisionId === undefined ? null : decisionView(snapshot.knowledge, decisionId);
  const rollout = rolloutOfApproval(snapshot.knowledge, decisionId);
  const left = [
    ...(rollout === null
      ? [
          ...briefingBlocks(incident.id, snapshot, ui),
          ...stormSections(incident.storm).map(({ title, lines }) => ({
            title: title.toUpperCase(),
            rows: lines.map((line) => detailBlockRow(3, line)),
          })),
          diagnosisBlock(incident.diagnosis, incident.chances),
          ...quotedBlocks(ui),
          investigationBlock(ui),
          planBlock(decision, view),
          optionsBlock(incident),
        ]
      : [rolloutBlock(rollout)]),
    outcomeBlock(decision),
    writtenBlock(incident),
    guardVerdictBlock(decision, view),
    llmRankingBlock(decision),
    ...backgroundBlocks(incident),
  ].filter((block) => block !== null);
  const right = [approvalBlock(decision, snapshot, view), timelineBlock(incident)];
  const head = [...titleLines(incident, snapshot, view), ...otherPlanLines(incident, decisionId, snapshot, view)];
  const body = Math.max(0, height - head.length);
  if (view.isPlain || view.columns < twoColumnsMin) {
    return [...head, ...pages([...left.slice(0, 1), right[0]!, ...left.slice(1), right[1]!], ui, body, view)];
  }
  const leftWidth = view.columns - rightWidth - 1;
  const leftLines = left.flatMap((block) => detailBlockLines(block, leftWidth, view));
  const rightLines = right.flatMap((block) => detailBlockLines(block, rightWidth, view));
  return [
    ...head,
    ...joinColumns(
      visibleScrolledLines(leftLines, ui.scroll, body, view),
      visibleScrolledLines(rightLines, ui.scroll, body, view),
      leftWidth,
      view,
    ),
  ];
}

/**
 * The decision to show for an incident: the one that the user selected if it is still open, or else the most relevant
 * one.
 */
export function shownDecisionId(
  id: IncidentId,
  { knowledge }: UiSnapshot,
  { selected }: UiState,
): DecisionId | undefined {
  const current = currentDecisions(knowledge, id);
  return (current.find((one) => one.id === selected.decision) ?? current[0])?.id;
}

/** Lists the other open plans above both columns, so that they never scroll out of view. */
export function otherPlanLines(
  { id, decisions }: IncidentView,
  shown: DecisionId | undefined,
  { knowledge }: UiSnapshot,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const others = currentDecisions(knowledge, id).filter((one) => one.id !== shown);
  const lines = decisions
    .filter((one) => others.some((other) => other.id === one.id))
    .map(({ id, state, does, playbook, proposal }) =>
      screenLine(
        styledSpan(` ${t`also open (${primaryKeyLabel('decision', view.keymap)}):`} `, 'accent'),
        `${id} ${term(state)}, ${proposal?.label ?? playbook}: ${does}`,
      ),
    );
  if (lines.length <= otherPlansMax) return lines;
  return [
    ...lines.slice(0, otherPlansMax - 1),
    screenLine(' ', t`${lines.length - otherPlansMax + 1} more are not shown.`),
  ];
}

function titleLines(
  { incident }: IncidentView,
  { knowledge, nowMs }: UiSnapshot,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const until = incident.resolvedAtMs ?? nowMs;
  const time = shortDuration(until - incident.openedAtMs);
  const age = incident.resolvedAtMs === null ? t`open ${time}` : appendIncidentResolution(t`lasted ${time}`, incident);
  const text = ` ${incident.id}  ${incidentTitle(knowledge, knowledge.incidents.get(incident.id)!)}   SEV${incident.severity}   ${term(incident.state)}   ${age}`;
  if (view.isPlain) return [screenLine(styledSpan(text, 'strong'))];
  return wrapText(text, view.columns)
    .slice(0, 1)
    .map((part) => screenLine(styledSpan(` ${part}`, 'strong')));
}

/** The agent's own briefing quotes the logs. Until it arrives, the journal gives the rest. */
function briefingBlocks(id: IncidentId, snapshot: UiSnapshot, ui: UiState): DetailBlock[] {
  const incident = snapshot.knowledge.incidents.get(id);
  if (incident === undefined) return [];
  const { steps, ...briefing } = shownView(ui).briefing ?? briefingOf(snapshot, incident);
  // Keys take the place of the agent's commands.
  const keyed = steps.map(({ written: _, ...step }) => ({
    ...step,
    commands: step.commands.filter(({ kind }) => kind === 'shell'),
  }));
  const lines = briefingLines({ ...briefing, steps: keyed, chart: null }, { width: Infinity, blocksMax: 1 });
  const rows = lines.map((line) => {
    const [margin = ''] = /^.*? {2,}/.exec(line) ?? [];
    return labelledRow(styledSpan(margin, 'strong'), line.slice(margin.length));
  });
  return [{ title: t`SUMMARY`, rows, written: steps.flatMap(({ written = [] }) => written) }];
}

function writtenBlock({ written, afterRepair = [] }: IncidentView): DetailBlock | null {
  const rows = afterRepair.map((line) => detailBlockRow(1, line));
  return written ? { title: t`Written by the model`.toUpperCase(), rows, written } : null;
}

/** Blocks for preceding changes and external alerts; empty blocks are omitted. */
function backgroundBlocks({ changedBefore, suspectChanges, alerts, quiet, incident }: IncidentView): DetailBlock[] {
  const changes = changedBefore.map((change) => detailBlockRow(3, precedingChangeText(change, incident.openedAtMs)));
  const ofAlerts = alerts.flatMap((alert) => [relatedAlertText(alert), ...alertDetailLines(alert)]);
  const rows = [...(quiet === null ? [] : [quiet]), ...ofAlerts].map((text) => detailBlockRow(3, text));
  return [
    suspectChanges
      ? { title: t`WHAT CHANGED`, rows: suspectChanges.map((line) => detailBlockRow(1, commandReplyText(line, 'tui'))) }
      : { title: t`CHANGED BEFORE`, rows: changes },
    { title: t`ALERTS`, rows },
  ].filter((block) => block.rows.length > 0);
}

function optionsBlock({ options }: IncidentView): DetailBlock | null {
  if (options.every(({ decisionId }) => decisionId !== null)) return null;
  return { title: t`OPTIONS`, rows: options.map((option) => detailBlockRow(3, optionText(option))) };
}

function quotedBlocks(ui: UiState): DetailBlock[] {
  const { newLogLines = [], abnormalSeries = [] } = shownView(ui);
  return [
    { title: t`NEW LOG LINES`, rows: newLogLines.map((line) => detailBlockRow(3, newLogLineText(line))) },
    { title: t`ABNORMAL SERIES`, rows: abnormalSeries.map((one) => detailBlockRow(3, abnormalSeriesText(one))) },
  ].filter((block) => block.rows.length > 0);
}

function investigationBlock(ui: UiState): DetailBlock | null {
  const { investigation } = shownView(ui);
  if (!investigation) return null;
  const rows = [investigationHeading(investigation), ...investigationRows(investigation)];
  return { title: t`INVESTIGATION`, rows: rows.map((row) => detailBlockRow(3, row)) };
}

function timelineBlock({ timeline }: IncidentView): DetailBlock {
  return {
    title: t`TIMELINE`,
    rows: timeline.map(({ atMs, text }) => ({
      indent: 9,
      line: screenLine(styledSpan(`${formatTimeOfDay(atMs)} `, 'dim'), text),
    })),
  };
}

/** Lays out the incident screen in one column, for narrow terminals. Tab brings the next section to the top. */
function pages(blocks: readonly DetailBlock[], ui: UiState, height: number, view: TuiDisplayOptions): ScreenLine[] {
  const page = ui.panel.incident ?? 0;
  const ordered = [...blocks.slice(page % blocks.length), ...blocks.slice(0, page % blocks.length)];
  return visibleScrolledLines(
    ordered.flatMap((block) => detailBlockLines(block, view.columns, view)),
    ui.scroll,
    height,
    view,
  );
}
