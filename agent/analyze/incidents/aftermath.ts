import { type EntityRef, entityKey, isSameEntity } from '../../../model/entity.ts';
import type { Diagnosis } from '../../../model/incident.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { byId } from '../../monitor/inventory-index.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { lastSampleAtMs, seriesOfEntity } from '../../monitor/series-store.ts';
import { consumersOf, type Topology } from '../../monitor/topology.ts';
import { symptomCauses } from '../programs/signals.ts';
import { isLoggedSymptom } from './by-application.ts';
import type { TrackedIncident } from './incident-registry.ts';

interface Scope {
  readonly signals: readonly Signal[];
  readonly monitor: Monitor;
  readonly nowMs: number;
}

/** If a new fault joins a lingering incident, the signals that cleared before it are excluded from the evidence. */
export function setEndedSignalsAside(one: TrackedIncident, input: Scope, topology: Topology): void {
  const { signals: raised } = input;
  const { diagnosis, signals, supersededSignalIds } = one;
  if (diagnosis === null) return;
  const isNew = (signal: Signal) =>
    signals.has(signal.id) &&
    wentDown(signal, diagnosis.atMs) &&
    !endedWithNode(signal, one, input) &&
    !isPoisonMessageCrash(signal, diagnosis, topology);
  if (!raised.some(isNew)) return;
  const now = new Set(raised.map((signal) => signal.id));
  for (const id of signals.keys()) if (!now.has(id)) supersededSignalIds.add(id);
}

/** A poison message crashes one consumer after another, so a further crash is not a new fault. */
function isPoisonMessageCrash({ entity }: Pick<Signal, 'entity'>, { causes }: Diagnosis, topology: Topology): boolean {
  const [cause] = causes;
  if (cause?.kind !== 'poison-message' || entity.kind !== 'instance') return false;
  const workloadId = topology.instances.get(entity.id)?.workloadId;
  return consumersOf(topology, cause.entity.id).some(({ id }) => id === workloadId);
}

/**
 * True if the new diagnosis differs only because the evidence for the old cause has cleared, and the new cause is no
 * more confident than the old one was.
 */
export function isOnlyAftermath(
  old: Diagnosis,
  next: Diagnosis,
  raised: readonly Signal[],
  topology: Topology,
): boolean {
  const [was] = old.causes;
  const [is] = next.causes;
  if (was === undefined || is === undefined) return false;
  // A condition that is still raised is a fault of its own, unless it is only the errors that a proven fault leaves in logs.
  const reported = is.condition && raised.find(({ condition }) => condition?.key === is.condition!.key);
  if (reported !== undefined && (was.suspected || !isLoggedSymptom(reported))) return false;
  if (was.kind === is.kind && entityKey(was.entity) === entityKey(is.entity)) return false;
  if (is.kind === 'instance-crash' && isPoisonMessageCrash(is, old, topology))
    return next.causes.some(({ kind }) => kind === was.kind);
  const shown = next.causes.flatMap((cause) => cause.evidenceFor.map(({ signalId }) => signalId));
  const isNewFault = (signal: Signal) => wentDown(signal, old.atMs) || isUnnamedPeerFault(signal, old, topology);
  if (raised.some((signal) => shown.includes(signal.id) && isNewFault(signal))) return false;
  const signalEvidence = was.evidenceFor.filter(({ signalId }) => signalId !== null);
  const gone =
    signalEvidence.length > 0 &&
    signalEvidence.every(({ signalId }) => raised.every((signal) => signal.id !== signalId));
  return (
    gone && (is.confidence <= was.confidence || (was.condition?.program !== undefined && symptomCauses.has(is.kind)))
  );
}

/**
 * True if the signal is a critical instance or node failure that began after `afterMs`. Such a failure is a new fault,
 * not an after-effect.
 */
function wentDown({ severity, entity, sinceMs }: Signal, afterMs: number): boolean {
  return severity === 'critical' && (entity.kind === 'instance' || entity.kind === 'node') && sinceMs > afterMs;
}

/**
 * Whether another replica than the diagnosed one is down, and the diagnosis does not name it. Outside a replica group,
 * replicas do not need each other, so that is a fault of its own, whenever it began.
 */
function isUnnamedPeerFault({ kind, entity }: Signal, { causes }: Diagnosis, topology: Topology): boolean {
  const instanceOf = (ref?: EntityRef) => (ref?.kind === 'instance' ? topology.instances.get(ref.id) : undefined);
  const peer = instanceOf(entity);
  if (peer === undefined || signalTraits[kind].instance === undefined || topology.groupsOfInstance.has(peer.id))
    return false;
  return (
    instanceOf(causes[0]?.entity)?.workloadId === peer.workloadId &&
    !causes.some((cause) => isSameEntity(cause.entity, entity))
  );
}

/** Samples may still arrive this long after a node was seen to be down. */
const lateMs = 30_000;

/** Whether an instance was lost with its node: it has neither sent a sample nor started since the node went down. */
function endedWithNode({ entity }: Signal, { signals }: TrackedIncident, { monitor, nowMs }: Scope): boolean {
  const { inventory, events, series } = monitor;
  const nodeId = entity.kind === 'instance' ? byId(inventory?.instances ?? []).get(entity.id)?.nodeId : undefined;
  const down = signals.get(`node-down:node/${nodeId}`);
  // Ignore an outage dated in the future, as happens after the clock is set back.
  if (down === undefined || down.sinceMs > nowMs) return false;
  const own = seriesOfEntity(series, entity);
  if (own.some((id) => (lastSampleAtMs(series, id) ?? 0) > down.sinceMs + lateMs)) return false;
  return !events.some(
    ({ name, entity: on, observedAtMs }) =>
      name === 'instance.started' && on.id === entity.id && observedAtMs > down.sinceMs,
  );
}
