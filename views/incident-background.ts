import { externalSilenceOf } from '../agent/knowledge/incident-queries.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { FiredAlert } from '../model/alerts/alert.ts';
import type { ChangeRecord } from '../model/changes/change.ts';
import { suspectChangeLines } from '../model/changes/change-lines.ts';
import { isSameRelease } from '../model/changes/versions.ts';
import type { Incident } from '../model/incident.ts';
import type { IncidentProximity } from '../model/incidents/incident-context.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { statement } from '../model/statement.ts';
import { durationText, entityDisplayName, escapeForDisplay, formatTimeOfDay } from '../model/text.ts';
import { alertStateText } from './record-line.ts';

/** A change made before an incident opened. */
export interface PrecedingChange
  extends Pick<ChangeRecord, 'atMs' | 'kind' | 'from' | 'to' | 'by' | 'commit' | 'link'> {
  readonly what: string;
  readonly entity: string;
  readonly nearness: IncidentProximity;
  /** True if the change was reported by an external source rather than observed by an engine. */
  readonly reported: boolean;
}

/** An alert from the user's own alerting rules that concerns the incident's entity. */
export interface RelatedAlert extends Pick<FiredAlert, 'description' | 'measured'> {
  readonly rule: string;
  readonly entity: string;
  readonly state: string;
  readonly startedAtMs: number;
  readonly endedAtMs: number | null;
  readonly summary: string;
  readonly runbookUrl: string | null;
}

/** Context of an incident from sources other than the detectors: changes, external alerts and silences. */
export interface IncidentBackground {
  /** Changes of the entity or near it, the most relevant first. */
  readonly changedBefore: readonly PrecedingChange[];
  /** The recorded changes that may have caused it, each with its diff and its undo, as lines. Absent if there is none. */
  readonly suspectChanges?: readonly string[];
  readonly alerts: readonly RelatedAlert[];
  /** Why no page is sent for the incident (an external silence); null if it is not silenced. */
  readonly quiet: string | null;
}

export function incidentBackground(
  knowledge: Knowledge,
  { id }: Pick<Incident, 'id'>,
  nowMs: number,
): IncidentBackground {
  const { changes = [], alertIds = [], suspects = [] } = knowledge.contexts.get(id) ?? {};
  const silence = externalSilenceOf(knowledge, id, nowMs);
  return {
    changedBefore: changes.flatMap(({ id: changeId, nearness }) => {
      const change = knowledge.changesMade.get(changeId);
      return change === undefined || nearness === 'elsewhere' ? [] : [precedingChange(change, nearness)];
    }),
    ...(suspects.length > 0 && {
      suspectChanges: renderForDisplay(suspects.flatMap((suspect) => suspectChangeLines(suspect))),
    }),
    alerts: alertIds.flatMap((alertId) => knowledge.alerts.get(alertId) ?? []).map(relatedAlertOf),
    quiet: silence === null ? null : renderStatement(statement('quiet-asked', silence)),
  };
}

export function relatedAlertOf(alert: FiredAlert): RelatedAlert {
  const { rule, startedAtMs, endedAtMs, summary, runbookUrl, description, measured } = alert;
  return {
    rule,
    entity: entityDisplayName(alert.entity),
    state: alertStateText(alert),
    startedAtMs,
    endedAtMs,
    summary,
    runbookUrl,
    ...(description !== undefined && { description }),
    ...(measured && { measured }),
  };
}

function precedingChange(change: ChangeRecord, nearness: IncidentProximity): PrecedingChange {
  const { atMs, kind, entity, what, from, to, by, commit, link, trust } = change;
  const fields = {
    atMs,
    kind,
    what: renderStatement(what),
    entity: entityDisplayName(entity),
    nearness,
    from,
    to,
    by,
    commit,
    link,
  };
  return { ...fields, reported: trust !== undefined };
}

/** Formats a change: `4 min before, deploy of workload/checkout: checkout 1.8.2 by ann (3f2c1ab)`. */
export function precedingChangeText(change: PrecedingChange, openedAtMs: number): string {
  const { atMs, kind, entity, what, from, to, by, commit, link, reported } = change;
  const versions = to === null || isSameRelease(from, to) ? '' : `, ${from === null ? '' : `${from} -> `}${to}`;
  // Add the author only for changes reported by webhook. An engine's own description already names the author.
  const author = by === null || !reported ? '' : t` by ${by}`;
  const source = [commit, link].filter((one) => one !== null).join(' ');
  return t`${durationText(openedAtMs - atMs)} before, ${kind === 'other' ? t`a change` : term(kind)} of ${entity}: ${what}${versions}${author}${source === '' ? '' : ` (${source})`}`;
}

/** Formats an alert: `NodeDown of node-1 fires: it is down; runbook https://...`. */
export function relatedAlertText({ rule, entity, state, summary, runbookUrl }: RelatedAlert): string {
  const summarySuffix = summary === '' ? '' : `: ${summary}`;
  return t`${rule} of ${entity} ${state}${summarySuffix}${runbookUrl === null ? '' : t`; runbook ${runbookUrl}`}`;
}

const shownValuesMax = 16;
const detailCharsMax = 1_000;

/** An alert's description, its rule's expression, and the course of what that measures. */
export function alertDetailLines({ description, measured }: RelatedAlert): string[] {
  const lines = [description, measured && t`expression: ${measured.expression}`].flatMap((line) =>
    line ? escapeForDisplay(line.replace(/\s+/g, ' '), detailCharsMax) : [],
  );
  if (measured === undefined || measured.values.every((value) => value === null)) return lines;
  const { values, fromMs, stepMs } = measured;
  const [first, last] = [values.findIndex((value) => value !== null), values.length - 1];
  const stride = Math.ceil((last - first + 1) / shownValuesMax);
  const shown = values.filter((_, index) => index >= first && (last - index) % stride === 0);
  const course = shown.map((value) => (value === null ? '-' : Number(value.toPrecision(3)))).join(' ');
  const until = formatTimeOfDay(fromMs + last * stepMs);
  return [...lines, t`values every ${durationText(stride * stepMs)} until ${until}: ${course}`];
}
