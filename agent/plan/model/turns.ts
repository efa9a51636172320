import type { IncidentId } from '../../../model/entity.ts';

/** A turn begins when the model has something new to read, and ends with its reply or at its deadline. */
interface ModelTurn {
  readonly sendAtMs: number;
  readonly endsAtMs: number;
  /** False after a failed request: the rules then stay in charge until a valid reply has come. */
  readonly holdsRules: boolean;
  isSent: boolean;
}

/** What the planner remembers about asking the model for one incident. After a restart, the model is asked again. */
export interface ModelTurns {
  current: ModelTurn | null;
  /** The changes, symptoms and results that the briefs so far have held. */
  readonly briefed: Set<string>;
  /** When each request of the last hour was sent. */
  sentAtMs: readonly number[];
  /** The other incident of the same application for which the model is asked. */
  ledBy: IncidentId | null;
}

export const createModelTurns = (): ModelTurns => ({
  current: null,
  briefed: new Set(),
  sentAtMs: [],
  ledBy: null,
});
