import { expect, test } from 'vitest';
import { builtInProfiles, parseProfile } from '../../../config/profile-files.ts';
import { certificatePlacesOf } from '../../../daemon/sampling/certificates.ts';
import { findLimits, limitRulesFor } from '../../../daemon/sampling/find-limits.ts';
import { readSettings, type SettingsAccess } from '../../../daemon/sampling/read-settings.ts';
import { programsInCommand } from '../../../engines/shared/instance-profile.ts';
import type { LookTarget } from '../../../investigate/looks/look-target.ts';

const MiB = 2 ** 20;

interface Given {
  readonly env?: Record<string, string>;
  readonly mounted?: Record<string, string>;
  /** The files of the image. Null if the engine cannot read them. */
  readonly image?: Record<string, string> | null;
  readonly target?: LookTarget;
}

const filesOf = (texts: Record<string, string>) => Object.entries(texts).map(([path, text]) => ({ path, text }));

function accessTo(command: string, { env = {}, mounted = {}, image = {}, target }: Given): SettingsAccess {
  const variables = Object.entries(env).map(([name, value]) => ({ name, value }));
  const container = { name: null, image: '', command, user: null, mounts: [], variables };
  const files = async (paths: readonly string[]) =>
    filesOf(image ?? {}).filter(({ path }) => paths.some((wanted) => path.startsWith(wanted)));
  return { target, program: async () => ({ container, files: filesOf(mounted) }), ...(image && { files }) };
}

async function limitsOf(command: string, given: Given = {}) {
  const rules = limitRulesFor(builtInProfiles(), { workloadId: 'w', programs: programsInCommand([command]) });
  return findLimits(rules, { ...(await readSettings(accessTo(command, given), rules)), cores: 4 }).limits;
}

const pgData = { PGDATA: '/data' };
const nginxFile = '/etc/nginx/nginx.conf';

test.each<[string, Given, string, number, string, string]>([
  ['postgres', {}, 'connections', 97, 'cliff', 'default'],
  ['sh -c initdb -N >/dev/null; exec postgres', {}, 'connections', 97, 'cliff', 'default'],
  ['postgres -c max_connections=40', {}, 'connections', 37, 'cliff', 'argument'],
  ['postgres -c shared_buffers=64MB', {}, 'memory', 64 * MiB, 'ceiling', 'argument'],
  [
    'postgres',
    {
      env: pgData,
      image: {
        '/data/postgresql.auto.conf': "max_connections = '60'",
        '/data/postgresql.conf': 'max_connections = 30\t# (change requires restart)\n#max_connections = 9',
      },
    },
    'connections',
    57,
    'cliff',
    'file',
  ],
  [
    'mariadbd',
    {
      image: { '/etc/mysql/z.cnf': 'max_connections=500' },
      mounted: { '/etc/mysql/conf.d/a.cnf': '[mysqld]\nmax-connections = 50\n; max_connections = 9' },
    },
    'connections',
    50,
    'cliff',
    'file',
  ],
  ['redis-server --maxmemory 90mb', {}, 'memory', 90 * MiB, 'cliff', 'argument'],
  ['redis-server --maxmemory 90mb --maxmemory-policy allkeys-lru', {}, 'memory', 90 * MiB, 'ceiling', 'argument'],
  [
    'redis-server /etc/r.conf',
    { image: { '/etc/r.conf': 'maxmemory 1gb\nmaxmemory-policy volatile-lru' } },
    'memory',
    1_024 * MiB,
    'unknown',
    'file',
  ],
  ['nginx', { mounted: { [nginxFile]: 'events { worker_connections 64; }' } }, 'connections', 64, 'cliff', 'file'],
  [
    'nginx',
    { image: { [nginxFile]: 'worker_processes auto;\nevents {worker_connections 100;}' } },
    'connections',
    400,
    'cliff',
    'file',
  ],
  ['nginx', { image: null }, 'connections', 512, 'unknown', 'default'],
  ['sh -c exec memcached -m $SIZE', { env: { SIZE: '200' } }, 'memory', 200 * MiB, 'ceiling', 'argument'],
  ['sh -c exec memcached', {}, 'connections', 1_024, 'cliff', 'default'],
  ['memcached -M -m32', {}, 'memory', 32 * MiB, 'cliff', 'argument'],
  [
    'haproxy -f /h.cfg',
    {
      mounted: {
        '/h.cfg': 'global\n maxconn 900\nfrontend a\n maxconn 200\n server s a:1 maxconn 9\nlisten b\n maxconn 300',
      },
    },
    'connections',
    200,
    'cliff',
    'file',
  ],
  ['node a.js', { env: { NODE_OPTIONS: '--max-old-space-size=60' } }, 'memory', 64 * MiB, 'cliff', 'variable'],
  ['java -Xmx256m -jar a.jar', {}, 'memory', 256 * MiB, 'unknown', 'argument'],
  ['python3 work.py --memory-limit 300MB', {}, 'memory', 300 * MiB, 'unknown', 'argument'],
  ['app', { env: { CACHE_MAX_MB: '64' } }, 'memory', 64 * MiB, 'unknown', 'variable'],
  ['app', { mounted: { '/a.json': '{"maxClients": 80}' } }, 'connections', 80, 'unknown', 'file'],
  ['app', { mounted: { '/a.xml': '<Connector port="80" maxThreads="50"/>' } }, 'threads', 50, 'unknown', 'file'],
  ['app', { mounted: { '/a.conf': 'MAX_QUEUE_SIZE = 5000' } }, 'metric', 5_000, 'unknown', 'file'],
])('%s with %j limits %s to %d, which is a %s from its %s', async (command, given, resource, value, kind, source) => {
  const found = (await limitsOf(command, given)).filter((limit) => limit.resource === resource);
  expect(found).toMatchObject([{ value, kind, source, statedBy: kind === 'unknown' ? null : 'profile' }]);
});

