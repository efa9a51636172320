import type { ChangeLoad, ChangeTrait, ChangeVerb, RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { ChangeEnd, ChangeUndo } from '../../../model/changes/revertible-change.ts';
import { undoRefusals } from '../../../model/changes/undo-bounds.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { exposureOf } from '../../shared/change-sets.ts';
import { redactedFieldChange } from '../../shared/field-change.ts';
import { isContainerReplaceable } from '../container.ts';
import { composeSourceOf, composeUpCommand } from '../sources.ts';
import type { ComposeStep } from './compose-runs.ts';
import { definitionPath, type KeptContainer, kindOfSetting, restoredFieldsOf, type SettingEdit } from './settings.ts';

/** What a change is of. `count` includes a workload's creation and its deletion. */
export type DockerChangeKind = 'settings' | 'limits' | 'count' | 'file';

export interface RecordedDockerChange {
  readonly id: string;
  readonly setId: string;
  readonly kind: DockerChangeKind;
  readonly verb: ChangeVerb;
  readonly object: ObjectRef;
  readonly atMs: number;
  readonly by: string | null;
  readonly workloadId: string;
  readonly edits: readonly SettingEdit[];
  /** The containers as they were before it. */
  readonly earlier: readonly KeptContainer[];
  /** The containers as they were before its undo, which may have to return to them. */
  readonly later?: readonly KeptContainer[];
  /** Of a file, its digest before the change. */
  readonly digest?: string;
  /** Of a mounted file, its digest after the change. */
  readonly digestAfter?: string;
  /** Set if a run of Compose made it. */
  readonly step?: ComposeStep | undefined;
  /** The workloads that share this one's namespaces, and so are replaced with it. Of a file, the others that mount it. */
  readonly guestIds?: readonly string[];
  readonly takesBack: boolean;
  readonly loads?: readonly ChangeLoad[];
  readonly ended?: ChangeEnd | undefined;
  readonly triedAtMs?: number;
}

export const agentAuthor = 'homeostat';
export const composeAuthor = 'docker compose';
const fieldsShownMax = 50;
const copiedFile = phrase(
  'Compose copied {0} into the container; restore its content, and run `docker compose up --force-recreate`',
);

export function entityOfDockerChange({ kind, verb, object, workloadId }: RecordedDockerChange): EntityRef {
  if (kind === 'file') return { kind: 'resource', id: `File/${object.name}` };
  return verb === 'deleted' ? { kind: 'resource', id: `Workload/${workloadId}` } : { kind: 'workload', id: workloadId };
}

/** @param mayRecreate whether the owner has let the agent recreate containers */
export function describeDockerChange(entry: RecordedDockerChange, mayRecreate: boolean): RecordedChange {
  const { id, setId, verb, object, atMs, by, workloadId, edits, loads = [], ended, triedAtMs, step } = entry;
  const restored = restoredFieldsOf(edits);
  const fields = restored.slice(0, fieldsShownMax).map((field) => redactedFieldChange(field, field.name));
  const [protection] = exposureOf(restored).protections;
  const whyNot = whyDockerChangeStays(entry, mayRecreate);
  const redoCommand = !whyNot && redoCommandOf(entry);
  return {
    ...{ id, setId, verb, object, atMs, by, fields, loads },
    entity: entityOfDockerChange(entry),
    traits: traitsOf(entry),
    workloadIds: [workloadId, ...(entry.guestIds ?? [])],
    ...(protection && { protection }),
    ...(step && { deploy: { name: `Compose project ${step.project}` } }),
    ...(redoCommand && { redoCommand }),
    ...(ended && { ended }),
    ...(by === agentAuthor && { isOwn: true }),
    ...(triedAtMs !== undefined && { triedAtMs }),
    ...(whyNot ? { whyNot } : { undo: undoOf(entry, mayRecreate) }),
  };
}

const updateFlags: Readonly<Record<string, string>> = {
  mem_limit: '--memory',
  memswap_limit: '--memory-swap',
  cpus: '--cpus',
};

function redoCommandOf({ kind, by, edits, earlier }: RecordedDockerChange): string | undefined {
  const [first] = earlier;
  if (first === undefined || kind === 'count') return undefined;
  if (by === composeAuthor) return composeUpCommand(first);
  if (kind !== 'limits' || edits.some(({ path, after }) => !updateFlags[path] || typeof after !== 'number'))
    return undefined;
  const flags = edits.map(({ path, after }) => `${updateFlags[path]}=${after}`);
  return shellQuote(['docker', 'update', ...flags, ...earlier.map(({ Name }) => Name.replace(/^\//, ''))]);
}

const amountOf = (value: unknown): number => (typeof value === 'number' ? value : Number.POSITIVE_INFINITY);

function traitsOf({ kind, edits: all, takesBack }: RecordedDockerChange): ChangeTrait[] {
  // Without a value, the bound on swap follows the memory, and so is not unlimited.
  const edits = restoredFieldsOf(all).filter(({ path }) => path !== 'memswap_limit');
  const kinds = edits.map(({ path }) => (kind === 'count' ? 'limit' : kindOfSetting(path)));
  const growths = edits.map(({ before, after }, index) =>
    kinds[index] === 'limit' ? Math.sign(amountOf(after) - amountOf(before)) : 0,
  );
  const traits: Partial<Record<ChangeTrait, boolean>> = {
    'takes-away': growths.includes(-1),
    adds: edits.length > 0 && growths.every((growth) => growth === 1),
    replicas: kind === 'count',
    version: edits.some(({ path }) => path === 'image' || path === 'image id'),
    program: kinds.includes('program'),
    setting: kind === 'file' || kinds.some((other) => other !== 'program' && other !== 'limit'),
    'takes-back': takesBack,
  };
  return (Object.keys(traits) as ChangeTrait[]).filter((trait) => traits[trait]);
}

export function whyDockerChangeStays(entry: RecordedDockerChange, mayRecreate: boolean): Statement | undefined {
  const { kind, by, object, edits, step } = entry;
  if (by === agentAuthor) return templated(undoRefusals.own);
  if (kind === 'file') return templated(step ? copiedFile : undoRefusals.hostFile, object.name);
  if (kind === 'limits') return undefined;
  if (kind === 'count')
    return edits.some(({ before, after }) => amountOf(after) > amountOf(before))
      ? templated(undoRefusals.creation)
      : undefined;
  const restored = restoredFieldsOf(edits);
  if (edits.some(({ path }) => kindOfSetting(path) === 'volumes')) return templated(undoRefusals.volumes);
  if (exposureOf(restored).credentials.length > 0) return templated(undoRefusals.credential);
  if (restored.length > fieldsShownMax || edits[0]?.path === definitionPath) return templated(undoRefusals.incomplete);
  return mayRecreate ? undefined : templated(undoRefusals.switchedOff);
}

/** Limits go back in place, except one that a deploy has added: the engine can only raise that, and not remove it. */
export function isUndoneByReplacing(
  { kind, step, edits, earlier }: RecordedDockerChange,
  mayRecreate: boolean,
): boolean {
  if (kind !== 'limits') return kind === 'settings';
  const isAdded = step !== undefined && edits.some(({ before }) => before === undefined);
  return isAdded && mayRecreate && earlier.every(isContainerReplaceable);
}

function undoOf(entry: RecordedDockerChange, mayRecreate: boolean): ChangeUndo {
  const { kind, verb, by, workloadId, edits, earlier, guestIds = [] } = entry;
  const [first] = edits;
  const source =
    earlier[0] &&
    composeSourceOf(
      earlier[0],
      restoredFieldsOf(edits).map(({ path }) => path),
    );
  const isScaling = kind === 'count' && verb === 'updated';
  return {
    rolledIds: isUndoneByReplacing(entry, mayRecreate) || verb === 'deleted' ? [workloadId, ...guestIds] : [],
    ...(isScaling && { scales: { workloadId, before: amountOf(first?.before), after: amountOf(first?.after) } }),
    ...(source && by === composeAuthor && { source }),
  };
}
