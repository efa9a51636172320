import { isMonitoring } from '../../agent/analyze/activity/witnesses.ts';
import { instancesToLookAt } from '../../agent/analyze/diagnose/look-causes.ts';
import { callersOf, servicesBehind } from '../../agent/analyze/services/service-graph.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { lookKey } from '../../agent/monitor/recent-looks.ts';
import { applicationOf } from '../../agent/monitor/slis/applications.ts';
import type { Topology } from '../../agent/monitor/topology.ts';
import { showsLittleSpace } from '../../investigate/looks/space.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import { type LookName, lookSource } from '../../model/investigation/look.ts';
import { exhaustionOfSignal } from '../../model/prediction/signal.ts';
import type { Signal } from '../../model/signal.ts';
import { minuteMs } from '../../model/time.ts';

interface IncidentReview {
  readonly monitor: Monitor;
  readonly incident: Incident;
  readonly diagnosis: Pick<Diagnosis, 'causes' | 'atMs'>;
  readonly signals: readonly Signal[];
}

const instancesMax = 16;
const replicasMax = 3;
const spaceResources = ['disk', 'inodes'];
const repeatMs = 30_000;
/** The search for files reads the disk, so it is repeated less often. */
const growthRepeatMs = 5 * minuteMs;

/**
 * The instances that are inspected during an incident: the rules' suspects first, and then the rest of the application,
 * because the rules may suspect the wrong workload. Every workload gets one replica before any gets a second. A forecast
 * knows its place, so only that workload and its callers are inspected for it.
 */
export function instancesToInspect(review: IncidentReview & { readonly topology: Topology }): string[] {
  const { monitor, topology, incident, diagnosis, signals } = review;
  const suspects = instancesToLookAt(review, incident, diagnosis);
  const entities = [incident, ...signals].map(({ entity }) => entity);
  const affected = new Set(entities.flatMap((entity) => servicesBehind(topology, entity)));
  const applications = new Set([...affected].map((id) => applicationOf(monitor, id)));
  const suspected = suspects.flatMap((id) => topology.instances.get(id)?.workloadId ?? []);
  const callers = new Set([...affected, ...suspected].flatMap((id) => callersOf(topology, id)));
  const priorityOf = (id: string) =>
    affected.has(id) ? 0 : topology.workloads.get(id)?.isDataStore ? 1 : callers.has(id) ? 2 : 3;
  const named = new Set(entities.map(({ id }) => id));
  const isForecast = signals.length > 0 && signals.every((signal) => exhaustionOfSignal(signal)?.isFull === false);
  const others = [...(isForecast ? affected.union(callers) : topology.workloads.keys())]
    .filter((id) => applications.has(applicationOf(monitor, id)) && !isMonitoring(topology, id))
    .sort((a, b) => priorityOf(a) - priorityOf(b))
    .flatMap((id) =>
      (topology.instancesOfWorkload.get(id) ?? [])
        .filter(({ state }) => state === 'running')
        .sort((a, b) => Number(named.has(b.id)) - Number(named.has(a.id)))
        .slice(0, replicasMax)
        .map((instance, round) => ({ id: instance.id, round })),
    )
    .sort((a, b) => a.round - b.round);
  return [...new Set([...suspects, ...others.map(({ id }) => id)])].slice(0, instancesMax);
}

/** An inspection is repeated less often as the diagnosis ages, unless the diagnosis rests on what it found. */
export function isDue(look: LookName, instanceId: string, review: IncidentReview, nowMs: number): boolean {
  const { monitor, incident, diagnosis } = review;
  if (look === 'growth' && !lacksSpace(instanceId, review)) return false;
  const { observedAtMs = 0, findings = [] } = monitor.looks.latest.get(lookKey(look, instanceId)) ?? {};
  const isEvidence = diagnosis.causes.some(
    ({ kind, condition }) => condition?.source === lookSource && findings.some(({ cause }) => cause === String(kind)),
  );
  const waitMs = Math.max(look === 'growth' ? growthRepeatMs : repeatMs, isEvidence ? 0 : (nowMs - diagnosis.atMs) / 2);
  return observedAtMs < incident.openedAtMs || nowMs - observedAtMs >= waitMs;
}

const lacksSpace = (instanceId: string, { monitor, signals }: IncidentReview): boolean =>
  showsLittleSpace(monitor.looks.latest.get(lookKey('space', instanceId))?.lines ?? []) ||
  signals.some((signal) => spaceResources.some((name) => exhaustionOfSignal(signal)?.resource === name));
