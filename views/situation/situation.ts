import { isRequestIncident, openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import { t, term } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { formatDateTimeWithZone } from '../../model/text.ts';
import { minuteMs } from '../../model/time.ts';
import { briefingOf } from '../briefing.ts';
import { faultSummaryView } from '../fault-summary.ts';
import type { IncidentView } from '../incident.ts';
import type { NewLogLine } from '../new-log-lines.ts';
import { muteView, notificationsView, pagingWarnings } from '../notifications.ts';
import { causesOf } from './causes.ts';
import { roughDuration } from './chart.ts';
import { acceptedOutages, impactsOf, impactsOfIncident } from './impacts.ts';
import { resumeCommand, usableCommands } from './offers.ts';
import { type SituationApi, type SituationSources, situationSourcesOf } from './sources.ts';
import { nextSteps } from './steps.ts';
import { someNames } from './titles.ts';
import type { AgentProblem, Situation } from './types.ts';

/** Longer than any integration's usual polling interval. */
const staleAfterMs = 3 * minuteMs;

export const situationOf = (api: SituationApi): Situation => buildSituation(situationSourcesOf(api));

export function buildSituation(sources: SituationSources): Situation {
  const open = openListedIncidents(sources.knowledge);
  const incidents = open
    .filter((one) => !isRequestIncident(one))
    .sort((a, b) => a.severity - b.severity || a.openedAtMs - b.openedAtMs);
  const impacts = impactsOf(sources, incidents, acceptedOutages(sources));
  const causes = causesOf(sources, incidents);
  const agentProblems = [...statusProblems(sources), ...pagingProblems(sources, incidents)];
  const isBlind = !sources.status || agentProblems.some(({ kind }) => ['not-ready', 'stale-data'].includes(kind));
  const isCritical = impacts[0]?.level === 'critical' || isHighSeverity(incidents[0]);
  // A small impact of a lesser incident must not hide a severe one whose impact is not measured.
  const [ofWorst] = impactsOf(
    { ...sources, series: () => [] },
    incidents.filter((one) => one.severity === incidents[0]!.severity),
  );
  const worst = ofWorst || !isHighSeverity(incidents[0]) ? (impacts[0] ?? causes[0]) : causes[0];
  const calm = open.length > incidents.length ? t`No open incident besides requested changes` : t`No open incident`;
  return renderForDisplay<Situation>({
    atMs: sources.nowMs,
    level: isCritical ? 'critical' : worst ? 'warning' : isBlind ? 'unknown' : 'ok',
    headline: worst?.title ?? (isBlind ? t`The state of the cluster is not known` : calm),
    severity: incidents[0]?.severity ?? null,
    impacts,
    causes,
    steps: nextSteps(
      sources,
      incidents,
      causes,
      worst === impacts[0] ? impacts.find(({ sliId }) => !sliId) : undefined,
    ),
    agentProblems,
  });
}

/** Adds an open incident's briefing to its view, with its own impacts and steps. */
export function withSituation(
  sources: SituationSources,
  view: IncidentView,
  logLines: readonly NewLogLine[] = [],
): IncidentView {
  const incident = sources.knowledge.incidents.get(view.id);
  if (incident?.resolvedAtMs !== null) return view;
  const impacts = renderForDisplay(impactsOfIncident(sources, incident));
  const briefing = briefingOf(sources, incident, { impacts, logLines });
  const summary = faultSummaryView({ ...sources, logLinesOf: () => logLines }, incident);
  return {
    ...view,
    briefing,
    faultSummary: summary,
    situation: { atMs: sources.nowMs, impacts, steps: briefing.steps },
  };
}

/** A minor problem does not change how the situation is to be read, so the screens show it after the next action. */
export const isMinorProblem = ({ kind }: AgentProblem): boolean =>
  kind === 'paging' || kind === 'window' || kind === 'slo-unmeasured';

function statusProblems(sources: SituationSources): AgentProblem[] {
  const { status } = sources;
  if (!status) return [];
  const { stop, paused, notReadyWhy, policyProblem, leader, dataAgeMs, slos } = status;
  const problems: AgentProblem[] = [];
  const add = (kind: AgentProblem['kind'], text: string, ...commands: AgentProblem['commands']) =>
    problems.push({ kind, text, commands: usableCommands(sources, commands) });
  if (stop !== null) add('stopped', `STOP: ${stop}`);
  if (paused !== null) add('paused', t`PAUSED: ${paused}`, resumeCommand());
  if (notReadyWhy !== null) add(leader === undefined ? 'not-ready' : 'standby', notReadyWhy);
  for (const { message } of status.problems ?? []) if (!notReadyWhy?.includes(message)) add('own', message);
  for (const text of status.sourceProblems ?? []) add('own', text);
  if (policyProblem) add('policy', t`The policy file was rejected: ${policyProblem}`);
  for (const { id, effect, why, endsAtMs } of status.openWindows ?? [])
    add('window', t`Window ${id} is open until ${formatDateTimeWithZone(endsAtMs)}: ${term(effect)}. ${why}`);
  for (const [source, ageMs] of notReadyWhy === null ? Object.entries(dataAgeMs) : []) {
    if (ageMs === null) add('stale-data', t`No data from ${source} yet`);
    else if (ageMs > staleAfterMs) add('stale-data', t`No data from ${source} for ${roughDuration(ageMs)}`);
  }
  const unmeasured = slos.filter(({ budgetUnknown }) => budgetUnknown);
  const names = unmeasured.map(({ sloId, why }) => (why ? `${sloId} (${renderStatement(why)})` : sloId));
  if (names.length > 0) add('slo-unmeasured', t`SLOs without data: ${someNames(names)}`);
  return problems;
}

/** A receiver that is down fails the pages of all incidents in the same way, which takes one line. */
function pagingProblems({ knowledge, nowMs }: SituationSources, incidents: readonly Incident[]): AgentProblem[] {
  const warnings = incidents.flatMap((incident) => {
    const { id } = incident;
    const paging = { id, muted: muteView(knowledge, incident, nowMs), notifications: notificationsView(knowledge, id) };
    return pagingWarnings(paging).map((text) => ({ id, text }));
  });
  return [...Map.groupBy(warnings, ({ id, text }) => text.replace(id, '')).values()].map((same) => ({
    kind: 'paging',
    text: same[0]!.text.replace(same[0]!.id, someNames(same.map(({ id }) => id))),
    commands: [],
  }));
}
