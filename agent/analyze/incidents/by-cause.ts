import { type EntityRef, entityKey, isSameEntity } from '../../../model/entity.ts';
import { type Diagnosis, diagnosisConfidenceMin, type RankedCause } from '../../../model/incident.ts';
import { isConditionSignal, type Signal, signalTraits } from '../../../model/signal.ts';
import { isOnlyLostTelemetry } from '../../knowledge/blind-spots.ts';
import { consumersOf, producersOf, queuesReadBy, type Topology } from '../../monitor/topology.ts';
import { programSource } from '../programs/signals.ts';
import { withAllCallers } from '../services/service-graph.ts';
import { isPushed } from '../signals/trust.ts';
import { hasOtherResource, resourcesAmong } from './by-resource.ts';
import { isOfSameTier, isPushedGroup, tierOfIncident } from './by-trust.ts';
import { entitiesCoveredBy, entityAndOwnerKeys } from './condition-coverage.ts';
import { isConsequence, isSourceStaleSignal, type SignalGroup } from './group-signals.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { isLoadSignal } from './symptoms.ts';
import { catchUpMs, onsetMsOf, sameOnsetMs } from './timing.ts';

/** The leading cause that the rules found. Conditions have their own keys, and are grouped by those. */
export function diagnosedCause({ diagnosis }: TrackedIncident): RankedCause | undefined {
  const cause = diagnosis?.causes[0];
  return cause?.condition === undefined ? cause : undefined;
}

/** Whether the incident's own instance or node has a fault, although a cause elsewhere leads its diagnosis. */
function hasSecondFault({ diagnosis, incident: { entity } }: TrackedIncident): boolean {
  const own = diagnosis?.causes.findIndex(
    (one) => one.confidence >= diagnosisConfidenceMin && isSameEntity(one.entity, entity),
  );
  return (entity.kind === 'instance' || entity.kind === 'node') && (own ?? 0) > 0;
}

/** The open incident whose cause explains all of a group's signals, so that the group needs none of its own. */
export function incidentExplaining(
  { cases }: IncidentRegistry,
  group: SignalGroup,
  topology: Topology,
): TrackedIncident | undefined {
  const own = group.signals.filter((signal) => !isConsequence(signal));
  if (group.lead !== undefined) return undefined;
  return cases.values().find((one) => {
    if (isOnlyLostTelemetry(one.signals.values()) && !isOnlyLostTelemetry(group.signals)) return false;
    if (hasOtherResource(one, group)) return false;
    if (isLateBacklogOf(one, group, topology)) return true;
    const cause = diagnosedCause(one);
    const isAsTrusted = isOfSameTier(one.incident, group);
    if (cause && isAsTrusted && group.signals.every((signal) => lacksOnly(signal, cause.entity, topology))) return true;
    if (isAsTrusted && isKnownHang(one, group, topology)) return true;
    const isCurrent = isAsTrusted && one.incident.pendingRecovery === undefined;
    if (!isCurrent || cause === undefined || hasSecondFault(one)) return false;
    if (own.length > 0 && own.every((signal) => explains(cause, signal, topology))) return true;
    const rest = group.signals.filter((signal) => isConsequence(signal) || isFault(signal));
    return (
      cause.entity.kind !== 'queue' &&
      cause.kind !== 'crash-loop' &&
      rest.length > 0 &&
      rest.every((signal) => followsReplacement(one, signal, topology))
    );
  });
}

/** Another detector, such as a slow health check, may report an instance that has not been restarted since it hung. */
function isKnownHang({ signals }: TrackedIncident, group: SignalGroup, { instances }: Topology): boolean {
  const instance = group.anchor.kind === 'instance' ? instances.get(group.anchor.id) : undefined;
  if (instance?.state !== 'running' || !group.signals.some(({ kind }) => kind === 'not-ready')) return false;
  return signals
    .values()
    .some(
      ({ kind, entity, sinceMs }) =>
        kind === 'hung' && isSameEntity(entity, group.anchor) && sinceMs >= (instance.startedAtMs ?? 0),
    );
}

