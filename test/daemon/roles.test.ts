import { describe, expect, test } from 'vitest';
import { holdsNoData, restartsNoStore } from '../../agent/guard/evidence/stateless.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { parseConfig } from '../../config/config.ts';
import { usableProfiles } from '../../config/profile-files.ts';
import { discoverStack } from '../../daemon/discovery/discover-stack.ts';
import { joinScans } from '../../daemon/discovery/join-scans.ts';
import { suggestRoles } from '../../daemon/discovery/roles.ts';
import { unreviewedRoles } from '../../daemon/discovery/unreviewed.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { kubernetesIntegration } from '../../engines/kubernetes/integration.ts';
import type { Instance, InventoryPart, Workload } from '../../model/inventory.ts';
import type { LookResult } from '../../model/investigation/look.ts';
import { composeContainer } from '../engines/docker/container.ts';
import { inventoryOfObjects, objectMeta } from '../engines/kubernetes/objects.ts';

interface Service {
  readonly run?: string;
  readonly port?: number;
  readonly isPublished?: true;
  readonly calls?: string;
  /** `SOURCE:PATH`, as in a Compose file. */
  readonly mount?: string;
  readonly restart?: string;
}

function containerOf(name: string, { run = 'app', port, isPublished, calls, mount, restart = 'always' }: Service) {
  const ports = port ? { [`${port}/tcp`]: [{ HostPort: '18000' }] } : {};
  const [Source = '', Destination] = mount?.split(':') ?? [];
  const source = Source.startsWith('/') ? { Type: 'bind', Source } : { Type: 'volume', Name: Source };
  const config = { Cmd: run.split(' '), ExposedPorts: ports, Env: calls ? [`PEER=tcp://${calls}:1234`] : [] };
  const hostConfig = { RestartPolicy: { Name: restart }, PortBindings: isPublished ? ports : {} };
  const Mounts = mount ? [{ ...source, Destination, RW: true }] : [];
  return { ...composeContainer(name, { config, hostConfig }), Mounts: Mounts as never };
}

function composeStack(services: Record<string, Service>): InventoryPart {
  const containers = Object.entries({ db: { run: 'postgres' }, ...services }).map((entry) => containerOf(...entry));
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
  return toDockerInventory({ info, containers }, containerHistory());
}

const profiles = usableProfiles(undefined);

/** The stack as the agent sees it with these lines under `roles`. */
function watched(inventory: InventoryPart, roleLines = '{}', integration = dockerIntegration as never) {
  const text = `version: 1\ncluster: { id: shop }\nintegrations: [{ kind: docker }]\nroles:\n  ${roleLines}`;
  const parsed = parseConfig(text, 'homeostat.yaml', { kinds: [dockerIntegration] });
  const { roles, guessedRoles } = parsed.ok ? parsed.config : expect.unreachable(JSON.stringify(parsed.problems));
  const entry = { kind: 'engine', name: 'engine', isNamed: false, settings: {} };
  const result = { conditions: [], notes: [], inventory };
  const joined = joinScans([{ entry, integration, result }], 0, { profiles, roles, guessedRoles });
  const { monitor } = joined;
  const scope = { monitor, topology: topologyOf(monitor.inventory ?? expect.unreachable()), nowMs: 0 };
  return {
    scope,
    roleOf: (name: string) =>
      suggestRoles(joined, discoverStack(joined, profiles)).find(({ id }) => id.endsWith(name))?.role,
  };
}

const client = { calls: 'db' };
const web = { ...client, port: 8000, isPublished: true } as const;
const sharing = { web: { ...web, mount: 'files:/srv/files' } };

