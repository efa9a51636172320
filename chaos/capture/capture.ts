import { isBuiltInActionName } from '../../model/actions.ts';
import { aliasesOf } from '../../model/cluster/entity-alias.ts';
import { isInstanceReady, type Workload } from '../../model/inventory.ts';
import { t } from '../../model/messages/language.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import type { MeasuredCluster } from '../../model/simulation/measured-cluster.ts';
import { durationText } from '../../model/text.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import { parseScenario, type Scenario } from '../../sim/scenario.ts';
import { rounded, writtenDuration, writtenId } from './notation.ts';
import { placeEntries, placementEntries } from './placement.ts';
import { autoscalerEntries, labelEntries, resourceEntries, restartEntries, rolloutEntries } from './platform.ts';
import { type CapturedGroup, captureGroups, captureQueues, groupEntry, queueEntry } from './queues.ts';
import { scenarioYaml } from './scenario-yaml.ts';
import { captureServiceTimes } from './service-times.ts';
import { sloEntries } from './slos.ts';
import { Survey } from './survey.ts';
import { captureTraffic, type Traffic } from './traffic.ts';

export interface Capture {
  readonly yaml: string;
  readonly scenario: Scenario;
  /** Why the capture as a whole may not show the cluster's usual state. */
  readonly warnings: readonly string[];
}

/** Rates from Prometheus need several scrapes. */
const watchedMsMin = 3 * minuteMs;

/** Writes a measured cluster as a scenario without faults. */
export function captureScenario(measured: MeasuredCluster): Capture {
  const survey = new Survey(measured);
  const { cluster, slowestMs } = clusterEntry(survey);
  const assumed = survey.assumed.map(({ list, id, key, why }) => ({
    path: `cluster.${list}[${cluster[list].findIndex((entry) => entry.id === id)}].${key}`,
    why,
  }));
  const warnings = warningsAbout(survey, cluster.slos.length);
  const file = {
    version: 1,
    name:
      cluster.id
        .toLowerCase()
        .match(/[a-z\d]+/g)
        ?.join('-') ?? 'cluster',
    about: [t`Captured at ${new Date(measured.atMs).toISOString()}.`, ...warnings].join(' '),
    duration: writtenDuration(Math.min(dayMs, minuteMs * Math.max(20, Math.ceil((20 * slowestMs) / minuteMs)))),
    ...(measured.isQueried && { metrics: 'queried' }),
    cluster,
    ...(measured.actions && { actions: measured.actions.filter(isBuiltInActionName) }),
    faults: [],
    unmodelled: survey.unmodelled,
    measured: survey.measured,
    assumed,
  };
  const heading = t`Written by homeostat chaos capture. If you correct an assumed value, remove its entry at the end.`;
  const yaml = scenarioYaml(
    file,
    assumed.map(({ path }) => path),
    [heading],
  );
  const parsed = parseScenario(yaml, 'capture');
  if (!parsed.ok) throw new Error(parsed.errors.map(({ where, message }) => `${where}: ${message}`).join('\n'));
  return { yaml, scenario: parsed.scenario, warnings };
}

