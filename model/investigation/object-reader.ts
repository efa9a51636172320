import type { ObjectChange, ObjectRef } from '../conditions/condition.ts';

/** With a name, one object in full; without, a list. Without a kind, the common kinds. */
export interface ObjectQuery {
  readonly kind?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  /** Asks for the numbered lines of the files in the object, in place of its fields. */
  readonly asFiles?: boolean;
}

export interface DescribedObject {
  readonly object: ObjectRef;
  /** Redacted, the most useful first. */
  readonly lines: readonly string[];
}

export interface ObjectReading {
  readonly found: readonly DescribedObject[];
  /** What could not be read, and why. An object that is not found may then still exist. */
  readonly gaps: readonly string[];
}

/** Read-only access to the objects that an engine is configured by. It never returns a secret. */
export interface ObjectReader {
  read(query: ObjectQuery, signal: AbortSignal): Promise<ObjectReading>;
  /** The recorded changes, newest first. */
  changes(): readonly ObjectChange[];
}

/** `KIND/NAMESPACE/NAME`, or `KIND/NAME` outside namespaces. */
export const objectPathOf = ({ kind, namespace, name }: ObjectRef): string =>
  [kind, namespace, name].filter(Boolean).join('/');
