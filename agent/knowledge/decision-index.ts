import { InvertedIndex } from '../../model/collections/inverted-index.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import { hourMs } from '../../model/time.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';

type Decisions = Pick<Knowledge, 'decisions'>;

/** Decisions are indexed by their incident, and by the hour in which they ended. */
const keysOf = ({ plan, outcome }: Decision): string[] => [plan.incidentId, ...(outcome ? [hourOf(outcome.atMs)] : [])];
const hourOf = (atMs: number): string => `${Math.floor(atMs / hourMs)}`;

/** An index is built when it is first needed, and again once its size shows that decisions were dropped. */
const indexes = new WeakMap<Knowledge['decisions'], { size: number; readonly ids: InvertedIndex<DecisionId> }>();

/** Stores a decision that is new, or has a new plan or outcome. */
export function setDecision({ decisions }: Decisions, decision: Decision): void {
  const index = indexes.get(decisions);
  if (index !== undefined && !decisions.has(decision.id)) index.size += 1;
  index?.ids.add(decision.id, keysOf(decision));
  decisions.set(decision.id, decision);
}

function find({ decisions }: Decisions, keys: Iterable<string>): Decision[] {
  let index = indexes.get(decisions);
  if (index?.size !== decisions.size) {
    index = { size: decisions.size, ids: new InvertedIndex() };
    for (const decision of decisions.values()) index.ids.add(decision.id, keysOf(decision));
    indexes.set(decisions, index);
  }
  return index.ids.find(keys).flatMap((id) => decisions.get(id) ?? []);
}

/** The decisions whose plans are for some incidents, in the order in which they were stored. */
export function decisionsOfIncidents(knowledge: Decisions, incidentIds: readonly IncidentId[]): Decision[] {
  const wanted = new Set(incidentIds);
  return find(knowledge, wanted).filter(({ plan }) => wanted.has(plan.incidentId));
}

/** The decisions that ended in the hour up to a time, in the order in which they were stored. */
export const decisionsEndedInHourTo = (knowledge: Decisions, toMs: number): Decision[] =>
  find(knowledge, [toMs - hourMs, toMs].map(hourOf)).filter(
    ({ outcome }) => outcome !== null && outcome.atMs >= toMs - hourMs && outcome.atMs <= toMs,
  );