describe('the role that init suggests on Compose', () => {
  test.each<[string, Service, string | null, Record<string, Service>?]>([
    ['a client', client, 'worker'],
    ['a web server', web, 'worker'],
    ['a server of users, on an unusual port', { ...web, port: 7000 }, 'worker'],
    ['a known converter', { run: 'tika', port: 7000 }, 'worker', { web: { calls: 'subject' } }],
    [
      'a worker that shares a volume',
      { ...client, run: 'app worker', port: 80, mount: 'files:/files' },
      'worker',
      sharing,
    ],
    ['a proxy that shares a volume', { run: 'nginx', port: 80, mount: 'files:/files' }, 'gateway', sharing],
    [
      'a server that shares a key',
      { ...web, mount: 'key:/etc/munge' },
      'worker',
      { node: { mount: 'key:/etc/munge' } },
    ],
    ['a server with a cache', { ...web, mount: 'pages:/var/cache/app' }, 'worker'],
    ['a server with a folder of scripts', { ...web, run: '/ops/start', mount: '/srv/ops:/ops' }, 'worker'],
    ['a server with a mounted setting', { ...web, mount: '/srv/app.yaml:/app/app.yaml' }, 'worker'],
    ['a client of a scheduler', { ...client, run: 'app --scheduler scheduler' }, 'worker'],
    ['a scheduler that may run twice', { ...client, run: 'airflow scheduler' }, 'worker'],
    ['a worker with its own queues', { ...client, run: 'sidekiq -q mail' }, 'worker'],
    ['a known store without a volume', { run: 'memcached' }, 'storage'],
    ['a client with its own folder', { ...client, port: 7000, mount: '/srv/blobs:/data' }, null],
    ['a server with its own settings volume', { ...web, mount: 'settings:/config' }, null],
    ['a server that works in its mounted code', { ...web, run: '/app/start', mount: '/srv/app:/app' }, null],
    ['a server whose volume a worker shares', sharing.web, null, { worker: { mount: 'files:/files' } }],
    ['a scheduler', { ...client, run: 'app beat' }, null],
    ['a scheduler’s script', { ...client, run: 'python jobs/scheduler.py' }, null],
    ['a worker with an embedded scheduler', { ...client, run: 'app worker --with-scheduler' }, null],
    ['the worker of a scheduler’s queue', { ...client, run: 'sidekiq -q scheduler' }, null],
    ['the worker of every queue, where one may be a scheduler’s', { ...client, run: 'sidekiq' }, null],
    ['a possible job', { ...client, restart: 'no' }, null],
    ['a server of an unknown protocol', { port: 7000 }, null],
    ['a container of which nothing is known', {}, null],
  ])('%s', (_, subject, role, others = {}) => {
    expect(watched(composeStack({ subject, ...others })).roleOf('subject')).toBe(role);
  });

  test('a scheduler’s word counts in the name of a service', () => {
    expect(watched(composeStack({ 'report-cron': client })).roleOf('report-cron')).toBeNull();
  });
});

test.each([
  ['an emptyDir for temporary files', '/var/www/tmp', 'RollingUpdate', 'worker'],
  ['an emptyDir for anything else', '/var/www/html', 'RollingUpdate', null],
  ['one replica and the strategy Recreate', '/tmp', 'Recreate', null],
])('the role of a Deployment with %s', (_, mountPath, type, role) => {
  const containers = [{ name: 'app', image: 'app', volumeMounts: [{ name: 'v', mountPath }] }];
  const template = { spec: { containers, volumes: [{ name: 'v', emptyDir: {} }] } };
  const deployment = { metadata: objectMeta('app'), spec: { replicas: 1, strategy: { type }, template }, status: {} };
  const inventory = inventoryOfObjects({ deployments: [deployment] });
  expect(watched(inventory, '{}', kubernetesIntegration as never).roleOf('app')).toBe(role);
});

