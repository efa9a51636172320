import type { Deploy } from '../../../model/changes/recorded-change.ts';
import { changeHistoryLimits, setIdFor } from '../../shared/change-sets.ts';
import type { KubernetesObject } from '../objects.ts';
import { kubeObjectKeyOf } from './object-copies.ts';
import type { HelmRelease, RecordedKubeChange } from './recorded.ts';

export const helmAuthor = 'helm';
export const releaseAnnotations = ['meta.helm.sh/release-namespace', 'meta.helm.sh/release-name'] as const;

const helmWriteAtMs = ({ metadata: { managedFields = [] } }: KubernetesObject): number =>
  Math.max(0, ...managedFields.map(({ manager, time = '' }) => (manager === helmAuthor && Date.parse(time)) || 0));

/** The API server records no author of a removed field, but the time of each manager's last write. */
export const helmIfJustWritten = (object: KubernetesObject, atMs: number): string | null =>
  helmWriteAtMs(object) > Math.max(0, atMs - changeHistoryLimits.setGapMs) ? helmAuthor : null;

/** The release that a change of this object may be part of. */
export function helmReleaseOf(object: KubernetesObject, by: string | null): HelmRelease | undefined {
  const [namespace = '', name = ''] = releaseAnnotations.map((key) => object.metadata.annotations?.[key]);
  // The names go into a command that an operator may paste into a shell.
  if (![namespace, name].every((word) => /^[a-z0-9][a-z0-9.-]{0,62}$/.test(word))) return undefined;
  if (by === null) return { namespace, name };
  return by === helmAuthor ? { namespace, name, writtenAtMs: helmWriteAtMs(object) } : undefined;
}

const keyOf = (release: HelmRelease | undefined): string => `${release?.namespace}/${release?.name}`;
const isByHelm = ({ release }: Pick<RecordedKubeChange, 'release'>): boolean => release?.writtenAtMs !== undefined;

interface Revision {
  readonly createdAtMs: number;
  readonly wasDeployed: boolean;
}

/** Tells which changes are one revision of a release. Revisions have numbers only if the metadata of Secrets is watched. */
export class HelmReleases {
  readonly #revisions = new Map<string, Map<number, Revision>>();

  /** @returns whether the Secret is the one in which Helm stores a revision */
  noteSecret({ metadata }: KubernetesObject, exists: boolean): boolean {
    const [, name, number] = /^sh\.helm\.release\.v1\.(.+)\.v(\d+)$/.exec(metadata.name) ?? [];
    if (name === undefined) return false;
    const key = keyOf({ namespace: metadata.namespace ?? '', name });
    const revisions = this.#revisions.get(key) ?? new Map<number, Revision>();
    const wasDeployed = /^(deployed|superseded)$/.test(metadata.labels?.status ?? '');
    if (exists) revisions.set(Number(number), { createdAtMs: Date.parse(metadata.creationTimestamp), wasDeployed });
    else revisions.delete(Number(number));
    if (revisions.size > 0) this.#revisions.set(key, revisions);
    else this.#revisions.delete(key);
    return true;
  }

  /**
   * A revision is a set of its own, and writes each object once.
   * @param earlier the recorded changes, newest first
   */
  setIdOf(entry: Omit<RecordedKubeChange, 'setId'>, earlier: readonly RecordedKubeChange[]): string {
    const { change, release } = entry;
    const isNear = (other: RecordedKubeChange) =>
      Math.abs(change.atMs - other.change.atMs) <= changeHistoryLimits.setGapMs;
    const last = release && earlier.find((other) => keyOf(other.release) === keyOf(release));
    const parts = last ? earlier.filter(({ setId }) => setId === last.setId) : [];
    const numbers = new Set([entry, ...parts].flatMap((part) => this.#numberOf(part.release) ?? []));
    const isOtherPart = (part: RecordedKubeChange) =>
      keyOf(part.release) === keyOf(release) &&
      (part.checksums || entry.checksums || kubeObjectKeyOf(part.change.object) !== kubeObjectKeyOf(change.object));
    const isNumbered = numbers.size === 1 && isByHelm(entry) && parts.some(isByHelm);
    if (last && (isNear(last) || isNumbered) && numbers.size <= 1 && parts.every(isOtherPart)) return last.setId;
    const recent = isByHelm(entry)
      ? []
      : earlier.filter((other) => other.change.object.namespace === change.object.namespace && isNear(other));
    const revisionIds = new Set(earlier.filter(isByHelm).map(({ setId }) => setId));
    return setIdFor(
      change,
      recent.flatMap((other) => (revisionIds.has(other.setId) ? [] : { ...other.change, setId: other.setId })),
    );
  }

  /** @param all the recorded changes, newest first */
  deployOf({ release, setId }: RecordedKubeChange, all: readonly RecordedKubeChange[]): Deploy | undefined {
    if (release === undefined) return undefined;
    const writes = all.filter((other) => isByHelm(other) && keyOf(other.release) === keyOf(release));
    const parts = writes.filter((other) => other.setId === setId);
    if (parts.length === 0) return undefined;
    const name = `Helm release ${keyOf(release)}`;
    const number = this.#numberOf(parts[0]?.release);
    const earlier = this.#lastNumber(release, (other, { wasDeployed }) => wasDeployed && other < (number ?? 0));
    const isFirst = number === undefined ? parts.every(({ verb }) => verb === 'created') : earlier === undefined;
    // A rollback would also discard every later revision.
    if (isFirst || writes[0] !== parts[0]) return { name };
    const words = ['helm rollback', release.name, earlier ?? [], '-n', release.namespace];
    return { name, rollbackCommand: words.flat().join(' ') };
  }

  /** Helm stores a revision before it writes its objects. */
  #numberOf(release: HelmRelease | undefined): number | undefined {
    return this.#lastNumber(release, (_, { createdAtMs }) => createdAtMs <= (release?.writtenAtMs ?? -1));
  }

  #lastNumber(release: HelmRelease | undefined, fits: (number: number, revision: Revision) => boolean) {
    const found = [...(this.#revisions.get(keyOf(release)) ?? [])].filter(([number, revision]) =>
      fits(number, revision),
    );
    return found.length === 0 ? undefined : Math.max(...found.map(([number]) => number));
  }
}
