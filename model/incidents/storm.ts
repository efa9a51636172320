import type { IncidentId } from '../entity.ts';

/** What the faults of a storm have in common, such as `{ kind: 'dependency', id: 'shop/db' }`. */
export interface SharedTrait {
  readonly kind: 'dependency' | 'node' | 'change' | 'symptom';
  /** The workload, the node or the name of the symptom. Empty for changes that were made together, and for lost nodes. */
  readonly id: string;
}

/**
 * Faults that began together and share a trait. Each fault keeps a record of its own, with its diagnosis, its plans and their
 * verdicts. Only the storm is listed, paged and approved.
 */
export interface Storm {
  /** The most telling first. */
  readonly shared: readonly SharedTrait[];
  /** How far its evidence is trusted. Only faults of the same tier join it. */
  readonly tier: number;
  /** In the order in which they joined, with those that are resolved. */
  readonly faultIds: readonly IncidentId[];
  /** The fault whose diagnosis, evidence and brief stand for all. */
  readonly leadId: IncidentId;
}