describe.each<[string, Service]>([
  ['its own folder', { ...client, mount: '/srv/blobs:/data' }],
  ['its own volume', { ...client, mount: 'blobs:/data' }],
  ['a sign of a singleton', { ...client, run: 'app beat' }],
  ['a sign of a job', { ...client, restart: 'no' }],
])('a worker with %s', (_, subject) => {
  test.each([
    ['# it fetches its own work, and nothing calls it', false],
    ['# 작업을 스스로 가져오며, 호출하는 곳이 없습니다', false],
    ['# any reason [guess]', false],
    ['# we checked this', true],
    ['', true],
  ])('and the comment "%s" may be restarted unattended: %s', (comment, isConfirmed) => {
    const { scope } = watched(composeStack({ subject }), `subject: worker ${comment}`);
    expect(holdsNoData('shop-subject', scope).holds).toBe(isConfirmed);
    expect(unreviewedRoles(scope.monitor, 0)).toHaveLength(isConfirmed ? 0 : 1);
  });
});

test('a guess that the evidence supports needs no review, and sets a shared volume aside', () => {
  const stack = composeStack({ ...sharing, worker: { ...client, mount: 'files:/files' } });
  const { scope } = watched(stack, 'worker: worker # it fetches its own work, and nothing calls it');
  expect([holdsNoData('shop-worker', scope).holds, unreviewedRoles(scope.monitor, 0)]).toEqual([true, []]);
  expect(['shop-web', 'shop-worker'].map((id) => scope.topology.workloads.get(id)?.dataVolumes)).toEqual([
    ['files'],
    [],
  ]);
});

interface PodCase {
  readonly domainId?: string | undefined;
  readonly pod?: Partial<Instance>;
  readonly workload?: Partial<Workload>;
  readonly look?: Partial<LookResult>;
}

const exitAt = (atMs: number) => ({ exits: [{ atMs, code: 1, reason: 'exited' }] }) as const;
const upload = { writtenFiles: ['/app/uploads/a.png'] };
const database = { ownFiles: ['/app/orders.sqlite'] };

test.each<[string, PodCase, boolean]>([
  ['a pod of which nothing is known', {}, false],
  ['a pod whose role is a guess', { workload: { isDeclaredStateless: true, isRoleGuessed: true } }, false],
  ['a pod whose role the owner has set', { workload: { isDeclaredStateless: true } }, true],
  ['a pod with a bare layer', { pod: { hasBareLayer: true } }, true],
  ['a pod in which an inspection found no file', { look: {} }, true],
  ['a pod whose inspection failed', { look: { problem: 'no shell' } }, false],
  ['a pod in which an inspection found a database', { look: database, pod: { hasBareLayer: true } }, false],
  ['a pod in which an inspection found a closed file', { look: upload, pod: { hasBareLayer: true } }, false],
  [
    'a pod with a closed file, whose role the owner has set',
    { look: upload, workload: { isDeclaredStateless: true } },
    true,
  ],
  ['a pod that has crashed during the fault', { pod: exitAt(2_000) }, true],
  ['a pod that crashed before the fault', { pod: exitAt(500) }, false],
  ['a Docker container with a database, which its restart keeps', { domainId: undefined, look: database }, true],
])('whether %s may be restarted unattended', (_, given, holds) => {
  const { domainId, pod, workload, look } = { domainId: 'shop', ...given };
  const stack = composeStack({ worker: client });
  const workloads = (stack.workloads ?? []).map((one) => ({ ...one, ...workload, ...(domainId && { domainId }) }));
  const { scope } = watched({ ...stack, workloads });
  const entity = { kind: 'instance', id: 'shop-worker-1' } as const;
  const seen = { kind: 'look', source: 'engine', observedAtMs: Infinity, entity, look: 'space', askedBy: '' } as const;
  if (look) scope.monitor.looks.add({ ...seen, lines: [], findings: [], ...look }, 0);
  const instances = [{ ...scope.topology.instances.get(entity.id), ...pod }];
  const plan = { workloadIds: ['shop-worker'], instances, targets: [], facts: { causeSinceMs: 1_000 } };
  expect(restartsNoStore({ ...scope, ...plan } as never).holds).toBe(holds);
});
