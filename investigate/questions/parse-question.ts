import { incidentEntities } from '../../agent/knowledge/incident-entities.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import type { ToolName } from '../../model/investigation/investigation-tools.ts';
import { answerLanguage } from '../../views/answers/answer-parts.ts';
import type { QuestionFocus } from '../../views/answers/investigator.ts';
import { isCommonWord, isInNamespace, isNamespace } from '../../views/query/names.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import { relatedIncidents } from '../../views/query/related-incidents.ts';
import { findIncidentByReference } from '../tools/run-tool.ts';
import { intents } from './intents.ts';
import { questionSubject } from './question-subject.ts';
import { isCommandWord, isOutageWord } from './question-words.ts';
import { type QuestionSlots, readSlots } from './slots.ts';

/**
 * Works out what a question is about, using keyword rules.
 * @param before the result for the previous question, reused if this one names no entity or incident
 */
export function parseQuestion(
  question: string,
  context: QueryContext,
  before: QuestionFocus | null,
): QuestionFocus & { readonly slots: QuestionSlots } {
  const slots = readSlots(question, context, before?.entity ?? null);
  return { ...focusOf(question, slots, context, before), slots };
}

function focusOf(
  question: string,
  slots: QuestionSlots,
  context: QueryContext,
  before: QuestionFocus | null,
): QuestionFocus {
  const language = answerLanguage(question);
  let named = namedIn(question, slots, context);
  const rest = question.replace(named?.name ?? '', '').toLowerCase();
  const wants =
    intents.find(({ tool, pattern, keywords = pattern }) => tool !== undefined && keywords?.test(rest))?.tool ?? null;
  const nothing = { language, wants, entity: null, incidentId: null, unclear: null } as const;
  const id = slots.reference;
  if (id !== null) {
    const incident = findIncidentByReference(context, id);
    return incident === null
      ? { ...nothing, unclear: { name: id, candidates: [] } }
      : { ...nothing, incidentId: incident.id };
  }
  if (slots.unclear?.name === slots.namespace) return { ...nothing, unclear: slots.unclear };
  const subjectName = named?.name;
  const strange =
    /\b(dns|tls|api|database|network|ingress)\b/.exec(rest)?.[0] ??
    slots.unknownWords
      .filter((word) => !isOutageWord(word) && !isCommandWord(word) && word !== subjectName)
      .slice(0, 3)
      .join(', ');
  const unmatched = strange !== '' && { unmatched: strange };
  const isGeneral = /what('s| is) wrong|anything|무엇이 문제|무슨 문제|전체/.test(rest);
  if (named?.isNamespace)
    return {
      ...nothing,
      ...unmatched,
      ...(!isGeneral && { isLoose: true }),
      ...aboutNamespace(context, named.name, wants),
    };
  // "Why is the site down?" is about the application, unless something is really called `site`.
  if (named !== null && named.found.length === 0 && isOutageWord(named.name)) named = null;
  if (named !== null && named.found.length !== 1)
    return { ...nothing, unclear: { name: named.name, candidates: named.found.map(entityKey) } };
  const isFollowUp = named === null && before !== null && !isGeneral;
  if (isFollowUp && before.incidentId !== null) return { ...nothing, ...unmatched, incidentId: before.incidentId };
  const entity = named?.found[0] ?? (isFollowUp ? before.entity : null);
  // Attach an open incident only to questions that are about incidents. "What will run out?" is about the whole
  // cluster, even while an incident is open.
  const isAboutIncident = wants === null || ['similar', 'runbooks', 'playbooks'].includes(wants);
  const isGuess = entity === null && !isGeneral;
  return {
    ...nothing,
    ...(entity === null && unmatched),
    ...((isGuess || slots.unknownWords.length > 0) && { isLoose: true }),
    entity,
    incidentId: isAboutIncident ? (relatedIncidents({ ...context, entity })[0]?.id ?? null) : null,
  };
}

function aboutNamespace(context: QueryContext, namespace: string, wants: ToolName | null) {
  const { knowledge, inventory } = context;
  const isOwn = (entity: EntityRef) => isInNamespace(entity, namespace);
  const incident = relatedIncidents({ ...context, entity: null }).find((one) =>
    incidentEntities(knowledge, one).some(isOwn),
  );
  if (incident !== undefined && wants === null) return { incidentId: incident.id, namespace };
  // Investigation tools accept one entity, not a namespace. Pick an entity in the namespace that has a problem.
  const unhealthy = inventory?.instances.find(
    (one) => !isInstanceReady(one) && isOwn({ kind: 'instance', id: one.id }),
  );
  const entity =
    incident?.entity ??
    inventory?.conditions?.find((one) => isOwn(one.entity))?.entity ??
    (unhealthy && ({ kind: 'workload', id: unhealthy.workloadId } as const));
  return entity === undefined ? { namespace } : { entity };
}

interface Named {
  readonly name: string;
  readonly found: readonly EntityRef[];
  readonly isNamespace?: true;
}

/**
 * Finds the entity that a question names. A word that looks like a name (`worker-3`) wins over an ordinary word that
 * happens to match an entity.
 */
function namedIn(question: string, slots: QuestionSlots, { inventory }: QueryContext): Named | null {
  const names = [...slots.names.keys()];
  const isPlainlyName = (name: string) => /^[a-z].*-\d+$/i.test(name) || question.includes(`\`${name}\``);
  const subject = questionSubject(question, names);
  const namespaces = names.filter((name) => inventory !== null && isNamespace(inventory, name));
  const candidates = [...slots.names]
    .filter(([name]) => name !== slots.namespace)
    .map(
      ([name, found]): Named => ({
        name,
        found,
        ...(found.length === 0 && namespaces.includes(name) && { isNamespace: true }),
      }),
    );
  const preferences: readonly ((one: Named) => boolean)[] = [
    ({ name }) => isPlainlyName(name),
    ({ name, found }) => name === subject && found.length > 0,
    ({ name, found }) => found.length > 0 && !isCommonWord(name),
    // Accept a subject that matches no entity, so that it is reported as unknown. This needs an inventory to check
    // against.
    ({ name }) => name === subject && inventory !== null,
    ({ found }) => found.length > 0,
    ({ name, isNamespace }) => isNamespace === true && !isCommonWord(name),
  ];
  const [best] = preferences.flatMap((prefers) => candidates.find(prefers) ?? []);
  return best ?? (slots.namespace === null ? null : { name: slots.namespace, found: [], isNamespace: true });
}
