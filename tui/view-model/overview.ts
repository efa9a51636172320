import { noIncident } from '../../model/entity.ts';
import { confidenceLevelText } from '../../model/incidents/confidence-level.ts';
import { phrase, t, term } from '../../model/messages/language.ts';
import type { JournalRow } from '../../model/record.ts';
import { entityDisplayName, escapeForDisplay, formatTimeOfDay } from '../../model/text.ts';
import { type IncidentSummary, incidentsView } from '../../views/incident.ts';
import { outcomeLabel, outcomeReason, workText } from '../../views/outcome-reason.ts';
import { buildOverview, type Overview } from '../../views/overview.ts';
import { journalRecordText } from '../../views/record-line.ts';
import { overviewWorkloadsMax } from '../../views/work/workloads.ts';
import { raisedSignalCounts } from './activity.ts';
import { sloNote } from './cluster-panel.ts';
import { liveListPanel } from './entity-list.ts';
import {
  compactDuration,
  incidentNumber,
  incidentStateCell,
  outcomeResultStyle,
  severityCell,
  translatedTermCell,
} from './format.ts';
import { type Glyphs, sparkline, type TuiDisplayOptions } from './glyphs.ts';
import { shownView } from './live-views.ts';
import { holdsPanel, outstandingPanel } from './outstanding-panel.ts';
import { rolloutPanel } from './rollout-panel.ts';
import { causesPanel, shownSituation, stepsPanel } from './situation-panels.ts';
import { type PanelRow, type TuiPanel, tableCell } from './table.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { UiState } from './ui-state.ts';

/** How long a resolved incident stays on the overview, ms. */
const endedShownMs = 24 * 3_600_000;
const eventsMax = 30;
/** On a shorter terminal the events panel is hidden, to leave space for the workloads. */
const eventsPanelRowsMin = 28;

/** The panels below the impact. While nothing is wrong, the day's incidents take the place of the causes. */
export function overviewPanels(snapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): TuiPanel[] {
  const { knowledge, status, nowMs } = snapshot;
  if (status === null) return [];
  const now = buildOverview(knowledge, status, nowMs);
  const situation = shownSituation(snapshot);
  const workloads = liveListPanel('workloads', ui, view.glyphs);
  // A small application is listed whole, before the panels below it get any row.
  const own = shownView(ui).list?.rows.filter(({ application, health }) => application || health !== 'ok').length ?? 0;
  const workloadRows = own <= overviewWorkloadsMax ? Math.max(3, own) : 3;
  const optional = [
    outstandingPanel(now.outstanding, nowMs),
    holdsPanel(now.holds, nowMs),
    lastActionsPanel(now, snapshot),
    ...(view.rows < eventsPanelRowsMin ? [] : [eventsPanel(snapshot)]),
  ];
  return [
    stepsPanel(situation, snapshot, view),
    situation.causes.length > 0 ? causesPanel(situation, nowMs, view) : incidentsPanel(snapshot, view.glyphs),
    ...(now.rollout === undefined ? [] : [rolloutPanel(now.rollout)]),
    { ...workloads, note: workloads.note || sloNote(snapshot), rowsMin: workloadRows },
    ...optional.filter(({ rows }) => rows.length > 0),
  ];
}

export function incidentsPanel(snapshot: UiSnapshot, glyphs: Glyphs): TuiPanel {
  const incidents = incidentsView(snapshot.knowledge, snapshot.nowMs);
  const open = incidents.filter((incident) => incident.resolvedAtMs === null);
  const ended = incidents.filter(
    ({ resolvedAtMs }) => resolvedAtMs !== null && resolvedAtMs > snapshot.nowMs - endedShownMs,
  );
  return {
    key: 'incidents',
    title: t`INCIDENTS (${open.length} open, ${ended.length} resolved)`,
    note: '',
    columns: [
      { title: phrase('INC'), width: 4, priority: 0 },
      { title: phrase('SEV'), width: 3, priority: 2 },
      { title: phrase('LASTS'), width: 5, priority: 3 },
      { title: phrase('TARGET'), width: 14, grow: true, priority: 0, cutAt: 'middle' },
      { title: phrase('STATE'), width: 16, priority: 0 },
      { title: phrase('CAUSE'), width: 22, grow: true, priority: 1 },
      { title: phrase('SIGNALS, 30 MIN'), width: 15, priority: 4, isGraphic: true },
    ],
    rows: [...open, ...ended].map((incident) => incidentRow(incident, snapshot, glyphs)),
    empty: t`none; nothing is out of the ordinary`,
    share: 3,
  };
}

