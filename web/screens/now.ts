import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { formatTimeOfDay, percentText } from '../../model/text.ts';
import { dayMs, hourMs } from '../../model/time.ts';
import { incidentStartMs, listedIncidents } from '../../views/agent-api.ts';
import { nothingBreaksText } from '../../views/breaks-next/text.ts';
import { isMuted } from '../../views/commands/hold-back.ts';
import { diskWarnings, forecastsView } from '../../views/forecasts.ts';
import { type Html, html } from '../../views/html/html.ts';
import { type TimelineRow, timelineChart } from '../../views/html/timeline-chart.ts';
import { outcomeLabel, workText } from '../../views/outcome-reason.ts';
import { actionsSince } from '../../views/overview.ts';
import { currentRolloutView } from '../../views/rollout.ts';
import { completedActionText } from '../../views/short-descriptions.ts';
import { isMinorProblem } from '../../views/situation/situation.ts';
import { shownStartMs } from '../../views/situation/text.ts';
import type { AgentProblem } from '../../views/situation/types.ts';
import { workPanels } from '../../views/work/panels.ts';
import { isAllWorkGood, missingSliText, unmeasuredText } from '../../views/work/text.ts';
import { overviewWorkloads } from '../../views/work/workloads.ts';
import { upcomingForecastRows } from './forecast.ts';
import { holdsSection } from './holds.ts';
import { outstandingSection } from './outstanding.ts';
import { rolloutSection } from './rollout.ts';
import {
  coarseDurationText,
  hasNoRecentData,
  headlineHtml,
  incidentLink,
  listHtml,
  omittedCountHtml,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';
import { foldedList, situationHtml } from './situation.ts';
import { workHtml, workloadsHtml } from './work.ts';

const rowsMax = 8;

/** The home screen: the next action, the situation and the workloads, then recent actions and forecasts. */
export function webHomeScreen(props: WebScreenProps): Html {
  const { agent, knowledge, nowMs, status, situation } = props;
  const rollout = currentRolloutView(knowledge, nowMs);
  const warnings = [
    ...warningsOf(props),
    ...(rollout?.state === 'stopped' ? [t`The patch rollout ${rollout.id} has stopped and needs an operator.`] : []),
  ];
  // Failing disks are in both lists.
  const disks = diskWarnings(knowledge, nowMs);
  const coming = [
    ...upcomingForecastRows(forecastsView(knowledge, { nowMs, inventory: agent.inventory() })),
    ...(status.warnings ?? []).filter((warning) => !disks.includes(warning)),
  ];
  const holds = [...knowledge.holds]
    .filter(([, { untilMs }]) => untilMs > nowMs)
    .map(([entity, { untilMs, why }]) => ({ entity, untilMs, why: renderForDisplay(why) }));
  const notes = [
    ...situation.agentProblems.filter((one) => !leads(props, one)).map(({ text }) => text),
    ...(status.policyWarnings ?? []).slice(0, 3).map((warning) => t`policy warning: ${warning}`),
  ];
  const panels = workPanels({ knowledge, status, nowMs, inventory: agent.inventory() });
  const workloads = overviewWorkloads(agent, status.applications);
  const isListed = (name: string) => workloads.some(({ application }) => application === name);
  const unlisted = { ...status, applications: status.applications?.filter(({ name }) => !isListed(name)) ?? [] };
  const gaps = [unmeasuredText(unlisted), missingSliText(status)].flatMap((text) => (text ? html`<p>${text}</p>` : []));
  const work = workloads.length + gaps.length === 0 ? null : html`${workloadsHtml(workloads)}${gaps}`;
  const warn = (text: string) => html`<p class="warning">${text}</p>`;
  return html`${summaryHeadline(props, warnings.length + notes.length > 0 || workloads.some(({ health }) => health !== 'ok'))}
${warnings.map(warn)}${situationHtml(props, workHtml(panels.slice(0, 1)))}${notes.map(warn)}${sectionHtml(t`Work`, work)}${workHtml(panels.slice(1))}${rolloutSection(rollout)}${outstandingSection(props)}
<div class="columns" id="day"><div>${sectionHtml(t`The last 24 hours`, lastDay(props))}${sectionHtml(t`What the agent did`, recentActions(props))}</div>
<div>${sectionHtml(t`Coming up`, listHtml(coming.length === 0 ? [nothingBreaksText(status.predictionHorizonMs)] : coming.slice(0, rowsMax), 'rows'))}${omittedCountHtml(coming, rowsMax)}
${sectionHtml(t`Service objectives`, objectives(props))}${holdsSection(holds, nowMs)}</div></div>`;
}

function summaryHeadline({ agent, situation, status }: WebScreenProps, isWarned: boolean): Html {
  if (situation.level === 'critical' || situation.level === 'warning') {
    const impact = situation.impacts.find(({ title }) => title === situation.headline);
    const sinceMs = impact ? shownStartMs(impact) : null;
    const extent = [impact?.detail, sinceMs !== null && t`since ${formatTimeOfDay(sinceMs).slice(0, 5)}`].filter(
      Boolean,
    );
    return html`<h1 class="tight">${situation.headline}</h1>${extent.length === 0 ? null : html`<p class="lead">${extent.join(', ')}</p>`}`;
  }
  if (hasNoRecentData(status)) return headlineHtml(t`The cluster is not reporting.`);
  if (situation.level === 'unknown') return headlineHtml(situation.headline);
  const isHealthy = !isWarned && isAllWorkGood(status) && situation.steps.length === 0;
  const ages = Object.values(status.dataAgeMs).filter((age) => age !== null);
  const lastUpdate =
    ages.length === 0
      ? null
      : t`Containers: ${agent.inventory()?.instances.length ?? 0}. Sources: ${agent.sources().length}. Last updated ${coarseDurationText(Math.min(...ages))} ago.`;
  return html`${headlineHtml(isHealthy ? t`All is well.` : t`No incident is open.`)}<p class="lead">${lastUpdate}</p>`;
}

/** Whether a problem stands above the situation. A mute does, because its quiet could be taken for recovery. */
function leads({ situation, knowledge, nowMs }: WebScreenProps, problem: AgentProblem): boolean {
  if (problem.kind !== 'paging') return !isMinorProblem(problem);
  return situation.causes.some(({ incidentId }) => isMuted(knowledge, incidentId, nowMs));
}

function warningsOf(props: WebScreenProps): string[] {
  const { agent, situation } = props;
  return [
    ...situation.agentProblems.filter((one) => leads(props, one)).map(({ text }) => text),
    ...agent.sources().flatMap(({ name, state }) => (state === 'silent' ? t`${name} has stopped reporting.` : [])),
  ];
}

function lastDay({ knowledge, nowMs }: WebScreenProps): Html {
  const all = listedIncidents(knowledge).filter(
    ({ resolvedAtMs, resolution }) => resolution !== 'merged' && (resolvedAtMs ?? nowMs) > nowMs - dayMs,
  );
  if (all.length === 0) return html`<p>${t`Nothing went wrong.`}</p>`;
  const shown = all.slice(-rowsMax);
  const fromMs = Math.max(nowMs - dayMs, Math.min(nowMs - hourMs, ...shown.map(({ openedAtMs }) => openedAtMs)));
  const rows = shown.map(
    (one): TimelineRow => ({
      what: incidentLink(knowledge, one),
      spans: [[Math.max(fromMs, one.openedAtMs), one.resolvedAtMs ?? nowMs]],
      tone: one.resolvedAtMs === null ? 'other' : 'held',
      duration:
        one.resolvedAtMs === null
          ? t`unresolved`
          : coarseDurationText(one.resolvedAtMs - incidentStartMs(knowledge, one)),
    }),
  );
  return html`${timelineChart(rows, fromMs, nowMs)}${omittedCountHtml(all, rowsMax)}`;
}

function recentActions({ knowledge, nowMs }: WebScreenProps): Html | null {
  const done = actionsSince(knowledge, nowMs - dayMs).filter(({ action }) => action.purpose === 'apply');
  const rows = done.slice(0, rowsMax).map(({ action, decision: { outcome } }) => {
    const tone = outcome === null ? 'acted' : outcome.result === 'succeeded' ? 'held' : 'other';
    const counts = outcome && workText(outcome);
    return html`<span><time>${formatTimeOfDay(action.atMs).slice(0, 5)}</time> ${completedActionText(action.spec)}${counts ? html`<br/><small>${counts}</small>` : null}</span><span class="state ${tone}">${outcomeLabel(outcome)}</span>`;
  });
  return rows.length === 0 ? null : html`${listHtml(rows, 'rows')}${omittedCountHtml(done, rowsMax)}`;
}

const objectivesMax = 8;

function objectives({ status }: WebScreenProps): Html | null {
  const missedFirst = status.slos.toSorted((a, b) => Number(b.good === false) - Number(a.good === false));
  return foldedList('rows', missedFirst, objectivesMax, ({ sloId, good, budgetRatio, budgetUnknown }) => {
    const budget = budgetUnknown ? t`budget unknown` : t`${percentText(Math.max(0, budgetRatio))} of its budget left`;
    const text = good === null ? `${t`not measured`}, ${budget}` : budget;
    return html`<span>${sloId}</span><span class="state ${good && budgetRatio > 0 ? 'held' : 'other'}">${text}</span>`;
  });
}
