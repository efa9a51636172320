import type { EntityRef, IncidentId } from '../../../model/entity.ts';
import type { MenuChoice, ModelAdvice } from '../../../model/plans/brief.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';

export interface StandingAdvice extends ModelAdvice {
  readonly atMs: number;
  readonly culprit: EntityRef | undefined;
}

/** The model's last valid reply to a brief of this incident. A later request that fails leaves it in force. */
export function adviceOf({ drafts }: Knowledge, id: IncidentId): StandingAdvice | null {
  const record = drafts.get(id)?.findLast(({ draft }) => draft?.advice !== undefined);
  return record?.draft?.advice ? { ...record.draft.advice, atMs: record.atMs, culprit: record.draft.culprit } : null;
}

const isPassive = ({ target }: MenuChoice): boolean => target === null;

/** The model's choices up to the first `wait` or `hand-over`. What it lists after those is not to be done now. */
export function actionsChosenIn(advice: ModelAdvice | null): readonly MenuChoice[] {
  const choices = advice?.choices ?? [];
  const end = choices.findIndex(isPassive);
  return end < 0 ? choices : choices.slice(0, end);
}

/** Whether the model wants nothing done beyond the actions that it has chosen. */
export const endsWithoutAction = ({ choices }: ModelAdvice): boolean => choices.some(isPassive);
