import { isDeepStrictEqual } from 'node:util';
import { isPlainMap } from '../../model/collections/plain-map.ts';
import { KubeApiError, type KubernetesApi } from './kube-api.ts';

/*
 * A write takes its fields from their manager, whose next server-side apply then fails with a conflict. So the agent
 * hands them back (docs/adr/0030). https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management
 */

/** The field manager name under which the agent makes changes. */
export const agentKubeFieldManagerName = 'homeostat';

export interface ManagedFields {
  readonly manager?: string;
  readonly operation?: string;
  readonly time?: string;
  readonly subresource?: string;
  readonly fieldsV1?: Readonly<Record<string, unknown>>;
}

export interface ManagedObject {
  readonly metadata: { readonly resourceVersion: string; readonly managedFields?: readonly ManagedFields[] };
}

/** The steps to one member of a field set, such as `f:containers` and `k:{"name":"app"}`, one on each line. */
type Member = string;

/**
 * Added to an applier's field set, but never to the object. An apply replaces that set, so the loss of this member
 * shows even a deploy that changed no value.
 */
const driftMark: Member = 'f:metadata\nf:annotations\nf:homeostat.dev/drift';

export const hasDriftMark = ({ fieldsV1 }: ManagedFields): boolean => membersOf(fieldsV1).includes(driftMark);

function membersOf(set: unknown, above: readonly string[] = []): Member[] {
  return Object.entries(set ?? {}).flatMap(([step, inner]) => {
    if (step === '.') return above.join('\n');
    return Object.keys(inner ?? {}).length === 0 ? [...above, step].join('\n') : membersOf(inner, [...above, step]);
  });
}

type FieldSet = { [step: string]: FieldSet };

function fieldSetOf(members: readonly Member[]): FieldSet {
  const root: FieldSet = {};
  // Children come first, because a member that has some is written as `.` among them.
  for (const member of members.toSorted((a, b) => b.length - a.length)) {
    const node = member.split('\n').reduce((parent, step) => (parent[step] ??= {}), root);
    if (Object.keys(node).length > 0) node['.'] = {};
  }
  return root;
}

function stepInto(here: unknown, step: string): unknown {
  const name = step.slice(2);
  if (step.startsWith('f:')) return isPlainMap(here) && Object.hasOwn(here, name) ? here[name] : undefined;
  const key = JSON.parse(name);
  if (!Array.isArray(here)) return undefined;
  return here.find((item) => isDeepStrictEqual(item, isPlainMap(key) ? { ...item, ...key } : key));
}

/** The manager that gets fields back. */
export interface FieldHeir {
  /** Its entry, and the object, as they were before the write. */
  readonly entry: ManagedFields;
  readonly before: object;
  /** Whether it also gets the fields that the write added, so that its next apply removes them. */
  readonly getsAdded: boolean;
  readonly hasDrift: boolean;
}

function inheritedMembers(own: Member[], released: Member[], { entry, before, getsAdded, hasDrift }: FieldHeir) {
  const declared = new Set(membersOf(entry.fieldsV1));
  const isApplier = entry.operation === 'Apply';
  const isAdded = (member: Member) => member.split('\n').reduce(stepInto, before) === undefined;
  return [
    ...own.filter((member) => member !== driftMark),
    ...released.filter((member) => declared.has(member) || (isApplier && getsAdded && isAdded(member))),
    ...(isApplier && hasDrift ? [driftMark] : []),
  ];
}

/** The agent keeps only its own annotations. A field that the heir does not get has no manager, and so no conflict. */
function handedBack(entries: readonly ManagedFields[], heir: FieldHeir | null): ManagedFields[] {
  const isAgent = ({ manager }: ManagedFields) => manager === agentKubeFieldManagerName;
  const taken = entries.filter(isAgent).flatMap(({ fieldsV1 }) => membersOf(fieldsV1));
  const notes = taken.filter((member) => member.includes('\nf:homeostat.dev/'));
  const released = taken.filter((member) => !notes.some((note) => `${note}\n`.startsWith(`${member}\n`)));
  const isHeir = (entry: ManagedFields) =>
    (['manager', 'operation', 'subresource'] as const).every((key) => entry[key] === heir?.entry[key]);
  // The server drops the entry of a manager that has lost its last field.
  const dropped = heir === null || entries.some(isHeir) ? [] : [{ ...heir.entry, fieldsV1: {} }];
  return [...entries, ...dropped].map((entry) => {
    const own = membersOf(entry.fieldsV1);
    if (isAgent(entry)) return { ...entry, fieldsV1: fieldSetOf(own.filter((member) => !released.includes(member))) };
    return heir && isHeir(entry) ? { ...entry, fieldsV1: fieldSetOf(inheritedMembers(own, released, heir)) } : entry;
  });
}

/** A controller writes the status several times just after a change. */
const triesMax = 20;

/**
 * Gives up the fields that the agent manages on an object. No value changes, and nothing rolls out.
 * @returns the object afterwards
 */
export async function handBackKubeFields(
  { api, signal }: { readonly api: KubernetesApi; readonly signal: AbortSignal },
  path: string,
  heir: FieldHeir | null,
): Promise<unknown> {
  for (let tries = 1; ; tries += 1) {
    const object = (await api.request({ path, signal })) as ManagedObject;
    const { resourceVersion, managedFields = [] } = object.metadata;
    const value = handedBack(managedFields, heir);
    if (isDeepStrictEqual(value, managedFields)) return object;
    const body = [
      { op: 'replace', path: '/metadata/resourceVersion', value: resourceVersion },
      { op: 'add', path: '/metadata/managedFields', value },
    ];
    try {
      return await api.request({
        method: 'PATCH',
        path: `${path}?fieldManager=${agentKubeFieldManagerName}`,
        body,
        signal,
      });
    } catch (error) {
      if (!(error instanceof KubeApiError && error.status === 409) || tries === triesMax) throw error;
    }
  }
}
