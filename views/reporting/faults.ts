import { isRequestIncident } from '../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { t, term } from '../../model/messages/language.ts';
import { isAttempt } from '../../model/plans/written-steps.ts';
import { durationText } from '../../model/text.ts';
import { appendIncidentResolution } from '../incident.ts';
import { outcomeLabel } from '../outcome-reason.ts';
import { withOwnNames } from '../situation/own-names.ts';
import { incidentTitle, planTitle } from '../situation/titles.ts';
import { dayAndTimeText } from './sheet.ts';

/** One fault, as a report begins with it. All texts are escaped. */
export interface FaultLine {
  /** The fault's own incident, then those that were only its consequences. */
  readonly incidentIds: readonly IncidentId[];
  readonly openedAtMs: number;
  /** When the fault began, which is a little before the agent opened the incident. */
  readonly startMs: number;
  readonly severity: Incident['severity'];
  readonly title: string;
  /** Such as `resolved after 4 min`. */
  readonly end: string;
  /** The last plan that ran, with its result; null if none did. */
  readonly repair: string | null;
}

/** One line for each fault among some incidents, oldest first. An operator's request is no fault. */
export function faultLines(knowledge: Knowledge, ids: readonly IncidentId[], nowMs: number): FaultLine[] {
  const incidents = ids
    .flatMap((id) => knowledge.incidents.get(id) ?? [])
    .filter((one) => one.resolution !== 'merged' && !isRequestIncident(one));
  const listed = new Map(incidents.map((one) => [one.id, one]));
  const rootOf = (one: Incident): Incident => {
    const chain = new Set([one]);
    for (const { waitsFor } of chain) if (waitsFor && listed.has(waitsFor)) chain.add(listed.get(waitsFor)!);
    return [...chain].at(-1)!;
  };
  return [...Map.groupBy(incidents, rootOf)]
    .map(([root, all]) => lineOf(knowledge, root, all, nowMs))
    .sort((a, b) => a.openedAtMs - b.openedAtMs);
}

function lineOf(knowledge: Knowledge, root: Incident, all: readonly Incident[], nowMs: number): FaultLine {
  const { openedAtMs, resolvedAtMs } = root;
  const startMs = incidentStartMs(knowledge, root);
  const lasted = durationText((resolvedAtMs ?? nowMs) - startMs);
  const last = root.decisionIds
    .flatMap((id) => knowledge.decisions.get(id) ?? [])
    .findLast(({ plan, actions }) => actions.size > 0 && plan.kind !== 'give-back' && isAttempt(plan));
  return {
    incidentIds: [...new Set([root, ...all].map(({ id }) => id))],
    openedAtMs,
    startMs,
    severity: Math.min(root.severity, ...all.map(({ severity }) => severity)) as Incident['severity'],
    title: incidentTitle(knowledge, root),
    end:
      resolvedAtMs === null
        ? t`open for ${lasted} (${term(root.state)})`
        : appendIncidentResolution(t`resolved after ${lasted}`, root),
    repair: last ? `${withOwnNames(planTitle(last.plan), root.namePrefix)}: ${outcomeLabel(last.outcome)}` : null,
  };
}

/** @param quote marks text that comes from the cluster */
export function faultLineText(fault: FaultLine, quote = (text: string) => text): string {
  const { incidentIds, startMs, severity, title, end, repair } = fault;
  const start = `${dayAndTimeText(startMs)}, ${incidentIds.join(', ')}, SEV${severity}`;
  return `${start}: ${quote(title)}; ${end}.${repair === null ? '' : ` ${quote(repair)}.`}`;
}
