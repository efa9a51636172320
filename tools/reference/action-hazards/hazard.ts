import type { ReasonCode } from '../../../model/plans/reason-codes.ts';

/** The vendor documents that warn of a hazard. */
export const hazardSources = {
  disruptions: 'Kubernetes, "Disruptions"',
  deployments: 'Kubernetes, "Deployments"',
  statefulSets: 'Kubernetes, "Scale a StatefulSet"',
  jobs: 'Kubernetes, "Jobs"',
  networkPolicies: 'Kubernetes, "Network Policies"',
  dockerStop: 'Docker, `docker container stop`',
  savepoints: 'Flink, "Savepoints"',
  flinkOperator: 'Flink operator, `AbstractJobReconciler`',
  redeploy: 'Flink operator, FLINK-33763',
  kafka: 'Kafka, "Safe usage of throttled replication"',
  hdfs: 'Hadoop, "HDFS DataNode Admin Guide"',
  instanceStore: 'AWS, "Data persistence for Amazon EC2 instance store volumes"',
  ec2Stop: 'AWS, "Stop and Start Your Instance"',
  dpkg: 'dpkg(1)',
} as const;

type Source = keyof typeof hazardSources;

/** One way in which an action can do harm, and what stands in its way. */
export interface Hazard {
  readonly harm: string;
  readonly handling: 'refused' | 'needs approval' | 'not checked';
  readonly by?: ReasonCode | 'actuator' | 'always';
  readonly source: Source | undefined;
}

export type Hazards = readonly [Hazard, ...Hazard[]];

export const refused = (by: ReasonCode | 'actuator', harm: string, source?: Source): Hazard => ({
  handling: 'refused',
  by,
  harm,
  source,
});
export const asked = (by: ReasonCode | 'always', harm: string, source?: Source): Hazard => ({
  handling: 'needs approval',
  by,
  harm,
  source,
});
export const stated = (harm: string, source?: Source): Hazard => ({ handling: 'not checked', harm, source });
