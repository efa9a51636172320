import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { seriesOfEntity } from '../../monitor/series-store.ts';
import { workLostThrough } from '../incidents/lost-work.ts';
import { analysisContextFor, isSeriesFresh, type RecoveryStatus } from '../recovery/measurements.ts';
import { workloadsRecovery } from '../recovery/recovery.ts';
import { isTextSignal } from '../signals/trust.ts';
import { describeBadWork } from '../slis/bad-work.ts';
import type { HealthReading } from './reading.ts';
import { isJustBackFromCrash, readInstance, readReplicas } from './replicas.ts';
import type { HealthScope, Telemetry } from './scope.ts';
import { readDraining, readSymptom } from './symptoms.ts';
import { workHealthOf } from './work.ts';

/** What showed a fault. */
export interface FaultEvidence {
  readonly signals: readonly Signal[];
  /** Workloads that need all their replicas before a signal on them has ended. */
  readonly workloadIds?: readonly string[];
  /** Entities that must still send samples, if they ever did. */
  readonly sampled?: readonly EntityRef[];
}

/** What must be well. */
export interface HealthSubject extends Partial<FaultEvidence> {
  /** The keys of engine-reported conditions that must be gone. */
  readonly conditionKeys?: readonly string[];
  readonly instanceIds?: readonly string[];
  /** Workloads that need a ready replica, and those that need nearly all. */
  readonly runningIds?: readonly string[];
  readonly completeIds?: readonly string[];
  /** Workloads whose requests or tasks must go well, where those are measured. */
  readonly workingIds?: readonly string[];
  /** What is normal is taken from before this time. */
  readonly onsetMs?: number;
  /** A backlog that is shrinking counts as good. */
  readonly mayDrain?: boolean;
}

export interface Health {
  readonly state: HealthReading['state'];
  /** The readings that have this state. */
  readonly evidence: readonly HealthReading[];
  readonly readings: readonly HealthReading[];
}

/**
 * The one judgement of health, for the outcome of every plan, the end of an incident, and giving a change back.
 * No samples, 0 of 0 replicas, and a moment between two crashes are never good.
 * @param sinceMs samples from before this time do not count
 */
export function healthOf(scope: HealthScope, subject: HealthSubject, sinceMs = 0): Health {
  const { topology, telemetry } = scope;
  const { conditionKeys = [], instanceIds = [], runningIds = [], completeIds = [] } = subject;
  const reported = conditionKeys.flatMap(
    (key) => topology.inventory.conditions?.find((found) => found.key === key) ?? [],
  );
  const readings: HealthReading[] = [
    ...reported.map(
      ({ summary }): HealthReading => ({
        state: 'bad',
        of: 'symptom',
        why: templated(phrase('still reported: {0}'), summary),
      }),
    ),
    ...instanceIds.flatMap((id) => topology.instances.get(id) ?? []).map((instance) => readInstance(scope, instance)),
    ...[...new Set([...completeIds, ...runningIds])].map((id) => readReplicas(scope, id, completeIds.includes(id))),
    ...(telemetry === undefined ? [] : readTelemetry(scope, telemetry, subject, sinceMs)),
  ];
  const having = (state: Health['state']) => readings.filter((reading) => reading.state === state);
  const state = (['bad', 'unknown'] as const).find((worst) => having(worst).length > 0) ?? 'good';
  return { state, evidence: having(state), readings };
}

function readTelemetry(
  scope: HealthScope,
  telemetry: Telemetry,
  subject: HealthSubject,
  sinceMs: number,
): HealthReading[] {
  const { topology, nowMs } = scope;
  const { signals = [], workloadIds = [], sampled = [], workingIds = [], onsetMs = nowMs, mayDrain } = subject;
  const ofSymptoms = signals.map((signal) => {
    const reading = readSymptom(telemetry, signal, workloadIds);
    if (reading.state === 'bad') return (mayDrain && readDraining(telemetry, signal, sinceMs)) || reading;
    const instance = signal.entity.kind === 'instance' ? topology.instances.get(signal.entity.id) : undefined;
    return instance && !reading.isRemoved && isJustBackFromCrash(instance, nowMs)
      ? readInstance(scope, instance)
      : reading;
  });
  const { context, incidents } = telemetry.analysis;
  if (context === null) return ofSymptoms;
  const services = { monitor: context.monitor, topology: context.topology, recovered: incidents.recovered, nowMs };
  const silent = sampled.filter((entity) => {
    const series = seriesOfEntity(context.monitor.series, entity);
    return series.length > 0 && !series.some((id) => isSeriesFresh(context, id));
  });
  return [
    ...workingIds.flatMap((id) => workHealthOf(services, id, sinceMs, onsetMs) ?? []),
    ...ofSymptoms,
    ...silent.map(
      ({ id }): HealthReading => ({
        state: 'unknown',
        of: 'work',
        why: statement('awaits-samples', { entity: id, metric: null }),
      }),
    ),
  ];
}

/** The health as of the last analysis. */
function currentHealth(telemetry: Telemetry, subject: HealthSubject): readonly HealthReading[] {
  const context = telemetry.analysis.context ?? telemetry.pushed.context;
  if (context === null) return [{ state: 'unknown', of: 'symptom', why: statement('awaits-inventory') }];
  return healthOf({ topology: context.topology, nowMs: context.nowMs, telemetry }, subject).readings;
}

/** What the end of a fault still waits for; nothing if fresh data shows that it is over. */
export function awaitedForRecovery(telemetry: Telemetry, subject: HealthSubject): Statement[] {
  return currentHealth(telemetry, subject).flatMap(({ state, why }) => (state === 'good' ? [] : why));
}

/** Whether one signal of an incident has ended. An incident about a whole workload also needs all of its replicas. */
export function recoveryInIncident(
  telemetry: Telemetry,
  signal: Signal,
  { entity, workloadIds = [] }: Incident,
): RecoveryStatus {
  const [reading] = currentHealth(telemetry, { signals: [signal], workloadIds });
  if (reading !== undefined && reading.state !== 'good') return reading.why;
  if (reading?.isRemoved) return 'removed';
  // An error that is no longer logged is not good work. Trusted counts raise a signal of their own.
  const scope = isTextSignal(signal) ? telemetry.analysis.context : null;
  const failing = scope && workLostThrough(scope, [signal]).find(({ reason }) => reason === 'failing');
  if (failing) return describeBadWork(failing);
  const context =
    entity.kind === 'workload' && signal.entity.kind === 'instance' && analysisContextFor(telemetry, signal);
  return context ? workloadsRecovery(context, [entity.id]) : 'recovered';
}
