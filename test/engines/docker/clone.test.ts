import type { ContainerInspectInfo } from 'dockerode';
import { expect, test } from 'vitest';
import type { ProposalContext } from '../../../agent/plan/proposals/context.ts';
import { scaleRangeRefusal } from '../../../agent/plan/proposals/scale-range.ts';
import {
  asReplica,
  cloneOf,
  createOptionsOf,
  extraNetworksOf,
  nextContainerName,
  whyContainerNotClonable,
  withoutUnsupportedSettings,
} from '../../../engines/docker/clone.ts';
import { homeostatContainerLabels } from '../../../engines/docker/container.ts';
import { dockerScaleRangeOf } from '../../../engines/docker/scale-range.ts';

test.each([
  ['worker-2', ['worker-1', 'worker-2'], 'worker-3'],
  ['t1-worker-2', ['t1-worker-1', 't1-worker-2', 't1-worker-4'], 't1-worker-3'],
  ['worker', ['worker'], 'worker-1'],
])('names a clone of %s with the lowest free number', (template, taken, next) => {
  expect(nextContainerName(template, new Set(taken))).toBe(next);
});

const template = {
  Id: 'a1b2c3d4e5f6a7b8',
  Name: '/worker-6',
  Config: {
    Image: 'worker:1',
    Hostname: 'worker-6',
    Env: ['NAME=worker-6', 'PEERS=worker-6,worker-5', 'TOKEN'],
    Cmd: ['run', '--name', 'worker-6'],
    Labels: { 'homeostat.workload': 'worker', 'homeostat.desired': '6', 'homeostat.address': '10.0.0.26' },
  },
  HostConfig: { NetworkMode: 'orders-net', Memory: 1e8 },
  Mounts: [],
  NetworkSettings: { Networks: {} },
} as unknown as ContainerInspectInfo;

const cloneCreateOptions = (...given: Parameters<typeof cloneOf>) => createOptionsOf(cloneOf(...given));
const clone = cloneCreateOptions(template, { name: 'worker-7', actionId: 'D-9.1', desired: 7 });

test('replaces the old name only in values that equal it exactly', () => {
  expect(clone).toMatchObject({
    Hostname: 'worker-7',
    Env: ['NAME=worker-7', 'PEERS=worker-6,worker-5', 'TOKEN'],
    Cmd: ['run', '--name', 'worker-7'],
  });
});

test("labels the clone with the action and the new count, and drops the template's address", () => {
  expect(clone.Labels).toEqual({
    'homeostat.workload': 'worker',
    'homeostat.desired': '7',
    'homeostat.created-by-action': 'D-9.1',
  });
  expect(clone.NetworkingConfig).toEqual({ EndpointsConfig: { 'orders-net': {} } });
});

test('puts the clone of a container without labels into the workload of that container', () => {
  const plain = { ...template, Config: { ...template.Config, Labels: {} } };
  const { Labels } = cloneCreateOptions(plain, { name: 'worker-7', actionId: 'D-9.1', desired: 2 });
  expect(Labels).toMatchObject({ 'homeostat.workload': 'worker-6' });
});

test('recreates a removed container unchanged, including its address', () => {
  const again = cloneCreateOptions(template, { name: 'worker-6', actionId: 'D-9.1', desired: 6 });
  expect(again).toMatchObject({ Hostname: 'worker-6', Labels: { 'homeostat.address': '10.0.0.26' } });
  const endpoint = { IPAMConfig: { IPv4Address: '10.0.0.26' } };
  expect(again.NetworkingConfig).toEqual({ EndpointsConfig: { 'orders-net': endpoint } });
});

const composed = {
  ...template,
  Name: '/shop-worker-2',
  Config: {
    Image: 'worker:1',
    Hostname: 'a1b2c3d4e5f6',
    StopSignal: 'SIGINT',
    Labels: {
      'com.docker.compose.project': 'shop',
      'com.docker.compose.service': 'worker',
      'com.docker.compose.container-number': '2',
      'com.docker.compose.replace': 'shop-worker-2',
    },
  },
  HostConfig: { NetworkMode: 'shop_default' },
  NetworkSettings: {
    Networks: {
      shop_back: {
        Aliases: ['worker', 'a1b2c3d4e5f6'],
        IPAMConfig: { IPv4Address: '10.0.1.9' },
        IPAddress: '10.0.1.9',
      },
      shop_default: { Aliases: ['shop-worker-2', 'worker', 'a1b2c3d4e5f6'], IPAMConfig: null, IPAddress: '10.0.0.9' },
    },
  },
} as unknown as ContainerInspectInfo;

