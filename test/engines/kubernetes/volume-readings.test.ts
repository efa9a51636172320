import { expect, test } from 'vitest';
import type { PodWithReplicaSlot } from '../../../engines/kubernetes/pod-members.ts';
import { volumeReadingsOf } from '../../../engines/kubernetes/volume-readings.ts';

const time = '2026-01-05T08:00:00Z';
const stats = {
  volume: [
    {
      name: 'data',
      pvcRef: { name: 'db', namespace: 'a' },
      time,
      capacityBytes: 100,
      availableBytes: 30,
      inodes: 10,
      inodesFree: 1,
    },
    { name: 'tmp', time, usedBytes: 500, capacityBytes: 9_000, availableBytes: 10 },
  ],
  'ephemeral-storage': { time, usedBytes: 700 },
};
const readingsIn = (spec: object) =>
  volumeReadingsOf({ id: 'a/db-0', pod: { spec } } as PodWithReplicaSlot, stats).map(
    ({ type, part, used, limit }) => `${type.name} ${part} ${used} ${limit}`,
  );

test('a claim gives its space and inodes, and scratch space counts only under a limit', () => {
  const ofClaim = ['disk db 70 null', 'inodes db 9 10'];
  expect(readingsIn({ containers: [{}] })).toEqual(ofClaim);
  const containers = [{ resources: { limits: { 'ephemeral-storage': '2Ki' } } }];
  expect(readingsIn({ containers, volumes: [{ name: 'tmp', emptyDir: { sizeLimit: '1Ki' } }] })).toEqual([
    ...ofClaim,
    'disk tmp 500 1024',
    'disk ephemeral-storage 700 2048',
  ]);
});
