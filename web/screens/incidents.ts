import { entityKey, type IncidentId } from '../../model/entity.ts';
import type { Incident, RankedCause } from '../../model/incident.ts';
import { confidenceLevelText } from '../../model/incidents/confidence-level.ts';
import { feedbackButtonTexts, feedbackLabels, feedbackPrompt } from '../../model/incidents/feedback-labels.ts';
import { t, term, translated } from '../../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../../model/messages/render.ts';
import { countedText, dateText, entityDisplayName, formatPropertyOfEntity, formatTimeOfDay } from '../../model/text.ts';
import { abnormalSeriesText } from '../../views/abnormal-series.ts';
import {
  afterRepairLines,
  incidentStartMs,
  isWorthKeeping,
  listedIncidents,
  recallAll,
} from '../../views/agent-api.ts';
import { briefingOf } from '../../views/briefing.ts';
import { incidentProbabilities, incidentProbabilityLines } from '../../views/feedback.ts';
import { Html, html } from '../../views/html/html.ts';
import { appendIncidentResolution, datedDiagnosis, recordedDiagnosisOf } from '../../views/incident.ts';
import { newLogLineText } from '../../views/new-log-lines.ts';
import { optionsOf, optionText } from '../../views/options.ts';
import { recallWithSimilar } from '../../views/query/similar-incidents.ts';
import { incidentHistoryHtml, incidentHtmlReport } from '../../views/reporting/incident-sheet.ts';
import { reportSheetHtml } from '../../views/reporting/sheet.ts';
import { weeklyReport } from '../../views/reporting/week.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { incidentTitle } from '../../views/situation/titles.ts';
import type { NextStep } from '../../views/situation/types.ts';
import { stormSections, stormView } from '../../views/storm.ts';
import { dialogButton, reasonInputHtml } from '../dialog.ts';
import { briefLinkHtml } from './brief.ts';
import { ownButton, ownerHtml, stepCards } from './cards.ts';
import { suspectChangesSection } from './changes.ts';
import { muteButtons } from './paging.ts';
import {
  coarseDurationText,
  entityHref,
  headlineHtml,
  incidentLink,
  listHtml,
  matchesSearch,
  noMatchHtml,
  omittedCountHtml,
  searchField,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';
import { briefingHtml } from './situation.ts';

const incidentsMax = 200;

/** The list of incidents, grouped by day. */
export function incidentListScreen({ knowledge: recent, about }: WebScreenProps): Html {
  const all = [...recent.oldIncidents.values().filter(({ stormId }) => !stormId), ...listedIncidents(recent)].sort(
    (a, b) => b.openedAtMs - a.openedAtMs,
  );
  if (all.length === 0) return headlineHtml(t`Nothing went wrong.`);
  // The title of an old incident is only in the journal, and a search must not read all of that.
  const titled = recallAll(recent, about === '' ? [] : all.slice(0, incidentsMax).map(({ id }) => id));
  const found = all.filter(({ id, entity }) => {
    const incident = about === '' ? undefined : titled.incidents.get(id);
    return matchesSearch(`${id} ${entityKey(entity)} ${incident ? incidentTitle(titled, incident) : ''}`, about);
  });
  const shown = found.slice(0, incidentsMax).map(({ id }) => id);
  const knowledge = recallAll(recent, shown);
  const row = (one: Incident) => {
    const [tone, end] =
      one.resolvedAtMs === null
        ? ['other', t`unresolved`]
        : [
            'held',
            appendIncidentResolution(
              t`resolved after ${coarseDurationText(one.resolvedAtMs - incidentStartMs(knowledge, one))}`,
              one,
            ),
          ];
    return html`<span><time>${formatTimeOfDay(one.openedAtMs).slice(0, 5)}</time> ${incidentLink(knowledge, one)} <small>${one.id}</small></span><span class="state ${tone}">${end}</span>`;
  };
  const days = Map.groupBy(
    shown.flatMap((id) => knowledge.incidents.get(id) ?? []),
    ({ openedAtMs }) => dateText(openedAtMs),
  );
  const open = all.filter(({ resolvedAtMs }) => resolvedAtMs === null).length;
  return html`${headlineHtml(t`${countedText(all.length, 'incident')} so far.`, open === 0 ? t`No incident is open.` : t`${open} still open.`)}${searchField(about)}${noMatchHtml(about, found.length)}
${[...days].map(([day, incidents]) => sectionHtml(day, listHtml(incidents.map(row), 'rows'))!)}${omittedCountHtml(found, incidentsMax)}`;
}

export function incidentDetailScreen(props: WebScreenProps): Html | null {
  const { agent, status, situation, nowMs, about } = props;
  const knowledge = recallWithSimilar(props.knowledge, about as IncidentId);
  const incident = knowledge.incidents.get(about as IncidentId);
  if (incident === undefined) return null;
  const input = {
    knowledge,
    incident,
    nowMs,
    clusterId: status.clusterId,
    investigation: props.investigation,
    ...agent.investigator.annex(incident.id),
  };
  const steps = situation.steps.filter(({ incidentId }) => incidentId === incident.id);
  const cards = stepCards(props, steps);
  const isOpen = incident.resolvedAtMs === null;
  const lead = isOpen
    ? firstScreenHtml(props, incident, steps, cards)
    : cards.length === 0
      ? null
      : sectionHtml(t`To do`, html`${cards}`);
  const report = isOpen ? html`${incidentHistoryHtml(input)}` : contentOf(incidentHtmlReport(input));
  const propose = html`<a class="go" href="/stories/${incident.id}/propose">${t`Propose a plan`}</a>`;
  const diagnosis = datedDiagnosis({ knowledge, nowMs }, recordedDiagnosisOf(knowledge, incident.id));
  const cause = renderForDisplay(diagnosis?.causes[0]);
  const { entity } = cause ?? incident;
  const suspects = renderForDisplay(diagnosis?.suspects ?? []);
  const quoted = (props.newLogLines ?? []).map((line) => html`<code>${newLogLineText(line)}</code>`);
  const others = optionsOf(knowledge, incident.id).filter(({ decisionId }) => decisionId === null);
  const evidence = (all: readonly { text: string }[] = []) => listHtml(all.map(({ text }) => text));
  const ofStorm = stormSections(stormView(knowledge, incident)).flatMap(
    ({ title, lines }) => sectionHtml(title, listHtml(lines)) ?? [],
  );
  return html`${lead}${ofStorm}${isOpen ? null : keepSection(props, incident)}<div class="${isOpen ? '' : 'report'}">${sectionHtml(t`Other options`, listHtml(others.map(optionText)))}${suspectChangesSection(props, incident.id)}${report}<p class="pager"><a href="${entityHref(entityKey(entity))}">${t`Charts, logs and changes of ${entity.id}`}</a> ${briefLinkHtml(incident.id)}</p>
${sectionHtml(t`New log lines`, listHtml(quoted))}${sectionHtml(t`Abnormal series`, listHtml((props.abnormalSeries ?? []).map(abnormalSeriesText)))}${sectionHtml(t`Evidence for this cause`, evidence(cause?.evidenceFor))}${sectionHtml(t`Evidence against it`, evidence(cause?.evidenceAgainst))}${sectionHtml(t`Suspects, none of them confirmed`, listHtml(suspects.map(suspectText)))}
${isOpen ? sectionHtml(t`Intervene`, html`<div class="buttons"><span>${propose}</span>${muteButtons(props, incident)}${cards.length === 0 ? html`${ownButton(incident.id, 'O')}${ownerHtml(props, incident.id)}` : null}</div>`) : null}
${sectionHtml(t`Confidence`, listHtml(incidentProbabilityLines(incidentProbabilities(knowledge, incident.id))))}${feedbackButtons(props, incident)}</div>`;
}

function firstScreenHtml(
  props: WebScreenProps,
  incident: Incident,
  steps: readonly NextStep[],
  cards: readonly Html[],
): Html {
  const { agent, knowledge, nowMs, newLogLines: logLines } = props;
  const briefing = briefingOf(situationSourcesOf(agent, nowMs), incident, { steps, logLines });
  return html`<p class="crumb">${incident.id} · SEV${incident.severity} · ${t`open ${coarseDurationText(nowMs - incident.openedAtMs)}`}</p>
<h1 class="tight">${incidentTitle(knowledge, incident)}</h1>${briefingHtml(briefing, cards)}`;
}

function keepSection({ knowledge }: WebScreenProps, incident: Incident): Html | null {
  const { id } = incident;
  const lines = renderForDisplay(afterRepairLines(knowledge, incident)).map((line) => html`<p>${line}</p>`);
  if (lines.length === 0) return null;
  const button = dialogButton({
    id: `keep-${id}`,
    label: t`Queue the repair for review`,
    prompt: t`Queue the repair of ${id} for review?`,
    body: html`<p>${t`Nothing is kept until the owner accepts it in homeostat review.`}</p>`,
    path: `/v1/incidents/${id}/keep`,
  });
  return html`<article class="ask">${lines}${isWorthKeeping(knowledge, incident) ? html`<div class="buttons">${button}</div>` : null}</article>`;
}

function suspectText({ kind, entity, confidence, evidenceFor }: Rendered<RankedCause>): string {
  const evidence = evidenceFor.map(({ text }) => text).join('; ');
  return `${formatPropertyOfEntity(term(kind), entityDisplayName(entity))} (${confidenceLevelText(confidence)}): ${evidence}`;
}

function feedbackButtons({ knowledge }: WebScreenProps, { id }: Incident): Html | null {
  const [prompt, means] = feedbackPrompt(id);
  const given = knowledge.feedback.get(id);
  const buttons = feedbackLabels
    .filter((says) => (says === 'undo') === (given !== undefined))
    .map((says) =>
      dialogButton({
        id: `${says}-${id}`,
        label: translated(feedbackButtonTexts[says]),
        prompt,
        body: html`<p>${means}</p>${reasonInputHtml()}`,
        path: `/v1/incidents/${id}/feedback`,
        sends: { says },
      }),
    );
  const heading = given ? t`feedback of ${given.personId}: ${translated(feedbackButtonTexts[given.says])}` : null;
  return sectionHtml(heading ?? prompt, html`<div class="buttons">${buttons}</div>`);
}

export function weeklyReportScreen({ knowledge, status, nowMs }: WebScreenProps): Html {
  return html`<div class="report">${contentOf(reportSheetHtml(weeklyReport(knowledge, status.clusterId, nowMs)))}</div>`;
}

/** Extracts the main content from an HTML report as `homeostat report` writes it. */
function contentOf(report: string): Html {
  return new Html(/<main>(.*)<\/main>/s.exec(report)![1]!);
}
