import { allEntities } from '../../agent/monitor/find-entities.ts';
import { workloadOrSelf } from '../../agent/monitor/inventory-index.ts';
import { changeHeading, shownFieldsOf } from '../../model/changes/change-lines.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import { whyNotUndoable } from '../../model/changes/undo-bounds.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { DraftSubjects } from '../../model/investigation/findings.ts';
import type { InvestigationToolCall, ToolFact } from '../../model/investigation/investigation.ts';
import { objectPathOf } from '../../model/investigation/object-reader.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { searchWords } from '../tools/search-words.ts';

const changesMax = 12;
const fieldsMax = 3;

/** `diff:` marks a fact as quoted from a spec. */
const factIdOfChange = (id: string) => `diff:change/${id}`;

/**
 * The result of `changes`, led by the newest changes that are still in force, with the ids by which a model names them.
 * Cluster-wide changes that reach no workload and are not suspected are only counted, unless they are searched for.
 */
export function withRecordedChanges(
  { note, ...found }: InvestigationToolCall,
  inventory: Inventory | null,
  reader: ReadAccess,
  { search = '', suspects = [] }: { search?: string | undefined; suspects?: readonly EntityRef[] } = {},
): InvestigationToolCall {
  const { recordedChanges = [] } = inventory ?? {};
  const [words, suspected] = [searchWords(search), new Set(suspects.map(entityKey))];
  const isUnrelated = ({ object, workloadIds, entity }: RecordedChange) =>
    words.length === 0 && object.namespace === null && workloadIds.length === 0 && !suspected.has(entityKey(entity));
  const inForce = recordedChanges.filter(({ entity, ended }) => ended === undefined && reader.mayRead(entity));
  const unrelated = inForce.filter(isUnrelated).map(({ object }) => object);
  const listed = inForce
    .filter((change) => !isUnrelated(change))
    .toSorted((a, b) => b.atMs - a.atMs)
    .map((change) => ({ change, fact: changeFact(change, reader) }))
    .filter(({ fact }) => words.length === 0 || words.some((word) => fact.text.toLowerCase().includes(word)))
    .slice(0, changesMax);
  const isCovered = ({ id, text }: ToolFact) =>
    unrelated.some((object) => id === `diff:${objectPathOf(object)}`) ||
    listed.some(
      ({ change, fact }) =>
        id === `diff:${objectPathOf(change.object)}` &&
        text.startsWith(formatTimeOfDay(change.atMs)) &&
        change.fields.map(diffOf).some((diff) => text.includes(diff) && fact.text.includes(diff)),
    );
  const kinds = [...new Set(unrelated.map(({ kind }) => kind))].join(', ');
  // The note of an empty result says that nothing has changed.
  const isNoteTrue = found.facts.length > 0 || listed.length + unrelated.length === 0;
  const notes = [
    isNoteTrue && note,
    kinds && `Left out: ${unrelated.length} with no known effect on a workload (${kinds}); search shows them.`,
  ].filter(Boolean);
  return {
    ...found,
    facts: [...listed.map(({ fact }) => fact), ...found.facts.filter((fact) => !isCovered(fact))],
    ...(notes.length > 0 && { note: sanitizeText(notes.join(' ')) }),
  };
}

const diffOf = ({ path, before, after }: RecordedChange['fields'][number]) => `${path}: ${before} -> ${after}`;

function changeFact(change: RecordedChange, reader: ReadAccess): ToolFact {
  const whyNot = whyNotUndoable(change);
  const parts = inLanguage('en', () => [
    `change ${change.id} of set ${change.setId}: ${renderStatement(changeHeading(change))}`,
    ...(whyNot ? [`no undo: ${renderStatement(whyNot)}`] : []),
  ]);
  const fields = shownFieldsOf(change)
    .slice(0, fieldsMax)
    .map((field) => (reader.mayInspect ? diffOf(field) : field.path));
  return { id: factIdOfChange(change.id), text: sanitizeText([...parts, ...fields].join('; ')) };
}

/** What the facts are about. Only their ids count, since strangers may have written their text. */
export function subjectsOf(shown: readonly ToolFact[], inventory: Inventory | null, reader: ReadAccess): DraftSubjects {
  if (inventory === null) return { entities: [], changeIds: [] };
  const sources = new Set(shown.map(({ id }) => id.replace(/#\d+$/, '')));
  const { recordedChanges = [] } = inventory;
  const changes = recordedChanges.filter(({ id }) => sources.has(factIdOfChange(id)));
  const isWhole = (setId: string) => recordedChanges.every((part) => part.setId !== setId || changes.includes(part));
  // The tools return only objects that the reader may read.
  const objects = [...sources].flatMap((id): EntityRef[] =>
    id.startsWith('object:') ? [{ kind: 'resource', id: id.slice('object:'.length) }] : [],
  );
  const keys = new Set([
    ...[...sources].flatMap((id) => id.split(':').slice(1)),
    ...objects.map(({ id }) => id.replace(/^(.*\/)?(?:Deployment|StatefulSet|DaemonSet)\//, 'workload/$1')),
  ]);
  const all = allEntities(inventory);
  // A workload and its instances are one subject.
  const ownerOf = (entity: EntityRef) => entityKey(workloadOrSelf(entity, inventory));
  const owners = new Set(all.filter((entity) => keys.has(entityKey(entity))).map(ownerOf));
  const entities = [
    ...all.filter((entity) => owners.has(ownerOf(entity)) && reader.mayRead(entity)),
    ...objects,
    ...changes.map(({ entity }) => entity),
  ];
  return {
    entities: [...new Map(entities.map((entity) => [entityKey(entity), entity])).values()],
    changeIds: [...new Set(changes.flatMap(({ id, setId }) => (isWhole(setId) ? [id, setId] : id)))],
  };
}