function incidentRow(incident: IncidentSummary, { knowledge, rows, nowMs }: UiSnapshot, glyphs: Glyphs): PanelRow {
  const signalIds = new Set(knowledge.incidents.get(incident.id)?.signalIds);
  const raised = raisedSignalCounts(rows, (id) => signalIds.has(id), { nowMs, lastMs: 30 * 60_000, buckets: 15 });
  const { causes, resolvedAtMs } = incident;
  const [cause] = causes;
  const isOpen = resolvedAtMs === null;
  const durationMs = (resolvedAtMs ?? nowMs) - incident.openedAtMs;
  // The confidence was in the diagnosis at the time, and would read as a claim about the present.
  const causeText =
    cause === undefined || !isOpen
      ? incident.headline
      : `${incident.headline} (${confidenceLevelText(cause.confidence)})`;
  return {
    id: incident.id,
    copyText: incident.id,
    opens: { screen: 'incident', id: incident.id },
    cells: [
      tableCell(incidentNumber(incident.id), isOpen ? 'strong' : 'dim'),
      isOpen ? severityCell(incident.severity) : tableCell(String(incident.severity), 'dim', incident.severity),
      tableCell(compactDuration(durationMs), isOpen ? 'plain' : 'dim', durationMs),
      tableCell(cause?.entity ?? incident.entity, isOpen ? 'plain' : 'dim'),
      incidentStateCell(incident.state),
      tableCell(causeText, isOpen ? 'plain' : 'dim', cause?.kind),
      tableCell(sparkline(raised, glyphs, 4), isOpen ? 'warn' : 'dim'),
    ],
  };
}

function lastActionsPanel({ lastActions }: Overview, { knowledge, rows }: UiSnapshot): TuiPanel {
  const outcomes = [...knowledge.decisions.values()].flatMap(({ outcome }) => outcome?.result ?? []);
  const count = (result: string) => outcomes.filter((found) => found === result).length;
  const rest = ['failed', 'inconclusive', 'error'].flatMap((result) =>
    count(result) > 0 ? `${count(result)} ${term(result)}` : [],
  );
  return {
    key: 'last-actions',
    title: t`LAST ACTIONS`,
    note: [t`24 h, ${lastActions.length} done, ${count('succeeded')} succeeded`, ...rest].join(', '),
    columns: [
      { title: phrase('TIME'), width: 8, priority: 2 },
      { title: phrase('ACTION'), width: 26, grow: true, priority: 0, cutAt: 'middle' },
      { title: phrase('MEASURED'), width: 20, grow: true, priority: 3 },
      { title: phrase('OUTCOME'), width: 12, priority: 0 },
      { title: phrase('DECISION'), width: 8, priority: 1 },
    ],
    rows: lastActions.map((action, index) => ({
      id: `${action.decisionId} ${action.does} ${lastActions.length - index}`,
      copyText: action.decisionId,
      detail: action.workText ? [action.workText] : [],
      opens: { screen: 'audit', id: newestRow(rows, action.decisionId) },
      cells: [
        tableCell(formatTimeOfDay(action.atMs), 'plain', action.atMs),
        tableCell(action.does),
        tableCell(measuredText(knowledge, action.decisionId), 'dim'),
        translatedTermCell(action.result, outcomeResultStyle(action.result)),
        tableCell(action.decisionId),
      ],
    })),
    empty: t`nothing was done yet`,
    share: 2,
    isHistory: true,
  };
}

/**
 * A short summary of a decision's verification, such as `2 of 2 conditions met`. Empty until the decision has an
 * outcome.
 */
function measuredText(knowledge: UiSnapshot['knowledge'], decisionId: string): string {
  const outcome = knowledge.decisions.get(decisionId as `D-${number}`)?.outcome ?? null;
  if (outcome === null) return '';
  if (outcome.verifiedBy === 'readiness') return outcomeLabel(outcome);
  return workText(outcome) ?? escapeForDisplay(outcomeReason(outcome).split(';')[0]!);
}

/** The newest journal records, worded as in the CLI's progress lines. */
function eventsPanel({ rows }: UiSnapshot): TuiPanel {
  const events: PanelRow[] = [];
  for (const row of rows.toReversed()) {
    const text = row.record.type === 'signal' && row.record.severity === 'info' ? null : journalRecordText(row.record);
    if (text !== null) events.push(eventRow(row, escapeForDisplay(text)));
    if (events.length === eventsMax) break;
  }
  return {
    key: 'news',
    title: t`EVENTS`,
    note: t`the newest on top`,
    columns: [
      { title: phrase('TIME'), width: 8, priority: 1 },
      { title: phrase('RECORD'), width: 8, priority: 0 },
      { title: phrase('WHAT'), width: 30, grow: true, priority: 0 },
    ],
    rows: events,
    empty: t`nothing happened yet`,
    share: 0.7,
    isHistory: true,
  };
}

function eventRow({ seq, atMs, record }: JournalRow, text: string): PanelRow {
  const incidentId = 'incidentId' in record ? record.incidentId : record.type === 'incident' ? record.id : null;
  return {
    id: String(seq),
    copyText: text,
    about: 'entity' in record && record.entity !== null ? entityDisplayName(record.entity) : null,
    opens: incidentId === null || incidentId === noIncident ? null : { screen: 'incident', id: incidentId },
    cells: [
      tableCell(formatTimeOfDay(atMs), 'dim', seq),
      translatedTermCell(record.type, record.type === 'outcome' ? outcomeResultStyle(record.result) : 'dim'),
      tableCell(text),
    ],
  };
}

/** The id of a decision's newest audit row. */
function newestRow(rows: UiSnapshot['rows'], decisionId: string): string {
  const found = rows.findLast(({ record }) => 'decisionId' in record && record.decisionId === decisionId);
  return String(found?.seq ?? 0);
}
