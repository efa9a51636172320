import { isCustomAction } from '../../model/actions.ts';
import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { isPageOnlyPlan, type Plan } from '../../model/plan.ts';
import { isReadingPlan, isWrittenPlan } from '../../model/plans/written-steps.ts';
import { type Statement, templated, verbatimStatement } from '../../model/statement.ts';
import { type Cure, cureOf, curesBefore, decisionsFor, stepTextsOf, writtenCauseOf } from './cures.ts';
import type { Knowledge } from './knowledge-types.ts';
import { adviceOf } from './model-advice.ts';

/* Recognizes a fault that returns. It compares no name of a table, a file or a replica, since those differ each time. */

/** The share of their words that two accounts of the same fault have in common, at least. */
const sharedWordsMin = 0.3;

/** The earlier incident that this one repeats, with its cure. */
export function earlierCureOf(knowledge: Knowledge, incident: Incident): Cure | null {
  const offer = decisionsFor(knowledge, incident.id)
    .map(({ plan }) => plan)
    .findLast((plan) => !isPageOnlyPlan(plan) && !isReadingPlan(plan));
  const origin = offer && originOf(knowledge, offer);
  if (origin !== undefined && origin !== incident.id) return cureOf(knowledge, origin);
  const cures = curesBefore(knowledge, incident.openedAtMs);
  if (offer === undefined || !isWrittenPlan(offer))
    return cures.find(({ incidentId }) => resembles(knowledge, incidentId, incident)) ?? null;
  // Different faults of one service often look alike from outside. What the model says and writes tells them apart.
  const now = wordsOf({ cause: writtenCauseOf(offer), steps: stepTextsOf(offer) });
  const scored = cures.map((cure) => ({ cure, score: sharedShare(now, wordsOf(cure)) }));
  return scored.filter(({ score }) => score >= sharedWordsMin).sort((a, b) => b.score - a.score)[0]?.cure ?? null;
}

/** The incident from which a plan was kept or remembered. */
function originOf({ decisions }: Knowledge, { steps, move, proposal }: Plan): IncidentId | undefined {
  const own = steps.map(({ action }) => action).find(isCustomAction);
  const remembered = proposal?.remembered && decisions.get(proposal.remembered)?.plan.incidentId;
  return own?.definition.repair?.keptFrom ?? move?.learntFrom ?? remembered;
}

function wordsOf({ cause, steps }: Pick<Cure, 'cause' | 'steps'>): Set<string> {
  // The agent's own title for a fault is the same for many faults, so only a model's or an owner's words count.
  const text = [typeof cause === 'object' && cause?.code === 'quoted' ? cause.values.text : '', ...steps].join(' ');
  return new Set(text.toLowerCase().match(/\p{L}{4,}/gu));
}

const sharedShare = <Item>(a: ReadonlySet<Item>, b: ReadonlySet<Item>): number =>
  new Set(a).intersection(b).size / Math.max(1, new Set(a).union(b).size);

/** Replicas are numbered. */
const placeOf = ({ kind, id }: EntityRef): string => (kind === 'instance' ? id.replace(/[-#/]\d+$/, '') : id);

const isSamePlace = (a: string, b: string): boolean => a === b || a.startsWith(`${b}-`) || b.startsWith(`${a}-`);

/**
 * Whether an incident has the symptoms of an earlier one in the same place, and the model, if it has read both, blames the same
 * workload. Two known conditions that differ are two faults. A fault gains symptoms as it lasts, so half of the shorter list is enough.
 */
export function resembles(knowledge: Knowledge, earlierId: IncidentId, incident: Incident): boolean {
  const earlier = knowledge.incidents.get(earlierId) ?? knowledge.oldIncidents.get(earlierId);
  if (earlier === undefined || earlier.id === incident.id) return false;
  const [then, now] = [earlierId, incident.id].map((id) => adviceOf(knowledge, id)?.culprit);
  if (then && now && !isSamePlace(placeOf(then), placeOf(now))) return false;
  const [wasOf, isOf] = [earlierId, incident.id].map((id) => knowledge.diagnoses.get(id)?.causes[0]?.condition?.type);
  if (wasOf && isOf && wasOf !== isOf) return false;
  const placesOf = (one: Pick<Incident, 'entity' | 'workloadIds'>) => [placeOf(one.entity), ...(one.workloadIds ?? [])];
  if (!placesOf(earlier).some((place) => placesOf(incident).includes(place))) return false;
  const kindsOf = ({ signalIds }: Pick<Incident, 'signalIds'>) =>
    new Set(signalIds.map((id) => id.split(':')[0]).filter((kind) => kind !== 'changed'));
  const [before, present] = [kindsOf(earlier), kindsOf(incident)];
  const shared = before.intersection(present).size;
  return shared > 0 && 2 * shared >= Math.min(before.size, present.size);
}

/** One sentence for a page or a card. */
export function earlierCureStatement({ incidentId, cause, steps, by, keptAs }: Cure): Statement {
  const what = verbatimStatement(steps.join('; then '));
  const cure =
    by === 'hand'
      ? templated(phrase('a person ended it with: {0}'), what)
      : templated(phrase('this ended it: {0}'), what);
  const whole = keptAs === null ? cure : templated(phrase('{0} (kept as {1})'), cure, keptAs);
  return cause === null
    ? templated(phrase('it looks like {0}; {1}'), incidentId, whole)
    : templated(phrase('it looks like {0} ({1}); {2}'), incidentId, cause, whole);
}