test('a recreated Compose container keeps its labels, networks and aliases', () => {
  const again = cloneCreateOptions(composed, { name: 'shop-worker-2', actionId: 'D-9.1', desired: 2 });
  expect(again.Labels).toEqual({ ...composed.Config.Labels, 'homeostat.created-by-action': 'D-9.1' });
  expect(again).toMatchObject({ name: 'shop-worker-2', StopSignal: 'SIGINT' });
  expect(again).not.toHaveProperty('Hostname');
  expect(again.NetworkingConfig).toEqual({
    EndpointsConfig: { shop_default: { Aliases: ['shop-worker-2', 'worker'] } },
  });
  expect(extraNetworksOf(composed)).toEqual([
    ['shop_back', { Aliases: ['worker'], IPAMConfig: { IPv4Address: '10.0.1.9' } }],
  ]);
});

test("an added Compose container gets its own number and address, and the service's alias", () => {
  const more = cloneCreateOptions(composed, { name: 'shop-worker-3', actionId: 'D-9.1', desired: 3 });
  expect(more.Labels).toEqual({
    'com.docker.compose.project': 'shop',
    'com.docker.compose.service': 'worker',
    'com.docker.compose.container-number': '3',
    'homeostat.created-by-action': 'D-9.1',
  });
  expect(more.NetworkingConfig).toEqual({
    EndpointsConfig: { shop_default: { Aliases: ['shop-worker-3', 'worker'] } },
  });
  expect(extraNetworksOf(asReplica(composed, 'shop-worker-3'))).toEqual([['shop_back', { Aliases: ['worker'] }]]);
});

test('refuses to clone a container with a published port or a writable volume', () => {
  expect(whyContainerNotClonable(template)).toBeNull();
  const ports = { '80/tcp': [{ HostPort: '8080' }] };
  expect(whyContainerNotClonable({ ...template, HostConfig: { PortBindings: ports } } as ContainerInspectInfo)).toMatch(
    /port/,
  );
  const volume = { Type: 'volume', Name: 'orders-data', RW: true };
  expect(whyContainerNotClonable({ ...template, Mounts: [volume] } as ContainerInspectInfo)).toMatch(/orders-data/);
});

test('a proposal may remove only clones, and add only what is missing or can be cloned', () => {
  const labelled = (Labels: object) =>
    ({ ...template, Config: { ...template.Config, Labels } }) as ContainerInspectInfo;
  const [own, clone] = [labelled({}), labelled({ [homeostatContainerLabels.createdBy]: 'D-1.1' })];
  const bound = { ...own, HostConfig: { PortBindings: { '80/tcp': [{ HostPort: '8080' }] } } };
  const accepted = (...containers: Parameters<typeof dockerScaleRangeOf>) => {
    const workloads = new Map([['web', { scaleRange: dockerScaleRangeOf(...containers) }]]);
    const context = { topology: { workloads } } as unknown as ProposalContext;
    const target = { kind: 'workload', id: 'web' } as const;
    return [0, 1, 2, 3, 4].filter(
      (to) => !scaleRangeRefusal(context, { name: 'workload.scale', target, params: { to } }),
    );
  };
  expect(accepted([own, own, clone], [])).toEqual([2, 3, 4]);
  expect(accepted([bound], [])).toEqual([1]);
  expect(accepted([bound], [bound])).toEqual([1, 2]);
});

test.each([
  ['/shop-api-1', null],
  ['/ledger', expect.stringContaining('container_name')],
])('whether the Compose container %s can be cloned', (Name, why) => {
  const Config = { Labels: { 'com.docker.compose.container-number': '1' } };
  expect(whyContainerNotClonable({ Name, Config, HostConfig: {}, Mounts: [] } as never)).toEqual(why);
});

test.each([
  ['2', undefined],
  ['1', 0],
])('on cgroup v%s, a reported swappiness of 0 is asked for as %s', async (CgroupVersion, expected) => {
  const reported = { ...composed, HostConfig: { ...composed.HostConfig, MemorySwappiness: 0 } };
  const settings = await withoutUnsupportedSettings({ info: async () => ({ CgroupVersion }) }, reported);
  expect(createOptionsOf(settings).HostConfig?.MemorySwappiness).toBe(expected);
});
