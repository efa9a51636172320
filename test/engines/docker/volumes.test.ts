import { expect, test } from 'vitest';
import type { ContainerSettings } from '../../../engines/docker/container.ts';
import {
  localVolumesOfContainers,
  storedDataOfContainers,
  volumesDeletedOnExit,
} from '../../../engines/docker/volumes.ts';

const Mounts = [
  { Type: 'volume', Name: 'db', Driver: 'local', Destination: '/db', RW: true },
  { Type: 'volume', Name: 'remote', Driver: 'rclone', Destination: '/remote', RW: true },
  { Type: 'volume', Name: 'assets', Driver: 'local', Destination: '/assets', RW: false },
  { Type: 'volume', Name: 'a'.repeat(64), Driver: 'local', Destination: '/state', RW: true },
  { Type: 'bind', Source: '/srv/wiki', Destination: '/wiki', RW: true },
  { Type: 'bind', Source: '/srv/logs', Destination: '/var/log', RW: true },
  { Type: 'tmpfs', Destination: '/scratch', RW: true },
];
const labelled = (Labels: object) => [{ Mounts, Config: { Labels, Image: 'app' } } as unknown as ContainerSettings];

test('writable volumes and bind mounts hold data', () => {
  expect(storedDataOfContainers(labelled({}))).toEqual({
    dataVolumes: ['db', 'remote', '/state', '/srv/wiki'],
    deletedOnScaleIn: ['/state'],
  });
  expect(localVolumesOfContainers(labelled({}))).toEqual(['db', '/state', '/srv/wiki']);
});

test('with a stateless role, only named volumes do', () => {
  expect(storedDataOfContainers(labelled({ 'homeostat.role': 'worker' }))).toEqual({ dataVolumes: ['db', 'remote'] });
});

test('an exit deletes anonymous volumes only with --rm', () => {
  const deleted = (AutoRemove: boolean) => volumesDeletedOnExit({ ...labelled({})[0]!, HostConfig: { AutoRemove } });
  expect([deleted(true), deleted(false)]).toEqual([['/state'], []]);
});