/** A member's restart may begin, and clear its own signal, before its replica group is seen to lack it. */
function lacksOnly({ kind, entity, severity }: Signal, member: EntityRef, { groups, instances }: Topology): boolean {
  if (kind !== 'quorum-at-risk' || severity === 'critical' || member.kind !== 'instance') return false;
  const lacking = groups.get(entity.id)?.members.filter(({ online, inSync }) => !online || !inSync) ?? [];
  return lacking.length === 1 && lacking[0]?.instanceId === member.id && instances.get(member.id)?.state === 'starting';
}

/** A program's fault may be repaired before the backlog that it caused shows in the metrics. */
function isLateBacklogOf(
  { incident, diagnosis, quietSinceMs }: TrackedIncident,
  group: SignalGroup,
  topology: Topology,
): boolean {
  const condition = diagnosis?.causes[0]?.condition;
  if (condition?.program === undefined || quietSinceMs === null) return false;
  // Log text counts only once a person has approved its repair.
  if (condition.suspected && incident.state !== 'verifying') return false;
  if (isPushed(incident) || isPushedGroup(group)) return false;
  const reached = withAllCallers(topology, [condition.entity.id]);
  return group.signals.every(
    ({ entity, sinceMs }) =>
      entity.kind === 'queue' &&
      sinceMs - quietSinceMs <= catchUpMs &&
      consumersOf(topology, entity.id).some(({ id }) => reached.has(id)),
  );
}

/** Whether a queue's signal began right after the incident's instances were replaced, perhaps on other nodes. */
function followsReplacement({ incident }: TrackedIncident, { entity, sinceMs }: Signal, topology: Topology): boolean {
  if (entity.kind !== 'queue') return false;
  return [...consumersOf(topology, entity.id), ...producersOf(topology, entity.id)]
    .filter(({ id }) => incident.workloadIds?.includes(id))
    .flatMap(({ id }) => topology.instancesOfWorkload.get(id) ?? [])
    .some(({ startedAtMs: atMs }) => atMs !== null && atMs > incident.openedAtMs && sinceMs - atMs <= catchUpMs);
}

function explains({ kind, entity }: RankedCause, signal: Signal, topology: Topology): boolean {
  const instance = signal.entity.kind === 'instance' ? topology.instances.get(signal.entity.id) : undefined;
  if (instance === undefined) return false;
  const isError = signal.metric === 'work.errors';
  if (kind === 'bad-deploy' || kind === 'config-error')
    return instance.workloadId === entity.id && (isError || isLoadSignal(signal));
  if (kind === 'slow-node' && instance.nodeId === entity.id) return isLoadSignal(signal);
  if (entity.kind !== 'queue' || !queuesReadBy(topology, instance.workloadId).some(({ id }) => id === entity.id))
    return false;
  return (isError && kind === 'poison-message') || (isLoadSignal(signal) && signal.metric !== 'work.duration');
}

/**
 * Of the incidents that share signals with a group, returns those that it continues. The others are about another fault,
 * and lose those signals.
 * @param isRollout the group is the backlog of a rollout
 */
export function claimIncidents(held: TrackedIncident[], group: SignalGroup, topology: Topology, isRollout: boolean) {
  const ids = new Set(group.signals.map(({ id }) => id));
  const others = held.filter((tracked) => {
    if (group.lead !== undefined) return isBeyondCondition(tracked, group, ids, topology);
    return isRollout ? isOlderOutage(tracked, group) : sharesOnlySymptoms(tracked, group);
  });
  for (const other of others) {
    for (const id of ids) other.signals.delete(id);
    other.incident = { ...other.incident, signalIds: other.incident.signalIds.filter((id) => !ids.has(id)) };
  }
  return held.filter((tracked) => !others.includes(tracked));
}

/** A condition does not continue a broader incident, or all faults on a busy node would merge into one. */
function isBeyondCondition(held: TrackedIncident, group: SignalGroup, ids: Set<string>, topology: Topology): boolean {
  if (group.lead?.security !== undefined || group.lead?.source === programSource) return false;
  const conditions = group.signals.filter(isConditionSignal);
  if (conditions.some(({ id }) => held.signals.has(id)) || ids.isSupersetOf(held.signals)) return false;
  const reach = [entityKey(group.anchor), ...conditions.flatMap(({ condition }) => entitiesCoveredBy(condition))];
  const isReached = entityAndOwnerKeys(held.incident.entity, topology).some((key) => reach.includes(key));
  return !isReached && !group.symptoms?.some(({ entity }) => isSameEntity(entity, held.incident.entity));
}

