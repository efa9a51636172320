import type { Statement } from '../../../model/statement.ts';
import type { Monitor } from '../monitor.ts';

/** Resources that are not watched for one reason. */
export interface Unwatched {
  /** Keys of `resourceKinds`. */
  readonly resources: readonly string[];
  readonly workloadIds: readonly string[];
  /** A whole sentence that names the resources, the workloads, the reason and the next step. */
  readonly text: Statement;
}

/** What can run out in the running workloads without a warning. */
export function unwatchedResources(_monitor: Monitor): Unwatched[] {
  return [];
}
