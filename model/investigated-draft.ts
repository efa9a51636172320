import type { IncidentId } from './entity.ts';
import type { Statement } from './statement.ts';

/** What the planner tells a model that investigates before it drafts. */
export interface DraftBrief {
  readonly incidentId: IncidentId;
  /** `ACTION:TARGET[:VALUE]` */
  readonly moves: readonly string[];
  readonly mayPatch: boolean;
  readonly tried: readonly { readonly plan: Statement; readonly result: string }[];
  /** Why the previous reply was refused; null at the start of an investigation. */
  readonly refused: { readonly code: string; readonly why: Statement } | null;
}
