import { isAlertIncident } from '../../agent/analyze/signals/trust.ts';
import { symptomAlertsOf } from '../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import type { FiredAlert } from '../../model/alerts/alert.ts';
import { type EntityRef, entityKey, type IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { SignalNumbers } from '../../model/incidents/signal-numbers.ts';
import type { InvestigationAnswer, InvestigationToolCall, ToolFact } from '../../model/investigation/investigation.ts';
import { forecastBand } from '../html/forecast-band.ts';
import type { ChartPoint, ForecastBandPoint } from '../html/line-chart.ts';
import type { QueryContext } from '../query/query-context.ts';
import { proximityToQueriedEntity } from '../query/tool-scope.ts';

/** The most informative series of an incident, with its baseline and forecast at detection time. */
export interface IncidentChart {
  readonly entity: EntityRef;
  readonly metric: string;
  readonly unit: string;
  readonly fromMs: number;
  /** Null if no detector raised a signal on this series. */
  readonly numbers: SignalNumbers | null;
  readonly ahead: readonly ForecastBandPoint[];
  readonly points: readonly ChartPoint[];
}

/** Extra material for an incident report that the journal does not hold: a chart and an LLM draft. */
export interface IncidentAnnex {
  readonly chart: IncidentChart | null;
  /** The LLM's sentences that passed validation, with the records that they cite. */
  readonly draft: (Pick<InvestigationAnswer, 'id' | 'claims'> & { readonly records: readonly ToolFact[] }) | null;
}

const pointsMax = 400;
const marginMs = 5 * 60_000;

export function incidentReportLlmDraft({
  answer,
  looks,
}: {
  readonly answer: InvestigationAnswer;
  readonly looks: readonly InvestigationToolCall[];
}): IncidentAnnex['draft'] {
  const claims = answer.claims.filter(({ from }) => from === 'model');
  const cited = looks
    .flatMap(({ facts }) => facts)
    .filter(({ id }) => claims.some(({ evidence }) => evidence.includes(id)));
  const records = [...new Map(cited.map((fact) => [fact.id + fact.text, fact])).values()];
  return claims.length === 0 ? null : { id: answer.id, claims, records };
}

/** Extends the stored chart of an incident with the samples measured since, or creates the chart. */
export function updateIncidentChart(
  context: QueryContext,
  id: IncidentId,
  stored: IncidentChart | null,
): IncidentChart | null {
  const incident = context.knowledge.incidents.get(id);
  if (incident === undefined) return null;
  const isSettled = stored?.numbers?.limit !== undefined || incident.resolvedAtMs !== null;
  const alerts = isAlertIncident(incident) ? symptomAlertsOf(context.knowledge, id) : [];
  const signalled = isSettled ? null : (signalledChart(context, incident) ?? alertChart(alerts));
  const isBetter = signalled !== null && (stored?.numbers == null || signalled.numbers?.limit !== undefined);
  const chart = isBetter ? signalled : (stored ?? queueAgeChart(context, incident));
  if (chart === null) return null;
  const [afterMs, untilMs] = [
    chart.points.at(-1)?.[0] ?? chart.fromMs,
    (incident.resolvedAtMs ?? context.nowMs) + marginMs,
  ];
  const series = [...alerts.map(seriesOfAlert), ...context.series(chart.entity)].find(
    ({ metric }) => metric === chart.metric,
  );
  const all = [...chart.points, ...(series?.points ?? []).filter(([atMs]) => atMs > afterMs && atMs <= untilMs)];
  if (all.length < 2) return null;
  // Keep one point per time bucket. Bucket sizes are powers of two, so repeated downsampling leaves the points evenly
  // spaced.
  const stepMs = 2 ** Math.ceil(Math.log2((all.at(-1)![0] - chart.fromMs) / pointsMax));
  const points = [...new Map(all.map((point) => [Math.floor(point[0] / stepMs), point])).values()];
  return { ...chart, unit: series?.unit ?? chart.unit, points };
}

/** A chart of one of the incident's signals, preferably one with a limit. */
function signalledChart({ knowledge }: QueryContext, incident: Incident): IncidentChart | null {
  const measured = incident.signalIds
    .flatMap((id) => knowledge.signals.get(id) ?? [])
    .filter(({ numbers, metric }) => numbers && metric);
  const signal = measured.find(({ numbers }) => numbers!.limit !== undefined) ?? measured[0];
  if (signal === undefined) return null;
  const [entity, metric, numbers] = [signal.entity, signal.metric!, signal.numbers!];
  const forecast = knowledge.forecasts.get(`${entityKey(entity)} ${metric}`);
  const ahead = forecast?.atMs === signal.atMs ? forecastBand(numbers.value, forecast) : [];
  return {
    entity,
    metric,
    unit: numbers.unit,
    numbers,
    ahead,
    fromMs: incidentStartMs(knowledge, incident) - marginMs,
    points: [],
  };
}

function seriesOfAlert({ rule, measured }: FiredAlert) {
  const { values = [], fromMs = 0, stepMs = 0 } = measured ?? {};
  const points = values.flatMap((value, step): ChartPoint[] =>
    value === null ? [] : [[fromMs + step * stepMs, value]],
  );
  return { metric: rule, unit: '{value}', points };
}

/** A chart of what the rule of the first alert measures, with its threshold. */
function alertChart(alerts: readonly FiredAlert[]): IncidentChart | null {
  for (const alert of alerts) {
    const { metric, unit, points } = seriesOfAlert(alert);
    const [first, last] = [points[0], points.at(-1)];
    if (first === undefined || last === undefined) continue;
    const limit = alert.measured?.threshold ?? undefined;
    const numbers = { value: last[1], unit, usual: null, peers: null, ...(limit !== undefined && { limit }) };
    return { entity: alert.entity, metric, unit, numbers, ahead: [], fromMs: first[0] - 1, points: [] };
  }
  return null;
}

/**
 * Charts the age of the oldest message in a related queue, which shows the impact on users. Used for incidents that
 * have no metric of their own, such as a crash.
 */
function queueAgeChart({ inventory }: QueryContext, incident: Incident): IncidentChart | null {
  const near = proximityToQueriedEntity({ inventory, entity: incident.entity });
  const entity = inventory?.queues
    .map(({ id }): EntityRef => ({ kind: 'queue', id }))
    .find((queue) => near(queue) !== 'elsewhere');
  if (entity === undefined) return null;
  return {
    entity,
    metric: 'queue.oldest_age',
    unit: 'ms',
    numbers: null,
    ahead: [],
    fromMs: incident.openedAtMs - marginMs,
    points: [],
  };
}
