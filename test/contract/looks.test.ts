import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import { parseConfig } from '../../config/config.ts';
import { lookTargetsOf } from '../../daemon/looks/look-targets.ts';
import { readCluster } from '../../daemon/read-cluster.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { takeLook } from '../../investigate/looks/take-look.ts';
import { type LookName, type LookPermission, lookNames, lookPermissions } from '../../model/investigation/look.ts';
import { callBudget } from '../../net/call-budget.ts';
import { until } from '../e2e/fixture/until.ts';
import { canRun } from '../servers/availability.ts';
import { buildBusyboxImage } from '../servers/busybox-image.ts';

const run = promisify(execFile);
const project = `looks-${process.pid}`;
const compose = (...args: string[]) =>
  run('docker', ['compose', '-p', project, '-f', join(import.meta.dirname, 'looks/compose.yaml'), ...args], {
    env: { ...process.env, COMPOSE_PROJECT_NAME: project },
  });
const start = (service: string, ...command: string[]) =>
  run('docker', ['exec', '-d', `${project}-${service}-1`, ...command]);

describe.runIf(canRun('docker', 'compose', 'example-image'))(
  'inspections of real containers',
  { timeout: 120_000 },
  () => {
    let look: (name: LookName, service: string, allowed?: readonly LookPermission[]) => Promise<string>;
    /** Repeats an inspection until the container has reached the state that the test has started. */
    const lookUntil = (name: LookName, service: string, awaited: RegExp) =>
      until(`${name} shows ${awaited}`, 60_000, async () => {
        const text = await look(name, service);
        return awaited.test(text) ? text : null;
      });

    beforeAll(async () => {
      await run('docker', ['inspect', 'task-queue/python:bookworm']).catch(() =>
        run('examples/task-queue/build-images'),
      );
      await buildBusyboxImage();
      const down = async () => void (await compose('down', '-t', '0'));
      await compose('up', '-d', '--wait').catch(async (error) => down().then(() => Promise.reject(error)));
      const kinds = [dockerIntegration];
      const integration = `{ kind: docker, label: watched=${project}, looks: [${lookPermissions}] }`;
      const text = `version: 1\ncluster: { id: a }\npolicy: p.yaml\nintegrations: [${integration}]`;
      const parsed = parseConfig(text, 'homeostat.yaml', { kinds });
      if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
      const { monitor } = await readCluster(parsed.config, kinds);
      const targetOf = lookTargetsOf(parsed.config, kinds, {
        ...systemTime,
        calls: callBudget(6_000, systemTime.clock),
      });
      look = async (name, service, allowed = lookPermissions) => {
        const target = targetOf?.(monitor, `${project}-${service}-1`);
        if (!target) throw new Error(`${service} is not running`);
        const { lines, problem, findings } = await takeLook(name, {
          ...target,
          allowed,
          async run(...request) {
            const output = await target.run(...request);
            // No secret is in a command or leaves the container, even before redaction.
            if (JSON.stringify([request, output]).includes('placed'))
              throw new Error('a secret has left the container');
            return output;
          },
        });
        const result = [...lines, ...findings.map(({ cause }) => `finding ${cause}`)].join('\n');
        expect(problem).toBeUndefined();
        return result.replaceAll(`${project}-`, '');
      };
      return down;
    }, 1_200_000);

    describe.each(['busybox', 'debian'])('in %s', (service) => {
      test('processes tells stopped, blocked and busy processes apart', async () => {
        await start(service, 'timeout', '5', 'md5sum', '/dev/zero');
        const text = await lookUntil('processes', service, /md5sum \(pid \d+\): busy/);
        expect(text).toMatch(/^processes: 1 stopped, 1 blocked, 1 busy/);
        expect(text).toMatch(/\(pid \d+\): stopped by a signal\nyes \(pid \d+\): blocked on a full pipe/);
        expect(text).toContain('finding process-stopped');
      });

      test('reach tries each address in the variables', async () =>
        expect((await look('reach', service)).split('\n')).toEqual([
          'cannot reach cache:6390 (cache, CACHE_HOST): connection refused',
          'cannot reach outside/gone.invalid:9092 (BROKERS): the name does not resolve',
          'can reach db:5432 (db, DATABASE_URL)',
          'can reach outside/converter:8080 (CONVERTER_URL)',
          'did not read ODD_URL, as its host may be part of a password',
          'finding no-route',
          'finding no-route',
        ]));

      test('with `looks: true`, reach names an outside service and does not contact it', async () => {
        const text = await look('reach', service, lookNames);
        expect(text).toContain('can reach db:5432');
        expect(text).toContain('did not try outside/converter:8080 (CONVERTER_URL)');
      });

      test('space finds a full volume, and growth what fills it', async () => {
        expect(await look('space', service)).toMatch(
          /^volume \/data: 100 % used, 0 B of 8 MiB free.*finding no-space$/s,
        );
        const text = await look('growth', service);
        expect(text).toContain('/data holds 6 MiB in 3 files; largest: /data/old exports/2020 6 MiB in 3 files');
        expect(text).toContain('/data/debug.log (deleted): 2 MiB, still held open');
        expect(text).not.toMatch(/\/usr\/|was stopped/);
      });
    });

    test('a process that hangs names the outside service or the file lock that it waits for', async () => {
      await start('debian', 'python3', '-c', 'import socket; socket.create_connection(("converter", 8080)).recv(1)');
      await start('debian', 'sh', '-c', 'flock /tmp/lock sleep 9999 & flock /tmp/lock sleep 9999');
      const text = await lookUntil('processes', 'debian', /file lock.*peer of a socket/s);
      expect(text).toMatch(/flock \(pid \d+\): blocked on a file lock that flock \(pid \d+\) holds/);
      expect(text).toContain('waiting for the peer of a socket; connected to 1 × outside/converter:8080');
      expect(await look('connections', 'debian')).toContain('1 × to outside/converter:8080, established');
    });

    test('the data folder of a database is found, although it is no mount', async () => {
      expect(await look('space', 'db')).toMatch(/data folder \/tmp\/data: \d+ % used/);
      expect(await look('growth', 'db')).toMatch(/\/tmp\/data holds .* largest: \/tmp\/data\/pg_wal 16 MiB/);
    });

    test('sessions shows the holder of a lock, its statement, the table and the settings', async () => {
      expect(await look('sessions', 'db')).toMatch(/^no session waits for a lock/);
      const url = 'postgresql://owner:placed-in-a-file@db/invoices?application_name=billing';
      const session = (sql: string) =>
        start('debian', 'sh', '-c', '{ echo "$1"; sleep 9999; } | psql "$0"', url, `begin; ${sql};`);
      await session("update accounts set note = 'Ada''s card' where id = 1");
      await lookUntil('sessions', 'db', /idle in transaction/);
      await Promise.all([1, 2, 3].map(() => session('delete from accounts where id = 1')));
      const text = await lookUntil('sessions', 'db', /blocks 3;/);
      expect(text).toMatch(
        /^session \d+ from debian-1 \(workload debian\) holds a lock and blocks 3; idle in transaction/,
      );
      expect(text).toContain('the blocked sessions wait for rows of table accounts');
      expect(text).toContain("the holder's last statement: update accounts set note = ? where id = ?;");
      expect(text).toMatch(/user owner, database invoices, application billing.*lock_timeout=1h, statement_timeout=0/);
      expect(await look('sessions', 'db', lookNames)).not.toMatch(/update|delete/);
    });

    test.each(['cache', 'cache-in-shell', 'cache-with-file'])('sessions logs in to the Redis %s', async (service) =>
      expect(await look('sessions', service)).toMatch(/^clients: 1\n/),
    );

    test('9,000 Redis clients are summed inside the container', async () => {
      const clients = `import resource, socket, time
resource.setrlimit(resource.RLIMIT_NOFILE, (10000, 10000))
held = [socket.create_connection(("cache", 6379)) for _ in range(9000)]
time.sleep(9999)`;
      await start('debian', 'python3', '-c', clients);
      expect(await lookUntil('sessions', 'cache', /^clients: 9001/)).toContain('9000 × from debian-1');
    });
  },
);
