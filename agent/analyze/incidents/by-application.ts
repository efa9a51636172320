import type { EntityRef } from '../../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../../model/incident.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { hasNoReadyReplica } from '../../monitor/topology.ts';
import { knockOnKinds } from '../programs/fold-groups.ts';
import { isRootFault, symptomCauses } from '../programs/signals.ts';
import type { ServiceScope } from '../services/readings.ts';
import { servicesBehind, withAllCallees } from '../services/service-graph.ts';
import { isServiceSymptom, rolloutsOf } from '../services/symptoms.ts';
import { isPushed } from '../signals/trust.ts';
import type { SignalGroup } from './group-signals.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { isOutageOfWork } from './lost-work.ts';
import { warrantsIncident } from './severity.ts';
import { catchUpMs, changeShowsWithinMs, onsetMsOf, sameFaultMs, sameOnsetMs } from './timing.ts';

/*
 * One application has one incident at a time, unless the evidence shows two independent faults. Errors in a log are no such
 * evidence, because one fault makes many services log errors. Nor is the failure of a service whose dependency is down.
 */

type Scope = Pick<ServiceScope, 'monitor' | 'topology'>;

/** Whether a signal says that a service logs errors, but names no fault of that service. */
export function isLoggedSymptom({ condition }: Signal): boolean {
  if (!condition?.suspected || isRootFault(condition)) return false;
  return condition.type === 'errors-logged' || condition.program?.role === 'symptom';
}

/** New or frequent log lines open no incident alone, and come with any error. */
const isLogNoise = ({ kind, severity }: Signal): boolean =>
  (kind === 'log-new' || kind === 'log-burst') && severity !== 'critical';

export const hasOnlyLoggedSymptoms = ({ signals }: Pick<SignalGroup, 'signals'>): boolean =>
  signals.some(isLoggedSymptom) && signals.every((signal) => isLoggedSymptom(signal) || isLogNoise(signal));

const isStall = ({ kind }: Signal): boolean => kind === 'activity-stopped';

/** Whether all that a group shows is errors in logs, or that a workload's steady log lines have stopped. */
const namesNoFault = ({ signals }: SignalGroup): boolean =>
  !signals.every(isLogNoise) &&
  signals.every((signal) => isLoggedSymptom(signal) || isLogNoise(signal) || isStall(signal));

/** A forecast, advice or a gap in telemetry makes nothing fail. */
const isPresent = ({ kind, condition }: Signal): boolean =>
  signalTraits[kind].from !== 'view' &&
  kind !== 'trend-to-limit' &&
  kind !== 'slo-at-risk' &&
  !condition?.advisory &&
  condition?.dueAtMs === undefined;

const servicesOf = ({ topology }: Scope, entities: readonly EntityRef[]): string[] => [
  ...new Set(entities.flatMap((entity) => servicesBehind(topology, entity))),
];

function describe(scope: Scope, group: SignalGroup) {
  const present = group.signals.filter(isPresent);
  const services = servicesOf(
    scope,
    present.flatMap(({ entity, condition }) => [entity, ...(condition?.program ? [] : (condition?.explains ?? []))]),
  );
  return {
    group,
    services,
    applications: services.map((id) => applicationOf(scope.monitor, id)),
    onsetMs: onsetMsOf(present),
    isLogged: namesNoFault(group),
    hasStalled: present.some(isStall),
    isFault: present.some(
      (signal) =>
        !isLoggedSymptom(signal) && !isLogNoise(signal) && !isStall(signal) && !isServiceSymptom(scope, signal),
    ),
  };
}

type Described = ReturnType<typeof describe>;

const wasChanged = (scope: Scope, services: readonly string[], fromMs: number): boolean =>
  services.some((id) => rolloutsOf(scope, id).some(({ observedAtMs }) => observedAtMs > fromMs));

/** Whether the logged errors of one group may come from the trouble of another. */
function explainsErrors(scope: Scope, other: Described, errors: Described): boolean {
  if (!other.applications.some((name) => errors.applications.includes(name))) return false;
  if (Math.abs(other.onsetMs - errors.onsetMs) > sameFaultMs) return false;
  // Beside a fault elsewhere, a stall or a change of the service that logs the errors shows a second fault.
  const fromMs = errors.onsetMs - changeShowsWithinMs;
  return !other.isFault || !(errors.hasStalled || wasChanged(scope, errors.services, fromMs));
}

/**
 * Joins each group that has only logged errors or a stall with the trouble that began closest to it in the same application. Log text
 * can be forged, so it never joins two other groups with each other, and never changes what a group is about.
 */
