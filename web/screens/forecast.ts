import { type EntityRef, entityKey } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { entityDisplayName, formatTimeOfDay, percentText } from '../../model/text.ts';
import type { ActiveForecast } from '../../views/breaks-next/active.ts';
import {
  certaintyText,
  nothingBreaksText,
  timeLeftText,
  upcomingFailureHeadline,
} from '../../views/breaks-next/text.ts';
import type { UpcomingFailure } from '../../views/breaks-next/types.ts';
import { type ForecastsView, forecastsView, otherForecasts } from '../../views/forecasts.ts';
import { compactMetricValueText } from '../../views/format-amounts.ts';
import { type Html, html } from '../../views/html/html.ts';
import { htmlTable } from '../../views/html/html-report.ts';
import { metricLabel } from '../../views/metric-label.ts';
import {
  headlineHtml,
  listHtml,
  matchesSearch,
  noMatchHtml,
  omittedCountHtml,
  searchField,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';

const chartsMax = 6;
const failuresMax = 20;

/** The forecast screen: what breaks next, the other forecast series, and the capacity needed. */
export function forecastScreen({ agent, knowledge, nowMs, about, status }: WebScreenProps): Html {
  const view = forecastsView(knowledge, { nowMs, inventory: agent.inventory() });
  const failures = view.breaksNext.filter(({ entity, metric, title }) =>
    matchesSearch(`${entityKey(entity)} ${metric ?? ''} ${title}`, about),
  );
  const others = otherForecasts(view).filter(({ entity, metric }) =>
    matchesSearch(`${entityKey(entity)} ${metric}`, about),
  );
  const [next] = view.breaksNext;
  const answer = headlineHtml(next ? upcomingFailureHeadline(next) : nothingBreaksText(status.predictionHorizonMs));
  const list =
    failures.length === 0
      ? null
      : html`<ol class="upcoming" id="upcoming">${failures.slice(0, failuresMax).map(failureItem)}</ol>`;
  const charts =
    others.length === 0 ? null : html`<div class="charts" id="charts">${others.slice(0, chartsMax).map(figure)}</div>`;
  return html`${answer}${searchField(about)}${noMatchHtml(about, failures.length + others.length)}${sectionHtml(t`What breaks next`, list)}${omittedCountHtml(failures, failuresMax)}
${status.notWatched ? sectionHtml(t`Not watched`, listHtml(status.notWatched.map(({ text }) => text))) : null}
${sectionHtml(t`Other series, 1 h ahead`, charts)}${omittedCountHtml(others, chartsMax)}
${view.capacity ? sectionHtml(t`Replicas needed at the next peak`, capacityTable(view.capacity)) : null}
${sectionHtml(t`What if`, listHtml([t`What if traffic doubles?`, t`Which node can we not lose?`].map(questionLink)))}`;
}

const questionLink = (q: string) => html`<a href="/ask?${String(new URLSearchParams({ q }))}">${q}</a>`;

function failureItem(row: UpcomingFailure): Html {
  const { id, entity, metric, title, stage, reasons, advice, incidentId, chart } = row;
  const incident = incidentId && html` <a href="/stories/${incidentId}">${incidentId}</a>`;
  return html`<li id="upcoming-${encodeURIComponent(id)}" data-stage="${stage}"><div><h3>${title}</h3>
<p><b>${timeLeftText(row)}</b> <small>${certaintyText(row)}</small>${incident}</p>${listHtml(reasons)}<p>${t`To do: ${advice}`}</p></div>
${chart && metric !== null ? chartElement(entity, metric, upcomingFailureHeadline(row)) : null}</li>`;
}

function chartElement(entity: EntityRef, metric: string, label: string): Html {
  const query = String(new URLSearchParams({ ...entity, metric }));
  return html`<forecast-chart id="chart-${query}" data-own data-from="/page/series?${query}" role="img" aria-label="${label}"></forecast-chart>`;
}

/** One row for each predicted failure or capacity peak. */
export function upcomingForecastRows({ breaksNext, capacity = [] }: ForecastsView): Html[] {
  const row = (entity: EntityRef, name: string, text: string) =>
    html`<a href="/forecast?${String(new URLSearchParams({ q: entityKey(entity) }))}">${name}</a> <small>${text}</small>`;
  return [
    ...breaksNext.map((failure) => row(failure.entity, failure.title, timeLeftText(failure))),
    ...capacity.flatMap((one) => {
      const peak = peakOf(one);
      // Skip a peak in the first hour, which has already started.
      return peak && peak !== one.ahead[0]
        ? row(one.entity, one.entity.id, t`needs ${peak.needed} at ${formatTimeOfDay(peak.atMs).slice(0, 5)}`)
        : [];
    }),
  ];
}

const seriesName = ({ entity, metric }: ActiveForecast) => `${entityDisplayName(entity)}, ${metricLabel(metric)}`;

function figure(forecast: ActiveForecast): Html {
  const { entity, metric, unit, atMs, stepMs, q10, q90, pastCoverageRatio } = forecast;
  const query = String(new URLSearchParams({ ...entity, metric }));
  const until = formatTimeOfDay(atMs + stepMs * q10.length).slice(0, 5);
  const [low, high] = [q10, q90].map((path) => compactMetricValueText(path.at(-1)!, unit));
  const range = low === high ? t`near ${low} at ${until}` : t`between ${low} and ${high} at ${until}`;
  const record =
    pastCoverageRatio === null ? null : t`So far ${percentText(pastCoverageRatio)} of values fell inside the band.`;
  return html`<section id="${query}"><h3>${seriesName(forecast)} <small>${range}</small></h3>
${chartElement(entity, metric, `${seriesName(forecast)}: ${range}`)}<small>${record}</small></section>`;
}

type Capacity = NonNullable<ForecastsView['capacity']>[number];

const peakOf = ({ ahead }: Capacity) => ahead.toSorted((a, b) => b.load - a.load)[0];

function capacityTable(asForecast: readonly Capacity[]): Html {
  const table = htmlTable(
    [t`Workload`, t`Current`, t`As forecast`, t`Maximum`],
    asForecast.map((one) => [one.entity.id, one.members, peakOf(one)?.needed ?? '–', one.sizing.ceiling]),
  );
  return html`${table}${listHtml(asForecast.map(({ entity, why }) => `${entity.id}: ${why}`))}`;
}