/** Two faults that share only a symptom, such as a backlog, stay two incidents. */
function sharesOnlySymptoms(held: TrackedIncident, { anchor, signals, symptoms }: SignalGroup): boolean {
  if (symptoms !== undefined || isSameEntity(held.incident.entity, anchor) || !signals.some(isFault)) return false;
  return (
    ((diagnosedCause(held)?.entity.kind ?? 'queue') !== 'queue' || hasSecondFault(held)) &&
    signals.every((signal) => isConsequence(signal) || !held.signals.has(signal.id)) &&
    held.signals.values().some(isFault)
  );
}

/** The backlog of a rollout is not the return of the one that a node's or an instance's fault caused long before. */
export function isOlderOutage(held: TrackedIncident, { signals }: SignalGroup): boolean {
  const kind = diagnosedCause(held)?.entity.kind;
  const isOld = onsetMsOf(signals) - held.incident.openedAtMs > sameOnsetMs;
  return isOld && (kind === 'node' || kind === 'instance' || kind === 'zone');
}

export function isFault(signal: Signal): boolean {
  if (isConsequence(signal) || signalTraits[signal.kind].from === 'text') return false;
  return !isLoadSignal(signal) || signal.metric === 'work.duration';
}

/** Harm is news to whoever was paged for its prediction, so it keeps an incident of its own. */
function fulfilsPrediction(one: TrackedIncident): boolean {
  const kind = diagnosedCause(one)?.kind;
  const hasRunOut = kind === 'disk-fill' || kind === 'resource-leak' || kind === 'resource-exhaustion';
  return hasRunOut && resourcesAmong(one.signals.values()).length === 0;
}

/** Sets of open incidents that were diagnosed with the same cause. The first of each set should continue the others. */
export function incidentsWithSameCause({ cases }: IncidentRegistry): TrackedIncident[][] {
  if (cases.size < 2) return [];
  const current = [...cases.values()].filter(
    (one) =>
      one.quietSinceMs === null &&
      diagnosedCause(one) &&
      !hasSecondFault(one) &&
      !fulfilsPrediction(one) &&
      !one.signals.values().some(isSourceStaleSignal),
  );
  const byCause = Map.groupBy(current, (one) => {
    const { kind, entity } = diagnosedCause(one)!;
    return `${tierOfIncident(one.incident)} ${kind} ${entityKey(entity)}`;
  });
  // An incident with a plan goes on, so that its approval request or verification is not lost.
  const hasPlan = ({ incident }: TrackedIncident) => Number(incident.decisionIds.length > 0);
  return [...byCause.values()]
    .flatMap(splitByResources)
    .filter((same) => same.length > 1)
    .map((same) => same.sort((a, b) => hasPlan(b) - hasPlan(a)));
}

/** One process may leak several resources, and each keeps its own incident. */
function splitByResources(same: TrackedIncident[]): TrackedIncident[][] {
  const keyOf = ({ signals }: TrackedIncident) => resourcesAmong(signals.values()).join();
  const first = same.map(keyOf).find(Boolean);
  return [...Map.groupBy(same, (one) => keyOf(one) || first).values()];
}

/** A node's fault and a queue's share only the backlog, so the node's incident does not adopt the cause of the other. */
export function isCauseOfOtherIncident({ cases }: IncidentRegistry, one: TrackedIncident, next: Diagnosis): boolean {
  const [cause] = next.causes;
  if (cause?.entity.kind !== 'queue' || diagnosedCause(one)?.entity.kind !== 'node') return false;
  return cases.values().some((other) => {
    const own = tierOfIncident(other.incident) === tierOfIncident(one.incident) ? diagnosedCause(other) : undefined;
    return own?.kind === cause.kind && isSameEntity(own.entity, cause.entity);
  });
}
