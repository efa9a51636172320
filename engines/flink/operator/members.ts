import type { RestartRisk } from '../../../model/actions/restart-risk.ts';
import type { EntityIdentity, InventoryPart } from '../../../model/inventory.ts';
import { memberEntity } from '../../shared/member-tracker.ts';
import { hasHighAvailability } from '../deployment.ts';
import type { DiscoveredFlinkCluster } from '../discovered-clusters.ts';
import { flinkJobVeto, flinkJobVetoesOf, jobRestartRisksOf } from '../job-state.ts';
import type { ObservedFlinkJob } from '../observed-job.ts';
import type { FlinkPod, FlinkResource } from './resources.ts';

const idOf = ({ metadata }: FlinkPod): string => `${metadata.namespace}/${metadata.name}`;

/**
 * Lists the running pods of a FlinkDeployment, and says which of them are unsafe to restart. Missing pods are not
 * reported as faults, because Flink releases idle TaskManagers and an upgrade replaces all pods.
 */
export function flinkDeploymentMembersOf(
  deployment: FlinkResource,
  pods: readonly FlinkPod[],
  seen: readonly ObservedFlinkJob[],
  { cluster, problem }: DiscoveredFlinkCluster,
): Required<Pick<InventoryPart, 'identities' | 'objections' | 'restartRisks'>> {
  const running = pods.filter(({ status }) => status.phase === 'Running' && status.podIP);
  const { jobmanager = [], taskmanager = [] } = Object.groupBy(running, (pod) => pod.metadata.labels.component ?? '');
  const ids = {
    jobManagers: jobmanager.map(idOf),
    taskManagerAt: (host: string) =>
      taskmanager.filter(({ metadata, status }) => host === status.podIP || host === metadata.name).map(idOf),
  };
  const live = seen.find(({ job: { state } }) => state === 'running' || state === 'unknown')?.job.id;
  const identities = [...jobmanager, ...taskmanager].map(identityOf);
  if (cluster !== null && problem === null) {
    const restartRisks = ids.jobManagers.flatMap((id) =>
      seen.flatMap((one) => jobRestartRisksOf(one, cluster, id)).slice(0, 1),
    );
    return { identities, restartRisks, objections: seen.flatMap((one) => flinkJobVetoesOf(one, cluster, ids)) };
  }
  // The JobManager is unreachable, so checkpoints cannot be verified and TaskManager restarts are blocked. Restarting
  // the JobManager stays possible, because it may be hung. Without high availability, that needs approval.
  const job = live ?? seen.find(({ job: { state } }) => state === 'pending')?.job.id;
  const kind = deployment.spec.job ? 'job-starts-empty' : 'job-is-lost';
  const isAtRisk = job !== undefined && !hasHighAvailability(cluster ?? { config: deployment.spec.flinkConfiguration });
  return {
    identities,
    objections: live === undefined ? [] : taskmanager.map((pod) => flinkJobVeto(live, idOf(pod), 'NO_SAVEPOINT')),
    restartRisks: isAtRisk ? ids.jobManagers.map((id): RestartRisk => ({ kind, job, entity: memberEntity(id) })) : [],
  };
}

function identityOf(pod: FlinkPod): EntityIdentity {
  const host = pod.status.podIP!;
  return {
    entity: memberEntity(idOf(pod)),
    attributes: { 'k8s.pod.uid': pod.metadata.uid, 'server.address': host },
    endpoint: { host, addresses: [host], port: null, isUp: true, isElastic: true },
  };
}
