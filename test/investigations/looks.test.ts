import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../config/config.ts';
import { allowedLooks, hidesLockDetails } from '../../config/looks.ts';
import { lookTargetsOf } from '../../daemon/looks/look-targets.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { execInPod } from '../../engines/kubernetes/queries.ts';
import { investigationOptions } from '../../investigate/investigation-options.ts';
import { Investigations } from '../../investigate/investigations.ts';
import type { LookTarget } from '../../investigate/looks/look-target.ts';
import { postgresqlScripts } from '../../investigate/looks/session-scripts.ts';
import { settingAddressesOf } from '../../investigate/looks/setting-addresses.ts';
import { withoutLiterals } from '../../investigate/looks/sql-literals.ts';
import { cannotLook, takeLook } from '../../investigate/looks/take-look.ts';
import { lookNames, lookPermissions } from '../../model/investigation/look.ts';
import { callBudget } from '../../net/call-budget.ts';
import { canRun } from '../servers/availability.ts';
import { recordedCaseAgent } from './fixture.ts';

const printing = (text: string, code = 0): LookTarget => ({
  id: 'db-1',
  allowed: lookNames,
  workloadAt: () => undefined,
  programs: ['postgresql'],
  usesHostNetwork: false,
  dependencies: [{ id: 'api', hostName: 'api', address: '10.0.0.2', port: 80 }],
  instanceAt: (address) => (['10.0.0.2', 'fd00::2'].includes(address) ? { id: 'api-1', workloadId: 'api' } : undefined),
  run: async () => ({ code, lines: text.split('\n'), isCut: false }),
});

test.each([
  ['', []],
  [', looks: [space]', ['space']],
  [', looks: true', lookNames],
])('the settings "%s" allow the looks %j, and a model hears of no other', (settings, allowed) => {
  const kinds = [dockerIntegration];
  const llm = 'llm: { baseUrl: "http://127.0.0.1", model: m, investigate: always }';
  const text = `version: 1\ncluster: { id: a }\npolicy: p.yaml\nintegrations: [{ kind: docker${settings} }]\n${llm}`;
  const parsed = parseConfig(text, 'homeostat.yaml', { kinds });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const ports = { ...systemTime, calls: callBudget(1, systemTime.clock) };
  expect(lookTargetsOf(parsed.config, kinds, ports) !== null).toBe(allowed.length > 0);
  const offered = JSON.stringify(investigationOptions(parsed.config, kinds, systemTime).consultant?.readTool(vi.fn()));
  expect(lookNames.filter((name) => offered.includes(`"${name}"`))).toEqual(allowed);
});

test('`looks: true` allows neither statements nor outside connections', () => {
  expect(allowedLooks({ settings: { looks: true } })).toEqual([
    'sessions',
    'processes',
    'connections',
    'space',
    'growth',
    'reach',
  ]);
  expect(allowedLooks({ settings: { looks: lookPermissions } })).toEqual(lookPermissions);
});

test('a model that could already read inspections learns table names only if the owner opts in', () => {
  const [all, withStatements] = [{ settings: { looks: true } }, { settings: { looks: ['sessions', 'statements'] } }];
  expect(hidesLockDetails({ investigate: 'always' }, all)).toBe(true);
  expect(hidesLockDetails({ investigate: 'always' }, withStatements)).toBe(false);
  expect(hidesLockDetails({ investigate: 'always', plans: true }, all)).toBe(false);
  expect(hidesLockDetails(null, all)).toBe(false);
});

test.each(lookNames)('an image that lacks the program of %s gives a short reason', async (name) => {
  const target = { ...printing(''), run: () => Promise.reject(new Error('the image has no sh')) };
  expect((await takeLook(name, target)).problem).toBe('cannot look: the image has no sh');
});

