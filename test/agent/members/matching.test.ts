import { describe, expect, test } from 'vitest';
import type { IntegrationCapabilities } from '../../../agent/integration.ts';
import { sourceIdsOf } from '../../../agent/monitor/aliases.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { unmatchedMembers } from '../../../agent/monitor/unmatched-members.ts';
import type { SyncedKubeObjects } from '../../../engines/kubernetes/cluster-cache.ts';
import { toKubernetesInventory } from '../../../engines/kubernetes/inventory.ts';
import type { KubernetesObject } from '../../../engines/kubernetes/objects.ts';
import { assignPodsToReplicaSlots } from '../../../engines/kubernetes/pod-members.ts';
import { trimKubeObjectForCache } from '../../../engines/kubernetes/slim.ts';
import { programsInCommand } from '../../../engines/shared/instance-profile.ts';
import type { EntityIdentity, InventoryPart } from '../../../model/inventory.ts';
import { type ContainerSpec, dockerInventoryPart, integrationRole, memberIdentityAt } from './fixture.ts';

function watching(engine: IntegrationCapabilities = integrationRole('kafka'), ...others: IntegrationCapabilities[]) {
  const monitor = createMonitor({ clusterId: 'c', integrations: [integrationRole('docker'), engine, ...others] });
  const see = (source: string, part: InventoryPart) =>
    ingestObservations(monitor, 1, [{ kind: 'inventory', source, observedAtMs: 1, part }]);
  return (
    runtime: InventoryPart,
    identities: readonly EntityIdentity[],
    replicas = identities.map((one) => one.entity.id),
  ) => {
    const members = replicas.map((instanceId) => ({ instanceId, online: true, inSync: true }));
    see('docker', runtime);
    see(engine.name, { identities, replicaGroups: [{ id: 'g', members, leaderId: null, quorum: 1, minInSync: 1 }] });
    const aliases = monitor.matches.get(engine.name);
    return {
      aliases,
      matched: identities.map(({ entity }) => aliases?.get(`instance/${entity.id}`) ?? null),
      suspects: Object.fromEntries(unmatchedMembers(monitor).find(({ by }) => by === engine.name)?.suspects ?? []),
    };
  };
}

const brokersAt = (...addresses: string[]) =>
  addresses.map((at, i) => memberIdentityAt(`kafka-node-${i + 1}`, at, { nativeId: String(i + 1) }));
const two = (shape: (n: number) => Omit<ContainerSpec, 'name'>) => [1, 2].map((n) => ({ name: `b-${n}`, ...shape(n) }));
const member = (value: string) => ({ labels: { 'homeostat.member': value } });
const proxied = ['lb:9001', 'lb:9002'];

