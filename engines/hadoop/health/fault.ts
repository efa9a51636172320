import type { Condition, ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';

const types = {
  'safe-mode': [phrase('* is in safe mode and accepts no writes'), 'configuration', 1, 0],
  'namenode-none-active': [phrase('No NameNode of * is active'), 'configuration', 1, 30],
  'namenode-split-brain': [phrase('Several NameNodes of * are active'), 'configuration', 2, 60],
  'namenode-directory-failed': [phrase('A metadata directory of * has failed'), 'storage', 2, 0],
  'namenode-checkpoint-stale': [phrase('* has no recent checkpoint'), 'configuration', 3, 60],
  'namenode-heap-full': [phrase('The NameNode of * is running out of heap'), 'instance', 3, 120],
  'namenode-overloaded': [phrase('Calls queue up at the NameNode of *'), 'instance', 3, 120],
  'namenode-object-limit': [phrase('* is at its limit of files and blocks'), 'configuration', 3, 15],
  'datanodes-absent': [phrase('No DataNode has registered with *'), 'configuration', 1, 60],
  'datanode-full': [phrase('DataNodes of * are full'), 'storage', 4, 60],
  'datanode-slow': [phrase('* has slow DataNodes or disks'), 'storage', 4, 300],
  'replicas-corrupt': [phrase('Corrupt replicas of * are not repaired'), 'storage', 3, 90],
  'decommission-stuck': [phrase('Decommissioning or maintenance of * is stuck'), 'configuration', 3, 120],
  'hdfs-quota-reached': [phrase('* has reached its quota'), 'configuration', 3, 30],
  'yarn-node-unhealthy': [phrase('YARN runs no containers on the unhealthy *'), 'instance', 3, 20],
  'yarn-application-waiting': [phrase('* is stuck in ACCEPTED'), 'job', 3, 60],
  'yarn-master-unregistered': [phrase('The ApplicationMaster of * does not register'), 'job', 4, 300],
  'yarn-containers-pending': [phrase('* runs, and gets no containers'), 'job', 3, 180],
  'yarn-state-store-stuck': [phrase('The ResourceManager cannot store *'), 'storage', 2, 60],
  'yarn-memory-exceeded': [phrase('A container of * ran out of memory'), 'workload', 3, 0],
  'yarn-launch-failed': [phrase('A container of * could not start'), 'workload', 3, 0],
  'yarn-application-rejected': [phrase('The scheduler rejected *'), 'workload', 3, 0],
  'yarn-application-failed': [phrase('The YARN application * failed'), 'job', 3, 5],
} as const satisfies Record<
  string,
  readonly [title: string, layer: ConditionType['layer'], severity: ConditionType['severity'], holdDownS: number]
>;

export const hadoopHealthTypes: readonly ConditionType[] = Object.entries(types).map(
  ([id, [title, layer, severity, holdDownS]]) => ({ id, title, layer, severity, holdDownMs: holdDownS * 1_000 }),
);

/** A condition without the parts that follow from its subject. */
export interface HadoopFault extends Partial<Omit<Condition, 'fix'>> {
  readonly type: string;
  readonly summary: Statement;
  /** A `phrase`. */
  readonly advice: string;
  readonly command?: readonly string[];
}

export function hadoopCondition(
  subject: Pick<Condition, 'entity' | 'object'>,
  { advice, command, ...fault }: HadoopFault,
): Condition {
  const fix = { text: templated(advice), ...(command && { command }) };
  const key = `${fault.type}/${(fault.entity ?? subject.entity).id}`;
  return { ...subject, key, explains: [], reason: null, evidence: [], confidence: 0.9, fix, ...fault };
}

/** Each aspect is an entity of its own, so that a lasting warning cannot absorb a later fault of the name service. */
export const nameServiceCondition = (id: string, aspect: string, fault: HadoopFault): Condition =>
  hadoopCondition(
    { entity: { kind: 'resource', id: `${id}/${aspect}` }, object: { kind: 'NameService', namespace: null, name: id } },
    fault,
  );
