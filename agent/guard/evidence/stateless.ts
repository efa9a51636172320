import { identifiesServer, recognize } from '../../../config/profile-recognition.ts';
import type { InstanceProfile } from '../../../model/cluster/membership.ts';
import { isDataStore, workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isLogSli } from '../../../model/telemetry/sli.ts';
import { answersRequests, type ServiceScope } from '../../analyze/services/readings.ts';
import { calleesOf, callersOf } from '../../analyze/services/service-graph.ts';
import { trustedSlisOf } from '../../analyze/slis/bad-work.ts';
import { trustLevelOfIntegration } from '../../integration.ts';
import { areRequestsDrafted } from '../../monitor/drafted-profiles.ts';
import { profiledIn } from '../../monitor/match-members.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { type ConditionResult, dangerous, met, ofEachWorkload, unmet } from './evidence-case.ts';

const httpPorts = [80, 443, 8000, 8080, 8443];

/** Which work of a workload metrics or probes count. */
export interface WorkloadMeasures {
  readonly requests: boolean;
  readonly jobs: boolean;
}

export function measuresOf(id: string, scope: ServiceScope): WorkloadMeasures {
  const units = trustedSlisOf(scope, id).flatMap((sli) => (isLogSli(sli) ? [] : sli.unit));
  return {
    requests: answersRequests(scope, id) || units.some((unit) => unit !== 'jobs'),
    jobs: units.includes('jobs') || queuesReadBy(scope.topology, id).length > 0,
  };
}

export const instanceProfilesOf = ({ monitor }: ServiceScope, id: string): InstanceProfile[] =>
  [...monitor.parts.values()]
    .filter(({ source }) => trustLevelOfIntegration(monitor.integrations, source) === 'engine')
    .flatMap(({ part }) => profiledIn(part).filter(({ instance }) => instance.workloadId === id))
    .map(({ profile }) => profile);

export const isClient = (id: string, { topology }: ServiceScope): boolean =>
  calleesOf(topology, id).length + queuesReadBy(topology, id).length > 0;

/** Whether anything may call a workload. The port of a client is taken to serve only its metrics and health checks. */
export const servesOthers = (id: string, scope: ServiceScope): boolean =>
  callersOf(scope.topology, id).length > 0 ||
  instanceProfilesOf(scope, id).some(
    ({ published, ports }) => published.length > 0 || (ports.length > 0 && !isClient(id, scope)),
  );

/**
 * Whether a workload is known to be no data store. A server that speaks an unknown protocol may keep data in memory.
 * @param countsRequests whether metrics or probes count its requests, which identifies its protocol
 */
export function holdsNoData(
  id: string,
  scope: ServiceScope,
  countsRequests = measuresOf(id, scope).requests,
): ConditionResult {
  const { topology, monitor } = scope;
  const workload = topology.workloads.get(id);
  if (isDataStore(workload) || workload?.ephemeralData) return unmet(phrase('{0} is a data store'), id);
  if (workloadHoldsData(workload))
    return unmet(phrase('{0} can write to the volume {1}'), id, `${workload?.dataVolumes?.[0]}`);
  const profiles = instanceProfilesOf(scope, id);
  const isIdentified = (profile: InstanceProfile) =>
    profile.isMarkedStateless ||
    profile.hasHttpCheck ||
    (profile.ports.length > 0 && profile.ports.every((port) => httpPorts.includes(port))) ||
    recognize(monitor.programs.profiles, profile).some(identifiesServer);
  return !servesOthers(id, scope) ||
    workload?.isDeclaredStateless ||
    (countsRequests && !areRequestsDrafted(monitor, id)) ||
    profiles.some(isIdentified)
    ? met(phrase('{0} is no data store, and has no data volume'), id)
    : unmet(phrase('{0} serves an unidentified protocol; if it holds no data, label it with the role `worker`'), id);
}

export const isStateless = ofEachWorkload(holdsNoData);

export const restartsNoStore = ofEachWorkload((id, given) => {
  const result = holdsNoData(id, given);
  return isDataStore(given.topology.workloads.get(id))
    ? dangerous(result, phrase('{0}; a restart loses what it keeps only in memory'))
    : result;
});