test.each([
  [
    'postgresql',
    `select "Name", $1 from t2 where a = 'it''s' and b in (1, 2.5, 3, 4) -- Ada`,
    'select "Name", $1 from t2 where a = ? and b in (?, …)',
  ],
  ['postgresql', "do $x$ 'a' $$ b $x$; /* c */ select $$d$$, 'cut off", 'do ?; select ?, ?'],
  ['postgresql', "select E'a\\' secret', b", 'select E? …'],
  ['postgresql', 'select /* a /* b */ secret */ 1', 'select ? …'],
  ['mysql', 'update `t 1` set a = "secret", b = 0xAB # secret', 'update `t 1` set a = ?, b = ?'],
] as const)('the literals of %s are removed from %s', (dialect, statement, expected) =>
  expect(withoutLiterals(statement, dialect)).toBe(expected),
);

/** Runs the real script that reads the variables. Name resolution and connections are only noted. */
function withVariables(env: Record<string, string>, resolvesTo = '') {
  const connections: string[] = [];
  const target: LookTarget = {
    ...printing(''),
    dependencies: [],
    workloadAt: (address) => (['api', '10.0.0.2'].includes(address) ? 'api' : undefined),
    async run([, , script = '', , ...args]) {
      if (script.includes('connected')) connections.push(args.join(' '));
      const lines = script.startsWith('exec awk')
        ? execFileSync('awk', args, { env: { ...env, PATH: process.env.PATH }, encoding: 'utf8' }).split('\n')
        : [script.includes('connected') ? `connected ${args.join(' ')} 0` : `resolved ${args[0]} ${resolvesTo}`];
      return { code: 0, lines, isCut: false };
    },
  };
  return { target, connections };
}

test.each([
  [{ QUEUE_URL: 'amqp://u:p@a:5673,amqp://u:p@b' }, ['a:5673', 'b:5672']],
  [{ MONGO_URI: 'mongodb://u:p@a:1,b:2/shop' }, ['a:1', 'b:2']],
  [{ DB: 'jdbc:postgresql://db/shop?password=x' }, ['db:5432']],
  [{ PGHOST: 'db', PGPORT: '6432', SMTP_HOST: 'mail' }, ['db:6432', 'mail']],
  [{ DSN: 'user=a password=b host=db port=5433' }, ['db:5433']],
  [{ ConnectionStrings__Shop: 'Server=tcp:db,1433;Password=b' }, ['db:1433']],
  [{ MYSQL: 'u:p@tcp(db:3307)/shop', TEMPORAL_ADDRESS: 'temporal:7233' }, ['db:3307', 'temporal:7233']],
  [{ TOKEN_URL: 'https://[fd00::1]:8443/token?next=http://other' }, ['fd00::1:8443']],
  [{ A_URL: 'redis://user:12/34@cache', B_URL: 'http://a/?password=x@secret', C_URL: 'redis://u:1://x@cache' }, []],
  [
    { DB_PASSWORD: 'http://secret', AUTH: 'admin:1234', BUCKET: 's3://files', LISTEN_ADDR: 'api:80', HOSTNAME: 'a' },
    [],
  ],
  [{ DB_PORT: 'tcp://10.0.0.9:5432', DB_SERVICE_HOST: '10.0.0.9', DB_PORT_5432_TCP_ADDR: '10.0.0.9' }, []],
])('the variables %j name the addresses %j', async (env, expected) => {
  const { addresses } = await settingAddressesOf(withVariables(env).target);
  expect(addresses.map(({ host, port }) => (port ? `${host}:${port}` : host))).toEqual(expected);
});

test.each([
  ['api', '10.0.0.2', lookNames, ['10.0.0.2 80']],
  ['api', '192.0.2.1', lookNames, []],
  ['partner', '192.0.2.1', lookNames, []],
  ['partner', '192.0.2.1', lookPermissions, ['192.0.2.1 80']],
  ['partner', '169.254.0.1', lookPermissions, []],
  ['partner', '::ffff:169.254.0.1', lookPermissions, []],
])('reach to %s at %s with %j connects to %j', async (host, address, allowed, expected) => {
  const { target, connections } = withVariables({ PEER_URL: `http://${host}` }, address);
  expect((await takeLook('reach', { ...target, allowed })).lines).toEqual([expect.stringContaining(host)]);
  expect(connections).toEqual(expected);
});

