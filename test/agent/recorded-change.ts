import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import { noonMs } from './guard/fixture.ts';

/** A new value of a variable of one workload, a minute before noon. */
export function recordedChange(workloadId: string, more: Partial<RecordedChange> = {}): RecordedChange {
  return {
    id: `C-${workloadId}`,
    setId: 'CS-1',
    verb: 'updated',
    entity: { kind: 'workload', id: workloadId },
    object: { kind: 'Deployment', namespace: null, name: workloadId },
    atMs: noonMs - 60_000,
    by: 'kubectl',
    fields: [{ path: 'env.PORT', before: '"8025"', after: '"8026"' }],
    traits: ['setting'],
    workloadIds: [workloadId],
    loads: [],
    undo: { rolledIds: [workloadId] },
    ...more,
  };
}
