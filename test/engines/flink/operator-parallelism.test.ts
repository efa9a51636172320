import { expect, test } from 'vitest';
import { flinkOperatorParallelismMaxOf } from '../../../engines/flink/operator/parallelism.ts';
import { flinkResourceSchema } from '../../../engines/flink/operator/resources.ts';

const run = {
  parallelism: 4,
  vertices: [
    [1, 1],
    [4, 128],
    [4, 256],
  ].map(([parallelism, maxParallelism]) => ({ parallelism, maxParallelism })),
};
const cluster = {
  config: new Map([['taskmanager.numberOfTaskSlots', '6']]),
  taskManagers: [{ slotsNumber: 6, freeSlots: 1 }],
};

test.each([
  ['the narrowest vertex that is rescaled', {}, 128],
  ['the same in a standalone application cluster', { mode: 'standalone', job: {} }, 128],
  ['the free slots of a standalone session cluster', { mode: 'standalone' }, 5],
  [
    'whole TaskManagers within the limit on slots',
    { flinkConfiguration: { slotmanager: { 'number-of-slots.max': 15 } } },
    11,
  ],
])('a rescale is bounded by %s', (_, spec, expected) => {
  const metadata = { name: 'a', namespace: 'a', uid: 'a', resourceVersion: '1' };
  const deployment = flinkResourceSchema.parse({ kind: 'FlinkDeployment', metadata, spec });
  expect(flinkOperatorParallelismMaxOf(run as never, cluster as never, deployment)).toBe(expected);
});
