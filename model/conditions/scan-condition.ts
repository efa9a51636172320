import { type EntityRef, entityKey } from '../entity.ts';
import type { Condition } from './condition.ts';

/** A finding that only `scan` reports. The running agent sees the same fault through its detectors. */
export function scanCondition(
  type: string,
  entity: EntityRef,
  details: Pick<Condition, 'summary' | 'fix' | 'severity'> & Partial<Pick<Condition, 'object' | 'evidence'>>,
): Condition {
  const object = { kind: entity.kind, namespace: null, name: entity.id };
  const key = `${type}/${entityKey(entity)}`;
  return { type, key, entity, object, explains: [], reason: null, evidence: [], confidence: 0.9, ...details };
}
