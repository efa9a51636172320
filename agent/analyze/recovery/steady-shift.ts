import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { type ControlRecord, createControlRecord } from '../../../model/record.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement } from '../../../model/statement.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { sloErrorsMetric } from '../../../model/telemetry/slo.ts';
import { readSeriesWindow, type SeriesWindow } from '../../monitor/series-window.ts';
import { downsampleByMedian, theilSen } from '../detectors/statistics.ts';
import { canFaultAffectEntity } from '../incidents/group-signals.ts';
import type { IncidentRegistry } from '../incidents/incident-registry.ts';
import { closeIncident } from '../incidents/resolve.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { levelsToAccept } from './accepted-levels.ts';
import {
  analysisContextFor,
  currentMetricReading,
  type RecoveryMeasurementsBySource,
  recoveryMeasurementsFor,
} from './measurements.ts';
import { checkSignalRecovery } from './recovery.ts';
import { eventSloRecovery } from './telemetry.ts';

const openMsMin = 1_200_000;
const steadyMs = 600_000;
const significantZ = 3;
/** Metrics that rise with load without anything being broken. Error rates are not included. */
const loadMetrics = new Set(['queue.depth', 'queue.oldest_age', 'work.duration', 'work.latency', 'call.duration']);
/** Maximum acceptable message age for a queue that has no SLO. */
const lagMsMax = 30_000;

/**
 * Closes incidents whose only remaining symptom is a metric that settled at a higher but harmless level. The metric
 * must not be growing, and all affected SLOs must be met. The new level is recorded as accepted.
 */
export function acceptSteadyShifts(
  all: RecoveryMeasurementsBySource,
  registry: IncidentRegistry,
  nowMs: number,
): (ControlRecord | Incident)[] {
  return [...registry.cases].flatMap(([incidentId, one]) => {
    const { openedAtMs, state, workloadIds = [] } = one.incident;
    if (nowMs - openedAtMs < openMsMin || state === 'acting' || state === 'verifying') return [];
    const left = one.signals
      .values()
      .filter((signal) => typeof checkSignalRecovery(all, signal, workloadIds) !== 'string');
    if (!left.every((signal) => isHarmless(all, signal))) return [];
    const accepted = levelsToAccept(all, one);
    if (accepted.length === 0) return [];
    const record = createControlRecord('accepted', nowMs, statement('steady-shift', { forMs: steadyMs }));
    // Remove the accepted signals before closing the incident, so that baselines learn the new values as normal.
    for (const { signal } of accepted) one.signals.delete(signal.id);
    return [{ ...record, incidentId, accepted }, ...closeIncident(registry, incidentId, 'recovered', nowMs)];
  });
}

function isHarmless(all: RecoveryMeasurementsBySource, signal: Signal): boolean {
  const { kind, metric, entity } = signal;
  const context = analysisContextFor(all, signal);
  // A member that still differs from its peers is not harmless, because higher load would affect all peers alike.
  const isShift =
    kind === 'peer-outlier'
      ? !recoveryMeasurementsFor(all, signal)[0].tracks.has(signal.id)
      : kind === 'level-high' || kind === 'backlog-growing' || kind === 'slo-at-risk';
  if (!isShift || context === null || !loadMetrics.has(metric ?? '')) return false;
  const own = steadyWindow(all, signal, metric!);
  const { atMs, values } = own === null ? { atMs: [], values: [] } : downsampleByMedian(own, 30);
  if (own === null || (theilSen(atMs, values)?.z ?? 0) >= significantZ) return false;
  const slos = slosAffectedBy(context, entity);
  const holds = ({ entity: of, metric: indicator, direction, bound }: Objective) =>
    indicator === sloErrorsMetric
      ? eventSloRecovery(all, of) === 'recovered'
      : steadyWindow(all, { ...signal, entity: of }, indicator)?.values.every((value) =>
          direction === 'below' ? value <= bound : value >= bound,
        );
  return slos.length > 0 && slos.every(holds);
}

type Objective = Pick<Slo, 'entity' | 'metric' | 'direction' | 'bound'>;

function slosAffectedBy({ slos, inventory, topology }: AnalysisContext, entity: EntityRef): readonly Objective[] {
  const affected = (all: readonly Objective[]) =>
    all.filter((slo) => canFaultAffectEntity(entity, slo.entity, topology));
  const declared = affected(slos);
  if (declared.length > 0) return declared;
  const lag = { metric: 'queue.oldest_age', direction: 'below', bound: lagMsMax } as const;
  return affected(inventory.queues.map(({ id }) => ({ ...lag, entity: { kind: 'queue', id } })));
}

/** Returns null unless the metric is fresh and was measured for most of `steadyMs`. */
function steadyWindow(all: RecoveryMeasurementsBySource, about: Signal, metric: string): SeriesWindow | null {
  const reading = currentMetricReading(all, about, metric);
  if (reading === null) return null;
  const { monitor, nowMs } = reading.context;
  const window = readSeriesWindow(monitor.series, reading.id, nowMs - steadyMs);
  const cadenceMs = monitor.series.cadenceMs[reading.id]!;
  return window.values.length * cadenceMs >= 0.8 * steadyMs ? window : null;
}
