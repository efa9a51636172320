import { expect, test } from 'vitest';
import { changePrecedingFault } from '../../../engines/kubernetes/conditions/changes.ts';

const object = { kind: 'Deployment', namespace: 'shop', name: 'ledger' };

test.each([
  ['a scale-out', [1, 3], 8, 'C-1'],
  ['a stop and a start', [1, 0, 1], 8, undefined],
  ['a stop, and a start much later', [1, 0, 1], 900, undefined],
  ['counts that cancel out', [3, 2, 3], 8, undefined],
  ['a return to a count of long ago', [3, 2, 3], 900, 'C-2'],
  ['a change that is made again', [1, 3, 1, 3], 8, 'C-3'],
])('the change that is blamed for a volume fault after %s', (_, counts, apartS, blamed) => {
  const changes = counts.slice(1).map((count, i) => ({
    id: `C-${i + 1}`,
    object,
    atMs: 1_000 * apartS * i,
    fields: [{ path: 'spec.replicas', before: `${counts[i]}`, after: `${count}` }],
  }));
  const graph = { nowMs: 3_600_000, snapshot: { changesOf: () => changes } };
  expect(changePrecedingFault(graph as never, { type: 'volume-unavailable', object } as never, undefined)?.id).toBe(
    blamed,
  );
});