test.each(lookNames)('without its program, %s cannot look, and the error is redacted', async (name) => {
  const result = await takeLook(name, printing('not found; password=hunter2hunter2', 127));
  expect(result).toEqual({ lines: [], findings: [], problem: expect.stringContaining('cannot look') });
  expect(result.problem).not.toContain('hunter2');
});

test.each([
  ['7|10.0.0.2|idle in transaction|40|3', [{ cause: 'lock-held', holderId: 'api-1' }]],
  ['7||active|40|3', [{ cause: 'lock-held', holderId: undefined }]],
  ['7|10.0.0.2|active|1|3', []],
  ['7|10.0.0.2|idle in transaction|40|0', []],
])('the session %s gives %j', async (row, findings) =>
  expect(await takeLook('sessions', printing(row))).toMatchObject({ findings }),
);

test('process titles show a lock when no connection is left', async () => {
  const titles = `${'postgres: u shop 10.0.0.9(41) INSERT waiting\n'.repeat(51)}postgres: u shop 10.0.0.2(42) SELECT`;
  const { findings } = await takeLook('processes', printing(`1 (postgres) S 0\n${titles}`));
  expect(findings).toMatchObject([{ cause: 'lock-held', holderId: 'api-1' }]);
});

test.each(['0200000A', '0000000000000000FFFF00000200000A', '000000FD000000000000000002000000'])(
  'the peer %s is named',
  async (peer) => {
    const table = `sl local_address\n 0: 00000000:1538 00000000:0000 0A 0\n 1: 0100000A:1538 ${peer}:A001 01 0`;
    expect((await takeLook('connections', printing(table))).lines).toContain(
      '1 × from api-1 to port 5432, established',
    );
  },
);

test.each([
  [true, true, 1],
  [false, true, 0],
  [true, false, 0],
])('a caller who may read (%s) and inspect (%s) takes %i looks', async (mayRead, mayInspect, count) => {
  const look = vi.fn(() => takeLook('processes', printing('1 (worker) T 0')));
  const tools = new Investigations(recordedCaseAgent('sim-memory-leak'), { look });
  const { facts } = await tools.callTool(
    { tool: 'processes', entity: 'worker-3' },
    { id: 'a', mayRead: () => mayRead, mayInspect },
  );
  expect([look.mock.calls.length, facts.filter(({ text }) => text.includes('worker (pid 1)')).length]).toEqual([
    count,
    count,
  ]);
});

