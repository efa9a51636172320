import type { PastAlert } from '../../agent/ports.ts';
import { subjectOf } from '../../model/alert-subject.ts';
import type { EntityRef } from '../../model/entity.ts';
import { type EntityNames, entityNamesOf } from '../../model/entity-names.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Labels, Point, Series } from './series.ts';
import { containerOf, type Names, servedBy } from './things.ts';

interface Sight {
  readonly names: Names;
  /** What there was: an alert is about something of that, or nobody knows about what. */
  readonly part: InventoryPart;
  readonly stepMs: number;
}

/** Alerts that fired, from the series `ALERTS` (https://prometheus.io/docs/prometheus/latest/configuration/alerting_rules/). */
export function alertsIn(series: readonly Series[], sight: Sight): PastAlert[] {
  const known = entityNamesOf(sight.part, sight.part.identities ?? []);
  return series.flatMap(({ labels, points }) => {
    const { __name__: _, alertname: name = 'unnamed', alertstate: __, severity = null, ...about } = labels;
    const entity = aboutWhat(about, sight.names, known);
    const key = JSON.stringify([name, severity, ...Object.entries(about).toSorted()]);
    return unbroken(points, sight.stepMs).map(([fromMs, toMs]) => ({ name, severity, entity, key, fromMs, toMs }));
  });
}

function unbroken(points: readonly Point[], stepMs: number): [fromMs: number, toMs: number][] {
  const spans: [number, number][] = [];
  for (const { atMs } of points) {
    const last = spans.at(-1);
    if (last !== undefined && atMs - last[1] <= stepMs) last[1] = atMs;
    else spans.push([atMs, atMs]);
  }
  return spans;
}

function aboutWhat(labels: Labels, names: Names, known: EntityNames): EntityRef | null {
  const listed = (entity: EntityRef | undefined) => (entity ? known.find(entity.kind, entity.id) : null);
  const container = listed(containerOf(labels, names)?.entity);
  if (container !== null) return container;
  const subject = subjectOf(labels, known);
  // A target may be listed under its pod's name, or with its job's before its address.
  const isOfTarget = subject !== null && ['name', 'instance', 'service', 'job'].includes(subject.label);
  const served = isOfTarget && subject.entity.kind !== 'node' ? listed(servedBy(labels, names)?.entity) : null;
  return served ?? (subject?.isKnown ? subject.entity : null);
}
