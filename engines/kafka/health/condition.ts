import type { Condition } from '../../../model/conditions/condition.ts';
import { memberEntity } from '../../shared/member-tracker.ts';
import { kafkaBrokerGroupEntity, kafkaNodeIdOf } from '../inventory.ts';

type ConditionDetails = Pick<Condition, 'summary'> & Partial<Omit<Condition, 'summary'>>;

/** A fault of a broker as a whole. It explains what is wrong with the replica groups. */
export function brokerFault(type: string, id: number, details: ConditionDetails): Condition {
  return brokerPartFault(type, id, '', {
    entity: memberEntity(kafkaNodeIdOf(id)),
    explains: [kafkaBrokerGroupEntity, { kind: 'replica-group', id: 'kafka-controllers' }],
    ...details,
  });
}

/** A fault that may last for days has an entity of its own, so that a later crash is not taken for its symptom. */
export function brokerPartFault(type: string, id: number, part: string, details: ConditionDetails): Condition {
  const name = kafkaNodeIdOf(id);
  return clusterFault(type, name, {
    entity: { kind: 'resource', id: `${name}/${part}` },
    object: { kind: 'Broker', namespace: null, name },
    ...details,
  });
}

export function clusterFault(type: string, part: string, details: ConditionDetails): Condition {
  return {
    type,
    key: `${type}/${part}`,
    entity: { kind: 'resource', id: `kafka/${part}` },
    explains: [],
    object: { kind: 'Kafka', namespace: null, name: part },
    reason: null,
    evidence: [],
    confidence: 0.95,
    ...details,
  };
}

/** The same fault on several brokers becomes one incident. */
export function joinedByType(conditions: readonly Condition[]): Condition[] {
  return [...Map.groupBy(conditions, ({ type, severity }) => `${type} ${severity}`).values()].flatMap(
    ([first, ...others]) => [
      {
        ...first!,
        explains: [...first!.explains, ...others.map(({ entity }) => entity)],
        evidence: [...first!.evidence, ...others.slice(0, othersMax).map(({ summary }) => summary)],
      },
      ...others,
    ],
  );
}

const othersMax = 5;

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}
