import type { ObjectRef } from '../../../model/conditions/condition.ts';

/** An object as it was last seen. */
export interface KubeObjectCopy {
  readonly ref: ObjectRef;
  readonly uid: string;
  /** Its user-set fields. Empty if the limit on the total size was reached. */
  readonly json: string;
  /** A Kubernetes operator manages it. */
  readonly isOwned: boolean;
  /** The checksums in its pod template, which `json` leaves out. */
  readonly checksums?: Readonly<Record<string, string>> | undefined;
}

/** In characters of JSON. */
const totalLengthMax = 32_000_000;

export const kubeObjectKeyOf = ({ kind, namespace, name }: ObjectRef): string =>
  `${kind.toLowerCase()}/${namespace ?? ''}/${name}`;

/** The last known state of every watched object. */
export class KubeObjectCopies {
  readonly #byKey = new Map<string, KubeObjectCopy>();
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get(ref: ObjectRef): KubeObjectCopy | undefined {
    return this.#byKey.get(kubeObjectKeyOf(ref));
  }

  all(): KubeObjectCopy[] {
    return [...this.#byKey.values()];
  }

  /** The objects of these kinds in a namespace that hold this string anywhere. */
  mentioning(kinds: readonly string[], namespace: string | null, text?: string): ObjectRef[] {
    const quoted = text === undefined ? '' : JSON.stringify(text);
    const isIt = ({ ref, json }: KubeObjectCopy) =>
      ref.namespace === namespace && kinds.includes(ref.kind) && json.includes(quoted);
    return [
      ...this.#byKey
        .values()
        .filter(isIt)
        .map(({ ref }) => ref),
    ];
  }

  set(copy: KubeObjectCopy): void {
    this.delete(copy.ref);
    const stored = this.#length + copy.json.length > totalLengthMax ? { ...copy, json: '' } : copy;
    this.#byKey.set(kubeObjectKeyOf(copy.ref), stored);
    this.#length += stored.json.length;
  }

  delete(ref: ObjectRef): void {
    this.#length -= this.get(ref)?.json.length ?? 0;
    this.#byKey.delete(kubeObjectKeyOf(ref));
  }
}