describe('on Docker', () => {
  test.each<[string, ContainerSpec[], string[]]>([
    ['address', two((n) => ({ ip: `10.0.0.${n}` })), ['10.0.0.1:9092', '10.0.0.2:9092']],
    ['port on loopback', two((n) => ({ publishes: `127.0.0.1:900${n}` })), ['127.0.0.1:9001', '127.0.0.1:9002']],
    ['port on every interface', two((n) => ({ publishes: `:900${n}` })), ['localhost:9001', '192.0.2.1:9002']],
    ['port on one address', two((n) => ({ publishes: `10.9.9.${n}:9092` })), ['10.9.9.1:9092', '10.9.9.2:9092']],
    ['container name', two(() => ({})), ['b-1:9092', 'B-2.net:9092']],
    ['hostname', two((n) => ({ config: { Hostname: `k${n}`, Domainname: 'lan' } })), ['k1:9092', 'k2.lan:9092']],
    ['Compose service', two((n) => ({ labels: { 'com.docker.compose.service': `k${n}` } })), ['k1:9092', 'k2:9092']],
    ['network alias', two((n) => ({ aliases: ['all', `k${n}`] })), ['k1:9092', 'k2:9092']],
    [
      'listener on the host network',
      two((n) => ({
        hostNetwork: true,
        config: { Env: [`KAFKA_LISTENERS=A://:900${n},B://:910${n}`], ExposedPorts: { '9001/tcp': {} } },
      })),
      ['127.0.0.1:9001', 'host-1:9002'],
    ],
    ['label with the member id', two((n) => member(`kafka-node-${n}`)), proxied],
    ['label with the node id', two((n) => member(n === 1 ? '1' : 'kafka/2')), proxied],
    ['label, before the address', two((n) => ({ ...member(`${n}`), ip: `10.0.0.${3 - n}` })), ['10.0.0.1', '10.0.0.2']],
    [
      'port that a stopped container had too',
      [...two((n) => ({ publishes: `:900${n}` })), { name: 'old', status: 'exited', publishes: ':9001' }],
      ['127.0.0.1:9001', '127.0.0.1:9002'],
    ],
  ])('members are matched by %s', (_, containers, addresses) => {
    const { matched, suspects } = watching()(dockerInventoryPart(containers), brokersAt(...addresses));
    expect([matched, suspects]).toEqual([['b-1', 'b-2'], {}]);
  });

  test.each<[string, ContainerSpec[], string[]]>([
    ['the port is one of another machine', two((n) => ({ publishes: `:900${n}` })), ['10.8.8.8:9001', '10.8.8.8:9002']],
    ['an alias is shared', two(() => ({ aliases: ['k'] })), ['k:9001', 'k:9002']],
    ['a proxy has the address of both', [{ name: 'lb', ip: '10.0.0.9' }], ['10.0.0.9:9001', '10.0.0.9:9002']],
    ['two have one label', two(() => member('1')), proxied],
    ['both are labelled none', two(() => member('none')), ['b-1', 'b-2']],
    ['something else is on the host network', [{ name: 'exporter', hostNetwork: true }], ['127.0.0.1:9092', 'far']],
    [
      'two servers on the host network declare no port',
      two(() => ({ hostNetwork: true, config: { Image: 'apache/kafka:4' } })),
      ['127.0.0.1:9001', '127.0.0.1:9002'],
    ],
  ])('nothing is matched if %s', (_, containers, addresses) => {
    expect(watching()(dockerInventoryPart(containers), brokersAt(...addresses)).matched).toEqual([null, null]);
  });

  test('with two clusters of one engine a label must name its integration', () => {
    const see = watching(integrationRole('kafka', { name: 'east' }), integrationRole('kafka', { name: 'west' }));
    const containers = two((n) => member(n === 1 ? 'east/1' : '2'));
    expect(see(dockerInventoryPart(containers), brokersAt(...proxied)).matched).toEqual(['b-1', null]);
  });

  test('a DataNode and a NodeManager may share a container, and actions go to the DataNode', () => {
    const runtime = dockerInventoryPart([{ name: 'w', ip: '10.0.0.1', config: { Image: 'apache/hadoop:3' } }]);
    const members = [memberIdentityAt('dn', '10.0.0.1:9866'), memberIdentityAt('nm', '10.0.0.1')];
    const { matched, aliases } = watching(integrationRole('hadoop'))(runtime, members, ['dn']);
    expect(matched).toEqual(['w', 'w']);
    expect(sourceIdsOf(aliases, [{ kind: 'instance', id: 'w' }])).toEqual({ 'instance/w': 'dn' });
  });

  test("a match survives a stop, but not the member's move to an unknown address", () => {
    const see = watching();
    const server = { name: 'other', config: { Image: 'kafka' } };
    const running = dockerInventoryPart([{ name: 'b', ip: '10.0.0.1' }, server]);
    see(running, brokersAt('10.0.0.1'));
    const stopped = see(dockerInventoryPart([{ name: 'b', status: 'exited' }, server]), brokersAt('10.0.0.1'));
    expect([stopped.matched, stopped.suspects]).toEqual([['b'], {}]);
    expect(see(running, brokersAt('10.8.8.8')).suspects).toEqual({ b: 'address', other: 'program' });
  });
});

describe('on Kubernetes', () => {
  function pods(shape: (n: number) => { spec?: object; annotations?: object; namespace?: string; name?: string }) {
    const all = [1, 2].map((n) => {
      const { spec, ...more } = shape(n);
      const metadata = { name: `kafka-${n}`, namespace: 'ns', uid: `u${n}`, ...more };
      const status = { phase: 'Running', podIP: `10.1.0.${n}`, hostIP: `10.2.0.${n}` };
      return trimKubeObjectForCache('pods', {
        metadata,
        spec: { containers: [{}], ...spec },
        status,
      } as unknown as KubernetesObject);
    });
    const cluster = {
      all: (name: string) => (name === 'pods' ? all : []),
      get: () => undefined,
      isSynced: () => true,
    } as SyncedKubeObjects;
    const measured = { volumes: new Map(), certificates: new Map() };
    return toKubernetesInventory(cluster, assignPodsToReplicaSlots(cluster, new Map()).members, measured, 1);
  }
  const onNodes = ['10.2.0.1:9094', '10.2.0.2:9094'];

  test.each<[string, Parameters<typeof pods>[0], string[]]>([
    ['pod address', () => ({}), ['10.1.0.1:9092', '10.1.0.2:9092']],
    [
      'pod DNS name',
      (n) => ({ spec: { hostname: `kafka-${n}`, subdomain: 'headless' } }),
      ['kafka-1.headless.ns.svc:9092', 'kafka-2.headless.ns.svc.cluster.local.:9092'],
    ],
    ['hostPort', () => ({ spec: { containers: [{ ports: [{ containerPort: 1, hostPort: 9094 }] }] } }), onNodes],
    ['host network', () => ({ spec: { hostNetwork: true, containers: [{ image: 'strimzi/kafka:1' }] } }), onNodes],
    ['annotation', (n) => ({ annotations: { 'homeostat.dev/member': `${n}` } }), proxied],
  ])('members are matched by %s', (_, shape, addresses) => {
    expect(watching()(pods(shape), brokersAt(...addresses)).matched).toEqual(['ns/kafka-1', 'ns/kafka-2']);
  });

  test('a DNS name is not matched if pods in two namespaces share it, or if it names a third namespace', () => {
    const runtime = pods((n) => ({ name: 'k', namespace: `ns${n}`, spec: { subdomain: 'h' } }));
    expect(watching()(runtime, brokersAt('k.h:9092', 'k.h.ns3.svc:9092')).matched).toEqual([null, null]);
  });
});

