import type { HistoricalAlert } from '../../agent/ports.ts';
import { alertSubjectOf } from '../../model/alerts/alert-subject.ts';
import { type EntityNameIndex, indexEntityNames } from '../../model/cluster/entity-names.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { PrometheusLabels, PrometheusSeries, SeriesPoint } from './series.ts';
import { containerEntityOf, type SeriesEntityLookups, scrapeTargetEntityOf } from './series-entities.ts';

interface AlertContext {
  readonly names: SeriesEntityLookups;
  /** The inventory that is used to find the entity that an alert is about. */
  readonly part: InventoryPart;
  readonly stepMs: number;
}

/** Alerts that fired, from the series `ALERTS` (https://prometheus.io/docs/prometheus/latest/configuration/alerting_rules/). */
export function historicalAlertsFromSeries(
  series: readonly PrometheusSeries[],
  context: AlertContext,
): HistoricalAlert[] {
  const known = indexEntityNames(context.part, context.part.identities ?? []);
  return series.flatMap(({ labels, points }) => {
    const { __name__: _, alertname: name = 'unnamed', alertstate: __, severity = null, ...otherLabels } = labels;
    const entity = alertEntityOf(otherLabels, context.names, known);
    const key = JSON.stringify([name, severity, ...Object.entries(otherLabels).toSorted()]);
    return contiguousRanges(points, context.stepMs).map(([fromMs, toMs]) => ({
      name,
      severity,
      entity,
      key,
      fromMs,
      toMs,
    }));
  });
}

function contiguousRanges(points: readonly SeriesPoint[], stepMs: number): [fromMs: number, toMs: number][] {
  const spans: [number, number][] = [];
  for (const { atMs } of points) {
    const last = spans.at(-1);
    if (last !== undefined && atMs - last[1] <= stepMs) last[1] = atMs;
    else spans.push([atMs, atMs]);
  }
  return spans;
}

function alertEntityOf(labels: PrometheusLabels, names: SeriesEntityLookups, known: EntityNameIndex): EntityRef | null {
  const listed = (entity: EntityRef | undefined) => (entity ? known.find(entity.kind, entity.id) : null);
  const container = listed(containerEntityOf(labels, names)?.entity);
  if (container !== null) return container;
  const subject = alertSubjectOf(labels, known);
  // An alert about a scrape target names it by address. Find the matching inventory instance, whose id may instead be a
  // pod name or `job/address`.
  const isOfTarget = subject !== null && ['name', 'instance', 'service', 'job'].includes(subject.label);
  const served =
    isOfTarget && subject.entity.kind !== 'node' ? listed(scrapeTargetEntityOf(labels, names)?.entity) : null;
  return served ?? (subject?.isKnown ? subject.entity : null);
}
