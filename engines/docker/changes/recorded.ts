import type { ChangeLoad, ChangeTrait, ChangeVerb, RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { ChangeEnd, ChangeUndo } from '../../../model/changes/revertible-change.ts';
import { undoRefusals } from '../../../model/changes/undo-bounds.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { privilegeProtection, restoresCredential, settingProtectionOf } from '../../shared/change-sets.ts';
import { redactedFieldChange } from '../../shared/field-change.ts';
import { containerInstanceIdOf } from '../container.ts';
import { composeSourceOf } from '../sources.ts';
import { isContainerReplaceable } from '../versions.ts';
import { isAnonymousVolume } from '../volumes.ts';
import { type KeptContainer, kindOfSetting, nameOfSetting, type SettingEdit } from './settings.ts';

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
  /** Of a file, its digest before the change. */
  readonly digest?: string;
  readonly takesBack: boolean;
  readonly loads?: readonly ChangeLoad[];
  readonly ended?: ChangeEnd | undefined;
  readonly triedAtMs?: number;
}

export const agentAuthor = 'homeostat';
export const composeAuthor = 'docker compose';
const fieldsShownMax = 20;

export function entityOfDockerChange({ kind, verb, object, workloadId }: RecordedDockerChange): EntityRef {
  if (kind === 'file') return { kind: 'resource', id: `File/${object.name}` };
  return verb === 'deleted' ? { kind: 'resource', id: `Workload/${workloadId}` } : { kind: 'workload', id: workloadId };
}

/** @param mayRecreate whether the owner has let the agent recreate containers */
export function describeDockerChange(entry: RecordedDockerChange, mayRecreate: boolean): RecordedChange {
  const { id, setId, verb, object, atMs, by, workloadId, edits, loads = [], ended, triedAtMs } = entry;
  const fields = edits
    // The id tells something only if the tag has stayed the same.
    .filter(({ path }) => path !== 'image id' || edits.every((edit) => edit.path !== 'image'))
    .slice(0, fieldsShownMax)
    .map((edit) => redactedFieldChange(edit, nameOfSetting(edit.path)));
  const privilege = edits.find(({ path }) => kindOfSetting(path) === 'privilege');
  const protection = privilege ? privilegeProtection(privilege.path) : settingProtectionOf(fields);
  const whyNot = whyDockerChangeStays(entry, mayRecreate);
  return {
    ...{ id, setId, verb, object, atMs, by, fields, loads },
    entity: entityOfDockerChange(entry),
    traits: traitsOf(entry),
    workloadIds: [workloadId],
    ...(protection && { protection }),
    ...(ended && { ended }),
    ...(by === agentAuthor && { isOwn: true }),
    ...(triedAtMs !== undefined && { triedAtMs }),
    ...(whyNot ? { whyNot } : { undo: undoOf(entry) }),
  };
}

const amountOf = (value: unknown): number => (typeof value === 'number' ? value : Number.POSITIVE_INFINITY);

function traitsOf({ kind, edits, takesBack }: RecordedDockerChange): ChangeTrait[] {
  const kinds = edits.map(({ path }) => (kind === 'count' ? 'limit' : kindOfSetting(path)));
  const growths = edits.map(({ before, after }, index) =>
    kinds[index] === 'limit' ? Math.sign(amountOf(after) - amountOf(before)) : 0,
  );
  const traits: Partial<Record<ChangeTrait, boolean>> = {
    'takes-away': growths.includes(-1),
    adds: edits.length > 0 && growths.every((growth) => growth === 1),
    replicas: kind === 'count',
    version: edits.some(({ path }) => path.startsWith('image')),
    program: kinds.includes('program'),
    setting: kind === 'file' || kinds.some((other) => other !== 'program' && other !== 'limit'),
    'takes-back': takesBack,
  };
  return (Object.keys(traits) as ChangeTrait[]).filter((trait) => traits[trait]);
}

export function whyDockerChangeStays(entry: RecordedDockerChange, mayRecreate: boolean): Statement | undefined {
  const { kind, verb, by, object, edits, earlier } = entry;
  if (by === agentAuthor) return templated(undoRefusals.own);
  if (kind === 'file') return templated(undoRefusals.hostFile, object.name);
  if (kind === 'limits') return undefined;
  const stateful = (container: KeptContainer | undefined) =>
    container && templated(undoRefusals.stateful, containerInstanceIdOf(container));
  if (kind === 'count') {
    if (edits.some(({ before, after }) => amountOf(after) > amountOf(before))) return templated(undoRefusals.creation);
    // It would start with an empty volume in place of its data.
    return verb === 'deleted' ? stateful(earlier.find(({ Mounts }) => Mounts.some(isAnonymousVolume))) : undefined;
  }
  if (edits.some(({ path }) => kindOfSetting(path) === 'volumes')) return templated(undoRefusals.volumes);
  if (edits.some(({ path, before, after }) => restoresCredential(before, after, nameOfSetting(path))))
    return templated(undoRefusals.credential);
  if (edits.length > fieldsShownMax + 1) return templated(undoRefusals.incomplete);
  return (
    stateful(earlier.find((container) => !isContainerReplaceable(container))) ??
    (mayRecreate ? undefined : templated(undoRefusals.switchedOff))
  );
}

function undoOf({ kind, verb, by, workloadId, edits, earlier }: RecordedDockerChange): ChangeUndo {
  const [first] = edits;
  const paths = edits.map(({ path }) => (path === 'image id' ? 'image' : path));
  const source = earlier[0] && composeSourceOf(earlier[0], [...new Set(paths)].slice(0, 3));
  const isScaling = kind === 'count' && verb === 'updated';
  return {
    rolledIds: kind === 'settings' || verb === 'deleted' ? [workloadId] : [],
    ...(isScaling && { scales: { workloadId, before: amountOf(first?.before), after: amountOf(first?.after) } }),
    ...(source && by === composeAuthor && { source }),
  };
}
