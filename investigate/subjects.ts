import { allEntities } from '../agent/monitor/find-entities.ts';
import { workloadOrSelf } from '../agent/plan/proposals/hard-incidents.ts';
import { changeHeading, shownFieldsOf } from '../model/changes/change-lines.ts';
import { whyNotUndoable } from '../model/changes/undo-bounds.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import type { DraftSubjects } from '../model/investigation/investigated-draft.ts';
import type { ToolFact } from '../model/investigation/investigation.ts';
import { inLanguage } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { ReadAccess } from '../views/ask/read-access.ts';
import { sanitizeText } from '../views/ask/sanitize.ts';

const changesMax = 12;
const fieldsMax = 3;

/** `diff:` marks a fact as quoted from a spec. */
const factIdOfChange = (id: string) => `diff:change/${id}`;

/** The newest changes that are still in force, with the ids by which a model names them. */
export function recordedChangeFacts(inventory: Inventory | null, reader: ReadAccess): ToolFact[] {
  const { recordedChanges = [], workloads = [] } = inventory ?? {};
  return recordedChanges
    .filter(({ entity, ended }) => ended === undefined && reader.mayRead(entity))
    .toSorted((a, b) => b.atMs - a.atMs)
    .slice(0, changesMax)
    .map((change) => {
      const whyNot = whyNotUndoable(change, workloads);
      const parts = inLanguage('en', () => [
        `change ${change.id} of set ${change.setId}: ${renderStatement(changeHeading(change))}`,
        ...(whyNot ? [`no undo: ${renderStatement(whyNot)}`] : []),
      ]);
      const fields = shownFieldsOf(change)
        .slice(0, fieldsMax)
        .map(({ path, before, after }) => (reader.mayInspect ? `${path}: ${before} -> ${after}` : path));
      return { id: factIdOfChange(change.id), text: sanitizeText([...parts, ...fields].join('; ')) };
    });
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