test('times, rates, small numbers, secrets and switched-off limits are no limits', async () => {
  const env = { MAX_CONN_LIFETIME: '300', MAX_IDLE_CONNS: '50', MAX_WORKERS: '4', PORT: '80', MAX_TOKEN: '123456' };
  expect(await limitsOf('app --max-body-size 10m --max-memory 0', { env })).toEqual([]);
  expect(await limitsOf('redis-server --maxmemory 0 --max-cache-memory 1gb')).toMatchObject([
    { resource: 'connections' },
  ]);
});

test.each([
  [['processes'], 'cliff', 1],
  [['space', 'connections'], 'unknown', 0],
] as const)('with the looks %j, the files of a pod’s image give a %s', async (allowed, kind, runs) => {
  let count = 0;
  const run = async () => {
    count += 1;
    return { code: 0, isCut: false, lines: [`${nginxFile}:  worker_connections 1024`, 'end'] };
  };
  const target = { allowed, run } as unknown as LookTarget;
  expect(await limitsOf('nginx', { image: null, target })).toMatchObject([{ kind, value: runs ? 1_024 : 512 }]);
  expect(count).toBe(runs);
});

test('a limit in a profile needs a setting or a default', () => {
  const profileWith = (entry: string) => parseProfile(`version: 1\ndescription: a\nlimits: [${entry}]`, 'profile.yaml');
  expect(profileWith('{ resource: memory, kind: cliff }').ok).toBe(false);
  expect(profileWith('{ resource: memory, kind: cliff, settings: [a] }').ok).toBe(true);
});

test('certificates are looked for where the settings name them, but no key or authority is', async () => {
  const text = `listen 80; listen 443 ssl; ssl_certificate /tls/site.pem; ssl_certificate_key /tls/site-key.pem;
ssl_trusted_certificate /tls/chain.pem; # ssl_certificate /tls/old.pem;`;
  const env = { SSL_CERT_FILE: '/etc/ssl/cert.pem', HTTPS_PORT: '7000', CA_CERT: '/tls/a.crt' };
  const { settings } = await readSettings(accessTo('a', { env, mounted: { '/a.conf': text } }), []);
  expect(certificatePlacesOf(settings, [80, 8443])).toEqual({ ports: [8443, 443, 7000], paths: ['/tls/site.pem'] });
});
