import { listedIncidents } from '../../agent/knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../../agent/knowledge/knowledge.ts';
import { recall, recallAll } from '../../agent/knowledge/recall.ts';
import { incidentIdOfNumber, numberOfId } from '../../agent/knowledge/summaries.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Incident, RankedCause } from '../../model/incident.ts';

export interface SimilarIncident {
  readonly incident: Incident;
  readonly alike: readonly (keyof typeof weights)[];
}

/**
 * Weights for the similarity of two incidents: same cause, same kinds of signals (`shape`), same location (`place`). A
 * total of 5 counts as similar.
 */
const weights = { cause: 5, shape: 3, place: 2 } as const;

export function incidentDecisions({ decisions }: Knowledge, { decisionIds }: Incident): Decision[] {
  return decisionIds.flatMap((id) => decisions.get(id) ?? []);
}

/**
 * The incident's top cause. For a resolved incident, prefers the cause whose remediation succeeded, since the last
 * diagnosis saw only the remaining symptoms.
 */
export function incidentCause(
  knowledge: Knowledge,
  incident: Incident,
): Pick<RankedCause, 'kind' | 'entity' | 'confidence' | 'condition'> | null {
  const helped = incidentDecisions(knowledge, incident).findLast(({ outcome }) => outcome?.result === 'succeeded');
  const { causes = [] } = knowledge.diagnoses.get(incident.id) ?? {};
  const confirmed = incident.resolvedAtMs === null ? undefined : helped?.plan.cause;
  if (confirmed === undefined) return causes[0] ?? null;
  const condition = causes.find(({ kind }) => kind === confirmed.kind)?.condition;
  return condition === undefined ? confirmed : { ...confirmed, condition };
}

/**
 * A key for where an incident happened, equal for all instances of a workload. It is derived from the id, because past
 * instances may be gone from the inventory.
 */
export function incidentLocationKey(entity: EntityRef): string {
  return entity.kind === 'instance' ? entity.id.replace(/[-#/]\d+$/, '') : entity.id;
}

const recalledMax = 50;

/** Adds an incident and the old incidents that are most like it, read back from the journal. */
export function recallWithSimilar(recent: Knowledge, id: Incident['id']): Knowledge {
  const knowledge = recall(recent, id);
  const to = knowledge.incidents.get(id);
  if (to === undefined) return knowledge;
  const kind = incidentCause(knowledge, to)?.kind;
  const earlier = [...knowledge.oldIncidents.values()].filter(({ resolvedAtMs }) => resolvedAtMs! < to.openedAtMs);
  // No summary reaches back so far, so its predecessors are compared.
  if (earlier.length === 0)
    return recallAll(
      knowledge,
      Array.from({ length: recalledMax }, (_, back) => incidentIdOfNumber(numberOfId(id) - back - 1)),
    );
  const score = (one: (typeof earlier)[number]) =>
    weights.cause * Number(one.cause === kind) +
    weights.shape * Number(haveSimilarSignals(one, to)) +
    weights.place * Number(incidentLocationKey(one.entity) === incidentLocationKey(to.entity));
  const best = earlier
    .map((one) => ({ id: one.id, score: score(one) }))
    .filter((one) => one.score >= weights.cause)
    .sort((a, b) => a.score - b.score);
  return recallAll(
    knowledge,
    best.slice(-recalledMax).map((one) => one.id),
  );
}

/** Similar incidents resolved before this one opened, sorted by similarity and then newest first. */
export function similarIncidents(knowledge: Knowledge, to: Incident): SimilarIncident[] {
  const kind = incidentCause(knowledge, to)?.kind;
  const score = ({ alike }: SimilarIncident) => alike.reduce((sum, what) => sum + weights[what], 0);
  const isSameThing = ({ incident }: SimilarIncident) => Number(entityKey(incident.entity) === entityKey(to.entity));
  return listedIncidents(knowledge)
    .filter(({ resolvedAtMs }) => resolvedAtMs !== null && resolvedAtMs < to.openedAtMs)
    .map((incident): SimilarIncident => {
      const same = {
        cause: kind !== undefined && incidentCause(knowledge, incident)?.kind === kind,
        shape: haveSimilarSignals(incident, to),
        place: incidentLocationKey(incident.entity) === incidentLocationKey(to.entity),
      };
      return { incident, alike: (['cause', 'shape', 'place'] as const).filter((what) => same[what]) };
    })
    .filter((one) => score(one) >= weights.cause)
    .toSorted(
      (a, b) => score(b) - score(a) || isSameThing(b) - isSameThing(a) || b.incident.openedAtMs - a.incident.openedAtMs,
    );
}

/** Whether the two incidents share at least half of their combined signal kinds. */
function haveSimilarSignals(one: Pick<Incident, 'signalIds'>, other: Incident): boolean {
  const kinds = ({ signalIds }: typeof one) => new Set(signalIds.map((id) => id.split(':')[0]));
  return kinds(one).intersection(kinds(other)).size / kinds(one).union(kinds(other)).size >= 0.5;
}