function clusterEntry(survey: Survey) {
  const { inventory, nodeGroupIds, teamDomainIds } = survey.cluster;
  const groups = captureGroups(survey);
  const queues = captureQueues(survey, groups);
  const ordered = captureTraffic(survey, queues);
  const times = captureServiceTimes(survey, ordered);
  const isIdle = ({ perS, brokeredPerS }: Traffic) => Number(perS + brokeredPerS === 0);
  const workloads = ordered
    .toSorted((a, b) => isIdle(a) - isIdle(b))
    .flatMap((traffic) => {
      const workload = survey.workloads.get(traffic.id);
      if (workload === undefined) return [];
      return {
        ...identityEntries(survey, workload, groups),
        ...times.get(workload.id),
        ...trafficEntries(survey, traffic),
        ...resourceEntries(survey, workload),
        ...restartEntries(survey, workload),
        ...rolloutEntries(survey, workload),
        ...autoscalerEntries(survey, workload),
        ...labelEntries(survey, workload),
        ...placementEntries(survey, workload.id),
      };
    });
  for (const { id } of inventory.jobs) survey.leaveOut('job', id, t`its tasks are not measured; add it under \`jobs\``);
  for (const id of nodeGroupIds) survey.leaveOut('node-group', id, t`it adds no nodes; add it under \`nodeGroups\``);
  for (const id of teamDomainIds) survey.leaveOut('namespace', id, t`the policy of its team is not applied`);
  const cluster = {
    id: writtenId(inventory.clusterId),
    model: 'queueing',
    slos: sloEntries(survey, queues),
    queues: queues.map((queue) => queueEntry(survey, queue)),
    replicaGroups: groups.map(groupEntry),
    // The format needs a workload.
    workloads: workloads.length > 0 ? workloads : [{ id: 'none', role: 'worker', replicas: 0 }],
    ...placeEntries(survey, new Set(workloads.flatMap(({ instances }) => instances.map(({ node }) => node)))),
  };
  return { cluster, slowestMs: Math.max(0, ...[...times.values()].map(({ serviceMs }) => serviceMs)) };
}

function identityEntries(survey: Survey, { id, role, version, desired }: Workload, groups: readonly CapturedGroup[]) {
  const isMisnamed = ['worker', 'gateway'].includes(role) && groups.some(({ workloadIds }) => workloadIds.includes(id));
  if (isMisnamed) survey.assume('workloads', id, 'role', t`members of a replica group store data; set its role label`);
  const replicas = survey.replicasOf(id);
  if (replicas < desired) survey.leaveOut('workload', id, t`only ${replicas} of its ${desired} instances are captured`);
  const aliases = [...new Set(aliasesOf(survey.cluster.inventory, { kind: 'workload', id }))].map(writtenId);
  return {
    id: writtenId(id),
    ...(aliases.length > 0 && { aliases }),
    role: isMisnamed ? 'broker' : role,
    replicas,
    ...(version && { version: withoutSecrets(version) }),
  };
}

function trafficEntries(survey: Survey, { id, consumes, produces, perS, outsidePerS, brokeredPerS, calls }: Traffic) {
  if (perS > 0 && brokeredPerS === 0 && !consumes) {
    survey.expect({ kind: 'workload', id }, 'call.rate');
    survey.assume(
      'workloads',
      id,
      'timeout',
      t`the timeouts and retries of its clients are unknown; set them in the file`,
    );
  }
  return {
    ...(outsidePerS > 0 && { requestsPerS: rounded(outsidePerS) }),
    ...(consumes && { consumes: writtenId(consumes.id) }),
    ...(produces && { produces: writtenId(produces.id) }),
    ...(calls.length > 0 && {
      calls: calls.map(({ to, perItem }) => ({ to: writtenId(to.id), perItem: rounded(perItem) })),
    }),
  };
}

function warningsAbout(survey: Survey, sloCount: number): string[] {
  const { watchedMs, incidentIds, silentSources } = survey.cluster;
  const instances = [...survey.workloads.keys()].flatMap((id) => survey.instancesOf(id));
  const unready = instances.filter((instance) => !isInstanceReady(instance) && !instance.unreadyByDesign).length;
  return [
    watchedMs < watchedMsMin &&
      t`The agent has watched for only ${durationText(watchedMs)}; capture again after 5 minutes.`,
    incidentIds.length > 0 &&
      t`Measured during ${incidentIds.slice(0, 5).join(', ')}; capture again 5 minutes after recovery.`,
    unready > 0 && t`Instances that are not ready, but start healthy in the scenario: ${unready}.`,
    silentSources.length > 0 && t`No current data from ${silentSources.join(', ')}; see homeostat sources.`,
    sloCount === 0 && t`The scenario has no SLO, so no fault can break one; add \`slos\` to the configuration.`,
  ].filter((warning) => warning !== false);
}
