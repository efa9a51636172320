import { isUnattendedChange } from '../../agent/knowledge/attempts.ts';
import { manualRepairOf } from '../../agent/knowledge/briefing/changes.ts';
import { isRequestIncident } from '../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import type { Decision, Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { isPatchPlan } from '../../model/plan.ts';
import { durationText } from '../../model/text.ts';
import { appendIncidentResolution } from '../incident.ts';
import { type IncidentAccount, incidentAccountOf } from '../incident-account.ts';
import { outcomeLabel } from '../outcome-reason.ts';
import { incidentDecisions } from '../query/similar-incidents.ts';
import { withOwnNames } from '../situation/own-names.ts';
import type { SituationSources } from '../situation/sources.ts';
import { planTitle } from '../situation/titles.ts';
import { isLull } from './lull.ts';
import { repairsOf } from './repairs.ts';
import { dayAndTimeText } from './sheet.ts';

/** One fault, as a report begins with it. All texts are escaped. */
export interface FaultLine extends IncidentAccount {
  /** The fault's own incident, then those that were only its consequences. */
  readonly incidentIds: readonly IncidentId[];
  readonly openedAtMs: number;
  /** When the fault began, which is a little before the agent opened the incident. */
  readonly startMs: number;
  readonly severity: Incident['severity'];
  readonly isOpen: boolean;
  /** Such as `resolved after 4 min`. */
  readonly end: string;
  /** The last plan that ran, with its result; null if none did. */
  readonly repair: string | null;
  /** What ended the fault, or else what was tried, or that nothing was. */
  readonly cure: string;
  readonly isRepairedByAgent: boolean;
}

/** Whether a report counts an incident. A lull is no fault, nor is an incident that only holds an approval request. */
export function isFault(knowledge: Knowledge, incident: Incident): boolean {
  if (incident.resolution === 'merged' || isRequestIncident(incident) || isLull(knowledge, incident)) return false;
  return !incidentDecisions(knowledge, incident).some(({ plan }) => isPatchPlan(plan));
}

/** How long an incident has lasted, from the start that its page gives. */
export const lastedMs = (knowledge: Knowledge, incident: Incident, nowMs: number): number =>
  (incident.resolvedAtMs ?? nowMs) - incidentStartMs(knowledge, incident);

/** Each fault among some incidents: its own incident first, and then its consequences. */
export function groupFaults(knowledge: Knowledge, incidents: readonly Incident[]): [Incident, ...Incident[]][] {
  const listed = new Map(incidents.filter((one) => isFault(knowledge, one)).map((one) => [one.id, one]));
  const rootOf = (one: Incident): Incident => {
    const chain = new Set([one]);
    for (const { waitsFor } of chain) if (waitsFor && listed.has(waitsFor)) chain.add(listed.get(waitsFor)!);
    return [...chain].at(-1)!;
  };
  return [...Map.groupBy(listed.values(), rootOf)].map(([root, all]) => [root, ...all.filter((one) => one !== root)]);
}

/** One line for each fault among some incidents, oldest first. */
export function faultLines(sources: SituationSources, incidents: readonly Incident[]): FaultLine[] {
  return groupFaults(sources.knowledge, incidents)
    .map((group) => faultLineOf(sources, group))
    .sort((a, b) => a.openedAtMs - b.openedAtMs);
}

export function faultLineOf(sources: SituationSources, all: readonly [Incident, ...Incident[]]): FaultLine {
  const { knowledge, nowMs } = sources;
  const [root] = all;
  const isOpen = root.resolvedAtMs === null;
  const lasted = durationText(lastedMs(knowledge, root, nowMs));
  const { ran, helped } = repairsOf(knowledge, all);
  const last = ran.at(-1);
  return {
    incidentIds: all.map(({ id }) => id),
    openedAtMs: root.openedAtMs,
    startMs: incidentStartMs(knowledge, root),
    severity: Math.min(...all.map(({ severity }) => severity)) as Incident['severity'],
    ...incidentAccountOf(sources, root),
    isOpen,
    end: isOpen ? t`open for ${lasted}` : appendIncidentResolution(t`resolved after ${lasted}`, root),
    repair: last ? repairText(last, root) : null,
    cure: cureText(knowledge, root, helped.at(-1), last),
    isRepairedByAgent: helped.length > 0,
  };
}

const repairText = ({ plan, outcome }: Decision, { namePrefix }: Incident): string =>
  `${withOwnNames(planTitle(plan), namePrefix)}: ${outcomeLabel(outcome)}`;

/** An operator's change counts only if the agent has not acted since. */
function cureText(knowledge: Knowledge, incident: Incident, helped?: Decision, last?: Decision): string {
  const byHand = helped ? null : manualRepairOf(knowledge, incident);
  if (byHand) return withOwnNames(renderForDisplay(byHand.text), incident.namePrefix);
  const repair = helped ?? last;
  if (repair === undefined) return incident.resolvedAtMs === null ? t`none yet` : t`no repair was seen`;
  const done = repairText(repair, incident);
  const text = helped || repair.outcome === null ? done : t`none; tried ${done}`;
  return isUnattendedChange(repair) ? t`${text} (${repair.id}, unattended)` : `${text} (${repair.id})`;
}

/** The title of a fault that the rules have diagnosed already ends with its cause. */
export const isCauseInTitle = ({ title, cause }: FaultLine): boolean =>
  title.toLowerCase().includes(cause.toLowerCase());

/** @param quote marks text that comes from the cluster */
export function faultLineText(fault: FaultLine, quote = (text: string) => text): string {
  const { incidentIds, startMs, severity, title, end, cause, cure } = fault;
  const start = `${dayAndTimeText(startMs)}, ${incidentIds.join(', ')}, SEV${severity}`;
  const why = isCauseInTitle(fault) ? '' : ` ${t`Cause`}: ${quote(cause)}.`;
  return `${start}: ${quote(title)}; ${end}.${why} ${t`Cure`}: ${quote(cure)}.`;
}