describe('while a member matches no instance', () => {
  const as = (name: string) => ({ labels: { 'homeostat.role': name } });
  const postgres = { config: { Image: 'postgres:17', ExposedPorts: { '5432/tcp': {} } }, hasVolume: true } as const;

  test.each<[string, Partial<ContainerSpec>, string | undefined]>([
    ['a peer of a member', { name: 'b-2' }, 'workload'],
    ['the image of the engine', { ...as('worker'), config: { Image: 'confluentinc/cp-kafka:7' } }, 'program'],
    ['its main class', { config: { Cmd: ['sh', '-c', 'cd /; exec java -cp x kafka.Kafka f'] } }, 'program'],
    ['its name', { name: 'shop-kafka-3' }, 'program'],
    ['its port', { publishes: ':9092' }, 'port'],
    ['the role broker', as('broker'), 'role'],
    ['the role storage', as('storage'), 'role'],
    ['an unlabelled container with a volume', { hasVolume: true }, 'volume'],
    ['a plain worker', {}, undefined],
    ['a labelled worker with a volume', { ...as('worker'), hasVolume: true }, undefined],
    ['a client', { name: 'kafka-consumer-1', config: { Cmd: ['consume', '--from', 'kafka'] } }, undefined],
    ['a database', { ...as('storage'), ...postgres }, undefined],
    [
      'a broker that is labelled none',
      { labels: { 'homeostat.role': 'broker', 'homeostat.member': 'none' } },
      undefined,
    ],
  ])('whether that member could be %s', (_, shape, clue) => {
    const other = { name: 'other', ...shape };
    const { suspects } = watching()(dockerInventoryPart([{ name: 'b-1' }, other]), brokersAt('b-1:9092', 'lb:9002'));
    expect(suspects).toEqual(clue === undefined ? {} : { [other.name]: clue });
  });

  test('no instance could be a member of an engine that is declared external', () => {
    const runtime = dockerInventoryPart(two(() => as('broker')));
    expect(watching(integrationRole('kafka', { isExternal: true }))(runtime, brokersAt(...proxied)).suspects).toEqual(
      {},
    );
  });
});

test('only program names are extracted from a command line, not arguments', () => {
  const command = ['/opt/bin/run', '--password', 'sesame', '-c', 'exec java -jar /a/app.jar org.x.Main'];
  expect(programsInCommand(command)).toEqual(['run', 'java', 'app.jar', 'org.x.Main']);
});

test.each([
  [['/usr/bin/dumb-init', '--', '/entrypoint', 'celery', 'worker'], 'dumb-init entrypoint celery'],
  [['tini', '-g', '--', 'gosu', 'app', 'env', 'KEY=open sesame', 'node', 'a.js'], 'tini gosu env node'],
  [['docker-entrypoint.sh', 'su-exec', '1000:1000', 'postgres'], 'docker-entrypoint.sh su-exec postgres'],
  [['sh', '-c', 'npm run build && KEY="open sesame" dumb-init nginx -g "daemon off;"'], 'sh dumb-init nginx'],
  [['bash', '/entrypoint.sh', 'redis-server'], 'bash entrypoint.sh redis-server'],
  [['wait-for-it.sh', 'db:5432', '--', 'gunicorn'], 'wait-for-it.sh gunicorn'],
  [['/entrypoint.sh', '--password', 'sesame'], 'entrypoint.sh'],
  [['backup', 'postgres'], 'backup'],
])('the programs behind the wrappers of %j are %s', (command, programs) => {
  expect(programsInCommand(command).join(' ')).toBe(programs);
});
