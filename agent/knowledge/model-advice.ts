import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type { ModelAdvice } from '../../model/plans/brief.ts';
import type { Knowledge } from './knowledge-types.ts';

export interface StandingAdvice extends ModelAdvice {
  readonly atMs: number;
  readonly culprit: EntityRef | undefined;
}

/** The model's last valid reply to a brief of this incident. A later request that fails leaves it in force. */
export function adviceOf({ drafts }: Knowledge, id: IncidentId): StandingAdvice | null {
  const record = drafts.get(id)?.findLast(({ draft }) => draft?.advice !== undefined);
  return record?.draft?.advice ? { ...record.draft.advice, atMs: record.atMs, culprit: record.draft.culprit } : null;
}