export function foldWithinApplications(groups: readonly SignalGroup[], scope: Scope): readonly SignalGroup[] {
  if (groups.length < 2 || !groups.some(namesNoFault)) return groups;
  // Hints that open no incident alone must not open one together.
  const described = groups.filter(({ signals }) => warrantsIncident(signals)).map((group) => describe(scope, group));
  const hosts = described.filter(({ isLogged }) => !isLogged);
  const joined = new Map(groups.map((group) => [group, [...group.signals]]));
  for (const errors of described.filter(({ isLogged }) => isLogged).sort((a, b) => a.onsetMs - b.onsetMs)) {
    const gapMs = ({ onsetMs }: Described) => Math.abs(onsetMs - errors.onsetMs);
    const [host] = hosts.filter((other) => explainsErrors(scope, other, errors)).sort((a, b) => gapMs(a) - gapMs(b));
    if (host === undefined) hosts.push(errors);
    else {
      joined.get(host.group)!.push(...errors.group.signals);
      joined.delete(errors.group);
    }
  }
  return [...joined].map(([group, signals]) => ({ ...group, signals }));
}

/** Whether an alert began during the outage of an incident in the same application, and so is one more symptom of it. */
export function isAlertOfOutage(tracked: TrackedIncident, { signals }: SignalGroup, scope: Scope): boolean {
  const { incident, harmSinceMs } = tracked;
  if (harmSinceMs === null || !isHighSeverity(incident) || onsetMsOf(signals) < harmSinceMs) return false;
  const services = servicesOf(
    scope,
    signals.map(({ entity }) => entity),
  );
  return services.length > 0 && services.every((id) => belongsTo(scope, incident, [applicationOf(scope.monitor, id)]));
}

const belongsTo = ({ monitor }: Scope, incident: Incident, applications: readonly string[]): boolean =>
  !isPushed(incident) && (incident.workloadIds ?? []).some((id) => applications.includes(applicationOf(monitor, id)));

/** Whether an open or recent incident of the application accounts for a group, which then opens none of its own. */
export const isSideEffectOfIncident = (registry: IncidentRegistry, group: SignalGroup, scope: ServiceScope): boolean =>
  hasExpectedErrors(registry, group, scope) || waitsForOutage(registry, group, scope);

/** What a service shows when its dependency is down. A replica that has stopped or is gone needs a repair of its own. */
function mayFollowDependency(signal: Signal): boolean {
  const { kind, condition } = signal;
  if (condition !== undefined) return condition.program !== undefined || symptomCauses.has(condition.type);
  return knockOnKinds.includes(kind) || isLogNoise(signal) || isStall(signal);
}

/**
 * Whether the services of a group began to fail while something that they call has no ready replica. No repair of theirs can
 * help until it is back. If they still fail then, they open an incident at once.
 */
function waitsForOutage({ cases }: IncidentRegistry, group: SignalGroup, scope: Scope): boolean {
  if (cases.size === 0 || !group.signals.every(mayFollowDependency)) return false;
  const { topology } = scope;
  const { services, onsetMs } = describe(scope, group);
  if (services.length === 0 || wasChanged(scope, services, onsetMs - sameOnsetMs)) return false;
  const down = cases
    .values()
    .filter(({ harmSinceMs }) => harmSinceMs !== null && harmSinceMs <= onsetMs)
    .flatMap(({ incident }) => servicesBehind(topology, incident.entity))
    .filter((id) => !services.includes(id) && hasNoReadyReplica(topology, id))
    .toArray();
  return services.every((id) => !withAllCallees(topology, [id]).isDisjointFrom(new Set(down)));
}

/**
 * Whether a group holds only errors that another incident of its application accounts for: that incident harms work, is
 * being repaired, or has just ended. Errors that go on for 2 min after its end, or that come with failing work or with a
 * later change, open their own incident.
 */
function hasExpectedErrors(registry: IncidentRegistry, group: SignalGroup, scope: ServiceScope): boolean {
  if (!hasOnlyLoggedSymptoms(group)) return false;
  const { nowMs } = scope;
  const { services, applications } = describe(scope, group);
  const isOfApplication = (incident: Incident) => belongsTo(scope, incident, applications);
  const hasJustEnded = (atMs: number | null) =>
    atMs !== null &&
    Math.abs(nowMs - atMs) <= catchUpMs &&
    !wasChanged(scope, services, atMs) &&
    !isOutageOfWork(scope, group.signals);
  const accountsForErrors = ({ incident: { state, openedAtMs }, harmSinceMs, quietSinceMs }: TrackedIncident) =>
    state === 'acting' ||
    state === 'verifying' ||
    (harmSinceMs !== null && !wasChanged(scope, services, openedAtMs)) ||
    hasJustEnded(quietSinceMs);
  return (
    registry.cases.values().some((tracked) => isOfApplication(tracked.incident) && accountsForErrors(tracked)) ||
    registry.ended.some((incident) => isOfApplication(incident) && hasJustEnded(incident.resolvedAtMs))
  );
}
