import { expect, test } from 'vitest';
import { builtInProfiles } from '../../config/profile-files.ts';
import { joinScans } from '../../daemon/discovery/join-scans.ts';
import { undraftedServices } from '../../daemon/discovery/unreviewed.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration as integration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { composeContainer } from '../engines/docker/container.ts';

function monitorOf(images: Record<string, string>) {
  const containers = Object.entries(images).map(([service, image]) => {
    const container = composeContainer(service);
    container.Config.Image = image;
    return container;
  });
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
  const result = { conditions: [], notes: [], inventory: toDockerInventory({ info, containers }, containerHistory()) };
  const entry = { kind: 'docker', name: 'docker', isNamed: false, settings: integration.settings.parse({}) };
  return joinScans([{ entry, integration, result }], 0, { profiles: builtInProfiles() }).monitor;
}

test.each([
  ['a new tag', { kiln: 'kilnd:2' }, true, undefined],
  ['a new image', { kiln: 'ovend:1' }, true, 'kiln'],
  ['a new service', { kiln: 'kilnd:1', oven: 'ovend:1' }, true, 'oven'],
  ['new services, without a model', { oven: 'ovend:1', cache: 'redis:8' }, false, 'cache'],
  ['a new exporter', { 'node-exporter': 'node-exporter:1' }, true, undefined],
])('after %s, status names what could get commands', (_, running, hasModel, named) => {
  const monitor = monitorOf(running);
  const [found] = undraftedServices(monitor, { images: { 'shop-kiln': 'kilnd' }, hasModel }, 0);
  expect(found?.says.split(': ').at(-1)).toBe(named);
  expect(undraftedServices(monitor, undefined, 0)).toEqual([]);
});
