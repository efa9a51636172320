import type { EntityRef } from '../../../model/entity.ts';
import type { Incident, RankedCause } from '../../../model/incident.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { isRouteSignal } from '../../../model/telemetry/route.ts';
import type { TrustLevel } from '../../../model/telemetry/trust.ts';
import { trustOfSeries } from '../../monitor/evidence.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { metricLimitOf } from '../detectors/limits.ts';
import { type AnalysisContext, type Finding, signalIdOf } from './finding.ts';

export const isEngineSignal = ({ trust }: Pick<Signal, 'trust'>): boolean => trust === undefined;
export const isPushed = ({ trust }: { readonly trust?: TrustLevel | undefined }): boolean => trust === 'pushed';

/** Whether a signal is an alert that was polled under `alertsAreSymptoms`. */
export const isAlertSymptom = ({ kind, trust }: Signal): boolean => kind === 'alert' && trust === 'queried';

/** Whether such alerts are all that an incident rests on. */
export const isAlertIncident = ({ trust, signalIds }: Pick<Incident, 'trust' | 'signalIds'>): boolean =>
  trust === 'queried' && signalIds.length > 0 && signalIds.every((id) => id.startsWith('alert:'));

/** Whether a signal rests on text, which any client of a service may get into its log, or on the paths that it asks for. */
export function isTextSignal(signal: Signal): boolean {
  return signalTraits[signal.kind].from === 'text' || signal.condition?.suspected === true || isRouteSignal(signal);
}

/** Whether only what clients send shows a cause: it was read from log text, or nothing but text stands beside a failing route. */
export function restsOnText(
  cause: RankedCause | undefined,
  { signalIds }: Incident,
  raised: Iterable<Signal>,
): boolean {
  if (cause?.suspected) return true;
  const own = [...raised].filter(({ id, severity }) => severity !== 'info' && signalIds.includes(id));
  return own.some(isRouteSignal) && own.every(isTextSignal);
}

/** The signals that may justify a plan of each trust level. Log text never counts as queried. */
export const countsAs = {
  engine: isEngineSignal,
  queried: (signal: Signal): boolean => !isPushed(signal) && !isTextSignal(signal),
} as const;

export const asQueried = (finding: Finding): Finding => ({ ...finding, trust: 'queried' });

/** The context on a monitor's `inventory`, without the entities that only servers report; null while there is none. */
export function managedContext(context: AnalysisContext, monitor: Monitor = context.monitor): AnalysisContext | null {
  const { inventory } = monitor;
  if (monitor === context.monitor && inventory === context.inventory) return context;
  return inventory && { ...context, monitor, inventory, topology: topologyOf(inventory) };
}

interface Measurement {
  readonly entity: EntityRef;
  readonly metric?: string | null;
}

/** The trust of what was derived from one series or stage, or else of its entity. */
export function trustOfMeasurement(
  { monitor, inventory }: AnalysisContext,
  { entity, metric = null }: Measurement,
): TrustLevel {
  const { engineInventory, pipeline } = monitor;
  const own = trustOfSeries(monitor, entity, metric) ?? pipeline.nodeOf(entity)?.trust;
  if (own !== undefined) return own;
  const isOnlyQueried =
    engineInventory === null || (!isInInventory(entity, engineInventory) && isInInventory(entity, inventory));
  return isOnlyQueried ? 'queried' : 'engine';
}

/** A trend towards a limit is also queried if only a server knows the limit. */
export function trustOfTrend(context: AnalysisContext, trend: Measurement): TrustLevel {
  const { engineInventory } = context.monitor;
  const { entity, metric } = trend;
  if (engineInventory === null || metric == null) return trustOfMeasurement(context, trend);
  const [own, observed] = [topologyOf(engineInventory), context.topology].map((topology) =>
    metricLimitOf(topology, context.slos, entity, metric),
  );
  return own === observed ? trustOfMeasurement(context, trend) : 'queried';
}

/** Marks the findings that rest on a queried series. */
export function withTrustOfSeries(context: AnalysisContext, findings: readonly Finding[]): Finding[] {
  return findings.map((finding) => (trustOfMeasurement(context, finding) === 'queried' ? asQueried(finding) : finding));
}

/**
 * Runs a stateless detector that combines several series. What it finds only with the queried ones is queried.
 * @param engine the context without queried evidence
 */
export function findWithTrust(
  detect: (context: AnalysisContext) => Finding[],
  engine: AnalysisContext,
  whole: AnalysisContext,
): Finding[] {
  const proven = detect(engine);
  if (engine === whole) return proven;
  const ids = new Set(proven.map(signalIdOf));
  return [
    ...proven,
    ...detect(whole)
      .filter((finding) => !ids.has(signalIdOf(finding)))
      .map(asQueried),
  ];
}
