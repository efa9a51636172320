import type { EntityRef } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';
import { type CauseKind, type Diagnosis, diagnosisConfidenceMin, type RankedCause } from '../../model/incident.ts';
import type { Plan } from '../../model/plan.ts';
import type { JournalRow } from '../../model/record.ts';

/*
 * A root cause that the agent settled on for an incident: one that it acted on, or one in its final diagnosis. A cause
 * that a later diagnosis corrected does not count.
 */

export interface ConcludedCause {
  readonly kind: CauseKind;
  readonly entity: EntityRef;
}

/** The distinct root causes that the agent settled on across all incidents of a run. */
export function concludedCausesOfRun(rows: readonly JournalRow[]): readonly ConcludedCause[] {
  const diagnoses = Map.groupBy(
    rows.flatMap(({ record }) => (record.type === 'diagnosis' ? [record] : [])),
    ({ incidentId }) => incidentId,
  );
  const plans = Map.groupBy(
    rows.flatMap(({ record }) => (record.type === 'plan' ? [record] : [])),
    ({ incidentId }) => incidentId,
  );
  const acted = actedOn(rows);
  const pages = rows.flatMap(({ record }) => (record.type === 'call' ? [record] : []));
  const all = [...diagnoses].flatMap(([id, history]) => {
    const paged = pages
      .filter(({ incidentId }) => incidentId === id)
      .flatMap(({ atMs }) => history.findLast((diagnosis) => diagnosis.atMs <= atMs)?.causes[0] ?? []);
    return concluded(history, plans.get(id) ?? [], acted, paged);
  });
  return [...new Map(all.map((cause) => [causeKey(cause), cause])).values()];
}

export function causeKey({ kind, entity }: ConcludedCause): string {
  return `${kind} ${entityKey(entity)}`;
}

/** Ids of the decisions that changed something. Pages do not count, since the diagnosis may still improve after one. */
function actedOn(rows: readonly JournalRow[]): ReadonlySet<string> {
  return new Set(
    rows.flatMap(({ record }) =>
      record.type === 'action' && record.spec.name !== 'person.page' ? [record.decisionId] : [],
    ),
  );
}

function concluded(
  diagnoses: readonly Diagnosis[],
  plans: readonly Plan[],
  acted: ReadonlySet<string>,
  paged: readonly ConcludedCause[],
): readonly ConcludedCause[] {
  const last = leadersOf(diagnoses.at(-1)!.causes);
  const first = plans.findIndex(({ decisionId }) => acted.has(decisionId));
  if (first === -1) return last;
  const named: RankedCause[] = [];
  for (const plan of plans.slice(first)) {
    for (const cause of rankedAt(diagnoses, plan)) {
      const wrong = named.findIndex((earlier) => isCorrectedBy(earlier, cause, diagnoses));
      if (wrong !== -1) named[wrong] = cause;
      else if (acted.has(plan.decisionId) && !named.map(causeKey).includes(causeKey(cause))) named.push(cause);
    }
  }
  // Only generic mitigations acted, and they name no cause.
  if (named.length === 0) return last;
  const corrected = named.map(
    (cause) => last.find((later) => isCorrectedBy(cause, later, diagnoses) && areCompeting(cause, later)) ?? cause,
  );
  const told = [...plans.map(({ cause }) => cause), ...paged].map(causeKey);
  const reported = last.filter((later) => told.includes(causeKey(later)));
  return [...corrected, ...reported];
}

/**
 * Whether the later cause corrects the earlier one instead of being a second fault. True if both concern the same
 * entity and no diagnosis found independent evidence for each.
 */
function isCorrectedBy(earlier: RankedCause, later: RankedCause, diagnoses: readonly Diagnosis[]): boolean {
  if (entityKey(earlier.entity) !== entityKey(later.entity) || earlier.kind === later.kind) return false;
  const both = diagnoses.some(({ causes }) => {
    const leaders = leadersOf(causes).map(causeKey);
    return leaders.includes(causeKey(earlier)) && leaders.includes(causeKey(later));
  });
  return !both;
}

/**
 * Looks up the plan's cause in the diagnosis that was current when the plan was made. Empty if it is not listed there.
 */
function rankedAt(diagnoses: readonly Diagnosis[], { cause, atMs }: Plan): readonly RankedCause[] {
  const from = diagnoses.findLast((one) => one.atMs <= atMs);
  return from?.causes.filter((ranked) => causeKey(ranked) === causeKey(cause)) ?? [];
}

/**
 * The most likely causes that can all be true at once. Of causes that compete for the same evidence, only the first is
 * included.
 */
function leadersOf(causes: readonly RankedCause[]): readonly RankedCause[] {
  const leaders: RankedCause[] = [];
  for (const cause of causes) {
    if (cause.confidence >= diagnosisConfidenceMin && !leaders.some((leader) => areCompeting(leader, cause)))
      leaders.push(cause);
  }
  return leaders;
}

/**
 * Whether two causes are rival explanations. Causes on the same entity are rivals if they share any evidence. Causes on
 * different entities are rivals if all the second's evidence also supports the first.
 */
function areCompeting(first: RankedCause, second: RankedCause): boolean {
  const [ofFirst, ofSecond] = [evidenceOf(first), evidenceOf(second)];
  return entityKey(first.entity) === entityKey(second.entity)
    ? ofSecond.some((one) => ofFirst.includes(one))
    : ofSecond.every((one) => ofFirst.includes(one));
}

/**
 * Ids of the evidence for a cause. Log evidence counts only if it is listed first, because log anomalies weakly support
 * every cause on an entity.
 */
function evidenceOf({ evidenceFor }: RankedCause): readonly string[] {
  const [first, ...others] = evidenceFor.map(({ signalId, text }) => signalId ?? JSON.stringify(text));
  return first === undefined ? [] : [first, ...others.filter((one) => !one.startsWith('log-'))];
}
