import { type EntityRef, entityKey } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { entityDisplayName, formatTimeOfDay, percentText } from '../../model/text.ts';
import {
  type ActiveFailurePrediction,
  type ActiveForecast,
  type ForecastsView,
  failureProbabilityText,
  failureTargetName,
  forecastsView,
} from '../../views/forecasts.ts';
import { compactMetricValueText } from '../../views/format-amounts.ts';
import { type Html, html } from '../../views/html/html.ts';
import { htmlTable } from '../../views/html/html-report.ts';
import { metricLabel } from '../../views/metric-label.ts';
import {
  coarseDurationText,
  headlineHtml,
  listHtml,
  matchesSearch,
  omittedCountHtml,
  searchField,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';

const chartsMax = 6;
const failuresMax = 20;

/**
 * The forecast screen: approaching limits, soonest first, predicted failures, and the capacity needed at twice the
 * load.
 */
export function forecastScreen({ agent, knowledge, nowMs, about }: WebScreenProps): Html {
  const at = (loadFactor: number) => forecastsView(knowledge, { nowMs, inventory: agent.inventory(), loadFactor });
  const view = at(1);
  const forecasts = view.forecasts.filter(({ entity, metric }) =>
    matchesSearch(`${entityKey(entity)} ${metric}`, about),
  );
  const failures = view.predictions.filter(({ entity }) => matchesSearch(entityKey(entity), about));
  const next = view.forecasts.find(({ ahead }) => ahead !== null);
  const answer = next
    ? headlineHtml(`${seriesName(next)}:`, limitText(next))
    : headlineHtml(t`No limit is forecast to be reached.`, t`Series with a forecast: ${view.forecasts.length}.`);
  const reasons = failures
    .slice(0, failuresMax)
    .map((one) => html`<div><b>${failureTargetName(one)}</b> ${failureText(one)}${listHtml(one.reasons)}</div>`);
  return html`${answer}${searchField(about)}<div class="charts" id="charts">${forecasts.slice(0, chartsMax).map(figure)}</div>${omittedCountHtml(forecasts, chartsMax)}
${sectionHtml(t`Predicted failures`, listHtml(reasons, 'rows'))}${omittedCountHtml(failures, failuresMax)}
${view.capacity ? sectionHtml(t`Members needed at the next peak`, capacityTable(view.capacity, at(2).capacity!)) : null}`;
}

/** One row for each approaching limit, predicted failure or capacity peak. */
export function upcomingForecastRows({ forecasts, predictions, capacity = [] }: ForecastsView): Html[] {
  const row = (entity: EntityRef, name: string, text: string) =>
    html`<a href="/forecast?${String(new URLSearchParams({ q: entityKey(entity) }))}">${name}</a> <small>${text}</small>`;
  const limits = forecasts.filter(({ ahead }) => ahead !== null);
  // Leave out failure predictions for entities that are already listed, and for disks, which appear among the warnings.
  const isNew = ({ entity, disk }: ActiveFailurePrediction) =>
    disk === undefined && !limits.some((one) => entityKey(one.entity) === entityKey(entity));
  return [
    ...limits.map((one) => row(one.entity, seriesName(one), limitText(one))),
    ...predictions.filter(isNew).map((one) => row(one.entity, entityDisplayName(one.entity), failureText(one))),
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

function limitText({ ahead }: ActiveForecast): string {
  if (ahead === null) return t`No limit is forecast to be reached.`;
  if (ahead.crossMsP50 === null)
    return t`may reach its limit in ${coarseDurationText((ahead.crossMsP10 ?? ahead.crossMsP90)!)}`;
  return t`at its limit in about ${coarseDurationText(ahead.crossMsP50)}`;
}

function failureText(one: ActiveFailurePrediction): string {
  return t`may fail within ${coarseDurationText(one.leftMs)} (${failureProbabilityText(one)})`;
}

function figure(forecast: ActiveForecast): Html {
  const { entity, metric, unit, atMs, stepMs, q10, q90, ahead, pastCoverageRatio } = forecast;
  const query = String(new URLSearchParams({ ...entity, metric }));
  const until = formatTimeOfDay(atMs + stepMs * q10.length).slice(0, 5);
  const [low, high] = [q10, q90].map((path) => compactMetricValueText(path.at(-1)!, unit));
  const range = low === high ? t`near ${low} at ${until}` : t`between ${low} and ${high} at ${until}`;
  const text = ahead === null ? range : limitText(forecast);
  const record =
    pastCoverageRatio === null ? null : t`So far ${percentText(pastCoverageRatio)} of values fell inside the band.`;
  return html`<section id="${query}"><h2>${seriesName(forecast)} <small>${text}</small></h2>
<forecast-chart id="chart-${query}" data-own data-from="/page/series?${query}" role="img" aria-label="${seriesName(forecast)}: ${text}"></forecast-chart><small>${record}</small></section>`;
}

type Capacity = NonNullable<ForecastsView['capacity']>[number];

const peakOf = ({ ahead }: Capacity) => ahead.toSorted((a, b) => b.load - a.load)[0];

function capacityTable(asForecast: readonly Capacity[], doubled: readonly Capacity[]): Html {
  const table = htmlTable(
    [t`Workload`, t`Current`, t`As forecast`, t`At twice the load`, t`Maximum`],
    asForecast.map((one, i) => [
      one.entity.id,
      one.members,
      peakOf(one)?.needed ?? '–',
      peakOf(doubled[i]!)?.needed ?? '–',
      one.sizing.ceiling,
    ]),
  );
  return html`${table}${listHtml(asForecast.map(({ entity, why }) => `${entity.id}: ${why}`))}`;
}
