import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { until } from './fixture/until.ts';
import { type Programs, startPrograms } from './profile-commands/programs.ts';

describe.runIf(canRun('docker', 'compose', 'profiled-servers'))('the commands of the built-in profiles', () => {
  let programs: Programs;
  const shows = (name: string, awaited: RegExp) =>
    until(`${name} shows ${awaited}`, 120_000, async () => awaited.test(await programs.read(name)) || null);
  /** Some repairs act only on what has lasted for a while. */
  const repairUntil = (name: string, isDone: () => Promise<boolean>) =>
    until(`${name} helps`, 150_000, async () => {
      await programs.repair(name);
      return (await isDone()) || null;
    });

  beforeAll(async () => {
    await promisify(execFile)('sh', [
      '-c',
      'docker inspect task-queue/python:bookworm || examples/task-queue/build-images',
    ]);
    programs = await startPrograms('servers');
  }, 900_000);
  afterAll(() => programs?.stop());

  describe.concurrent('against the real program', { timeout: 400_000 }, () => {
    test('PostgreSQL', async () => {
      const psql = 'psql -U owner -d postgres -Atq';
      const sql = (text: string) => programs.shell('postgresql', `${psql} -c "${text}"`);
      const sessions = (name: string) =>
        sql(`select count(*) from pg_stat_activity where application_name = '${name}'`);
      const hold = (name: string, text: string) =>
        programs.detach('postgresql', `(echo "${text};"; sleep 900) | PGAPPNAME=${name} ${psql}`);
      await sql('create table orders (n int)');
      await hold('idle', 'select 1');
      await hold('writer', 'begin; create table draft (n int)');
      await hold('blocker', 'begin; lock orders');
      await shows('postgresql-sessions', /idle in transaction Client 2 sessions/);
      await hold('waiter', 'select * from orders');
      await shows('postgresql-sessions', /active Lock 1 sessions/);
      expect(await programs.read('postgresql-write')).toBe('ok: ');
      expect(await programs.read('postgresql-connections')).toMatch(/^ok: 5 97$/);
      expect(await programs.read('postgresql-transaction-ids')).toMatch(/^ok: \d+ 2140000000$/);
      await repairUntil('end-blocking-sessions', async () => (await sessions('blocker')) === '0');
      await repairUntil('end-idle-sessions', async () => (await sessions('idle')) === '0');
      expect(await sessions('writer')).toBe('1');
      await sql('alter database postgres set default_transaction_read_only = on');
      expect(await programs.read('postgresql-write')).toMatch(/^failed.*read-only/s);
      expect(await programs.read('postgresql-limits')).toContain('set for postgres default_transaction_read_only=on');
    });

    test('MariaDB', async () => {
      const client = 'MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb -uroot -N';
      const sql = (text: string) => programs.shell('mysql', `${client} -e "${text}"`);
      const sessions = (db: string) => sql(`select count(*) from information_schema.processlist where db = '${db}'`);
      const hold = (db: string, text: string) =>
        programs.detach('mysql', `(echo "${text};"; sleep 900) | ${client} ${db}`);
      await sql('create database idle; create database blocker; create table blocker.orders select 1 as n');
      await hold('idle', 'select 1');
      await hold('blocker', 'begin; update orders set n = 2; use blocker');
      await until(
        'the row is locked',
        60_000,
        async () => (await sql('select 1 from information_schema.innodb_trx')) || null,
      );
      await hold('mysql', 'set innodb_lock_wait_timeout = 900; update blocker.orders set n = 3');
      await shows('mysql-sessions', /Query +Updating +1/);
      expect(await programs.read('mysql-write')).toBe('ok: 1');
      expect(await programs.read('mysql-connections')).toMatch(/^ok: 4 +151$/);
      await repairUntil('mysql-end-blocking-sessions', async () => (await sessions('blocker')) === '0');
      await repairUntil('mysql-end-idle-sessions', async () => (await sessions('idle')) === '0');
      await sql('set global read_only = on');
      await programs.repair('mysql-allow-writes');
      expect(await programs.read('mysql-sessions')).toMatch(/read_only +0/);
      await programs.repair('mysql-flush-hosts');
    });

    test('Redis', async () => {
      const client = 'REDISCLI_AUTH=$REDIS_PASSWORD redis-cli';
      expect(await programs.read('redis-write')).toMatch(/^ok/);
      expect(await programs.shell('redis', `${client} dbsize`)).toBe('0');
      expect(await programs.read('redis-state')).toContain('role:master');
      expect(await programs.read('redis-connections')).toMatch(/^ok: 1\n\d+$/);
      await programs.detach('redis', `${client} eval 'while true do end' 0`);
      await shows('redis-write', /^failed.*BUSY/s);
      await programs.repair('redis-kill-script');
      await shows('redis-write', /^ok/);
    });

    test('RabbitMQ', async () => {
      expect(await programs.read('rabbitmq-memory')).toMatch(/^ok: \d+,\d+$/);
      expect(await programs.read('rabbitmq-message')).toBe('ok: ');
      expect(await programs.shell('rabbitmq', 'rabbitmqctl -s list_queues; rabbitmqctl -s list_connections')).toBe('');
      const queue =
        'rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"mail">>), true, false, [], none, <<"test">>)';
      const alarms =
        'vm_memory_monitor:set_vm_memory_high_watermark(0), rabbit_disk_monitor:set_disk_free_limit(1 bsl 60)';
      await programs.shell('rabbitmq', `rabbitmqctl eval '${queue}, ${alarms}.'`);
      await shows('rabbitmq-queues', /^ok(?=.*memory)(?=.*disk).*mail: 0 ready, 0 unacknowledged, 0 consumers/s);
      expect(await programs.read('rabbitmq-message')).toMatch(/^failed.*no message went through/s);
      await programs.repair('rabbitmq-raise-watermark');
      await programs.repair('rabbitmq-lower-disk-limit');
      await shows('rabbitmq-queues', /^ok: \[]/);
      expect(await programs.read('rabbitmq-message')).toBe('ok: ');
      expect(await programs.shell('rabbitmq', 'rabbitmqctl -s list_queues name')).toBe('mail');
    });

    test('nginx', async () => {
      expect(await programs.read('nginx-configuration')).toMatch(/^ok.*test is successful.*client_max_body_size 8m/s);
      expect(await programs.read('nginx-connections')).toBe('ok: 0 200');
      const workers = () => programs.shell('nginx', "grep -als '^nginx: worker' /proc/[0-9]*/cmdline || true");
      const before = await workers();
      await programs.repair('reload-nginx');
      await until('new workers run', 60_000, async () => (await workers()) !== before || null);
    });

    test('Celery', async () => {
      await shows('celery-workers', /consumes \[.*'mail'/);
      expect(await programs.read('celery-task')).toBe('ok: ');
      expect(await programs.shell('broker', 'redis-cli -n 1 dbsize')).toBe('0');
      await programs.shell('celery', 'celery -A tasks control --timeout 5 cancel_consumer mail');
      await shows('celery-workers', /consumes \['other']/);
      expect(await programs.read('celery-task')).toMatch(/^failed/);
      await programs.repair('celery-consume-queue');
      expect(await programs.read('celery-task')).toBe('ok: ');
    });
  });

  test('have all been tried', () => expect(programs.untried()).toEqual([]));
});
