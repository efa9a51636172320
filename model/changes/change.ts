import type { EntityRef } from '../entity.ts';
import type { UnverifiedSource } from '../observation.ts';
import type { Statement } from '../statement.ts';
import type { ChangeKind } from './reported-change.ts';

/** A change to the cluster, observed by an engine or reported externally. */
export interface ChangeRecord {
  readonly type: 'change';
  readonly id: string;
  /** When the change was made. */
  readonly atMs: number;
  readonly source: string;
  readonly kind: ChangeKind;
  readonly entity: EntityRef;
  readonly what: Statement;
  /** The values before and after, such as versions, image tags or hashes. */
  readonly from: string | null;
  readonly to: string | null;
  readonly by: string | null;
  readonly commit: string | null;
  readonly link: string | null;
  /** Set if the change was pushed to the agent or queried from another system. Absent if an engine reported it. */
  readonly trust?: UnverifiedSource;
}