test.runIf(canRun('openssl'))(
  'a look runs in a pod through a mock API server, or says that it is forbidden',
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'looks-'));
    const request =
      'req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=a -addext subjectAltName=IP:127.0.0.1';
    execFileSync('openssl', request.split(' '), { cwd, stdio: 'ignore' });
    const server = createServer({ key: readFileSync(join(cwd, 'key')), cert: readFileSync(join(cwd, 'cert')) });
    const frame = (channel: number, text: string) => Buffer.of(0x82, text.length + 1, channel, ...Buffer.from(text));
    server.on('upgrade', ({ url }, socket) => {
      if (!/^\/api\/v1\/namespaces\/shop\/pods\/db-0\/exec\?container=main&.*&command=df&command=-Pk$/.test(url ?? ''))
        return void socket.end('HTTP/1.1 403 Forbidden\r\n\r\n{"message":"forbidden"}');
      socket.write('HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
      socket.end(Buffer.concat([frame(1, '/dev/sdb 64 64 0 100% /data'), frame(3, '{"status":"Success"}')]));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const kubeconfig = join(cwd, 'config');
    writeFileSync(
      kubeconfig,
      `current-context: a
clusters: [{ name: a, cluster: { server: "https://127.0.0.1:${(server.address() as AddressInfo).port}", certificate-authority: cert } }]
contexts: [{ name: a, context: { cluster: a, user: a } }]
users: [{ name: a, user: { token: made-up } }]`,
    );
    const lookAt = (id: string) =>
      takeLook('space', {
        ...printing(''),
        run: (exec) =>
          execInPod(
            { kubeconfig, context: 'a' },
            { kind: 'instance', id, name: 'db-0', container: 'main' },
            { exec, timeoutMs: 20_000 },
            AbortSignal.timeout(20_000),
          ).then((run) => ({ code: 0, ...run })),
      });
    expect(await lookAt('shop/db-0')).toMatchObject({ findings: [{ cause: 'no-space' }] });
    expect((await lookAt('bank/db-0')).problem).toMatch(/cannot look.*forbidden/);
  },
);

test.each([
  'OCI runtime exec failed: exec failed: unable to start container process: exec: "getent": executable file not found in $PATH: unknown',
  'Internal error occurred: error executing command in container: failed to start exec "4f": OCI runtime exec failed: exec: "getent": executable file not found in $PATH',
  'crun: executable file `getent` not found in $PATH: No such file or directory',
])('a missing program is named without the runtime’s error: %#', (error) => {
  expect(cannotLook(`DNS, db: ${error}; TCP, db: refused`).problem).toBe(
    'cannot look: DNS, db: getent is not installed in the container; TCP, db: refused',
  );
});

test('space finds the open files outside volumes, and the volumes that only the image declares', async () => {
  const output = `overlay 100 50 50 50% /
open /app/orders.sqlite
open /data/kept.db
open /tmp/upload
open /app/old.db (deleted)
mount / /
mount /var/lib/kubelet/pods/a/volumes/data /data
mount /var/lib/containerd/io.containerd.grpc.v1.cri/containers/${'a'.repeat(64)}/volumes/b /srv/files
end`;
  expect((await takeLook('space', printing(output))).ownFiles).toEqual(['/app/orders.sqlite', '/srv/files']);
});

test.each([
  ['a closed file', '/app/uploads/a.png\n/tmp/part\nsearched', { writtenFiles: ['/app/uploads/a.png'] }],
  ['nothing in scratch and mounted files', '/tmp/part\n/app/mounted.json\nsearched', {}],
  ['no proof in a search that was cut short', '/tmp/part', { problem: expect.any(String) }],
])('in a pod’s own layer, space finds %s', async (_, found, expected) => {
  const pod = printing(`overlay 100 50 50 50% /\nmount /file /app/mounted.json\n${found}\nend`);
  const { writtenFiles, problem } = await takeLook('space', { ...pod, losesFilesOnRestart: true });
  expect({ writtenFiles, problem }).toEqual(expected);
});

test.each([
  [[5672], []],
  [[], ['no-route']],
])('reach tries a dependency’s other exposed ports: with %j open it finds %j', async (open, causes) => {
  const answer = (port: string) =>
    `connected 10.0.0.2 ${port} ${open.some((one) => one === Number(port)) ? 0 : '1 Connection refused'}`;
  const { findings } = await takeLook('reach', {
    ...printing(''),
    dependencies: [{ id: 'broker', hostName: undefined, address: '10.0.0.2', port: 15691, otherPorts: [4369, 5672] }],
    run: async (command) => ({
      code: 0,
      isCut: false,
      lines: command.filter((word) => /^\d+$/.test(word)).map(answer),
    }),
  });
  expect(findings.map(({ cause }) => cause)).toEqual(causes);
});

test.each([
  [{ POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'a' }, 'app a'],
  [{ POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'a', POSTGRES_POSTGRES_PASSWORD: 'b' }, 'postgres b'],
  [{ POSTGRESQL_USERNAME: 'app', POSTGRESQL_PASSWORD: 'a' }, 'app a'],
  [{ POSTGRESQL_PASSWORD: 'a' }, 'postgres a'],
])('with %j, sessions logs in as %s', (env, login) => {
  const script = `psql() { echo "$PGUSER $PGPASSWORD"; }\n${postgresqlScripts.sessions}`;
  expect(execFileSync('/bin/sh', ['-c', script], { env, encoding: 'utf8' }).trim()).toBe(login);
});
