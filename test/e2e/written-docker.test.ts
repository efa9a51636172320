import { execFile } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Actuator } from '../../agent/ports.ts';
import { dockerActuator } from '../../engines/docker/docker-actuator.ts';
import type { WrittenStepRequest } from '../../model/plans/written-repair.ts';
import { canRun } from '../servers/availability.ts';
import { buildBusyboxImage, busyboxImage } from '../servers/busybox-image.ts';
import { until } from './fixture/until.ts';
import { openDriver } from './kubernetes/capacity-apis.ts';
import {
  applied,
  callOf,
  commandStep,
  crashDuring,
  fileStep,
  preflighted,
  prepared,
  previewed,
  readBack,
  undoOf,
  variableStep,
} from './written/steps.ts';

const run = async (program: string, ...args: string[]) => (await promisify(execFile)(program, args)).stdout.trim();
const docker = (...args: string[]) => run('docker', ...args);
const inspect = async (name: string) => JSON.parse(await docker('inspect', name))[0];
const project = `written-${process.pid}`;
const label = `watched=${project}`;
const idle = 'trap exit TERM; sleep 600 & wait';
const listed = async (filter: string) => (await docker('ps', '-aq', '--filter', filter)).split('\n').filter(Boolean);
const temporaries = () => listed(`label=homeostat.temporary-for=${label}`);

describe.runIf(canRun('docker', 'example-image'))('a written step on a real engine', { timeout: 120_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-written-'));
  let driver: Awaited<ReturnType<typeof openDriver>>;
  let actuator: Actuator;
  const codeOf = async (request: WrittenStepRequest, by = actuator) => {
    const preview = await previewed(by, request);
    return preview.ok ? 'ok' : preview.code;
  };

  /** Starts a Compose service that mounts a folder of its own as /data. */
  async function service(name: string, options: readonly string[] = [], script = idle, files = {}) {
    const [id, data] = [`${project}-${name}`, join(folder, name)];
    mkdirSync(data, { mode: 0o777 });
    chmodSync(data, 0o777);
    for (const [file, text] of Object.entries<string>(files)) writeFileSync(join(data, file), text);
    const labels = [`project=${project}`, `service=${name}`, 'container-number=1', 'config-hash=abcdef0123'];
    await docker(
      ...['run', '-d', '--name', `${id}-1`, '--label', label, '--network', project, '--network-alias', name],
      ...labels.flatMap((one) => ['--label', `com.docker.compose.${one}`]),
      ...['--restart', 'always', '-v', `${data}:/data`, ...options, busyboxImage, 'sh', '-c', script],
    );
    return { id, instance: `${id}-1`, data, read: (file: string) => readFileSync(join(data, file), 'utf8') };
  }

  async function crashing(name: string, options: readonly string[] = []) {
    const made = await service(name, options, `[ -e /data/lock ] && exit 1; ${idle}`, { lock: '' });
    await until('it keeps crashing', 30_000, async () => (await inspect(made.instance)).RestartCount >= 3);
    return made;
  }

  beforeAll(async () => {
    await buildBusyboxImage();
    await docker('network', 'create', '--internal', project);
    driver = await openDriver('docker', { label });
    ({ actuator } = driver);
    return async () => {
      driver.close();
      await docker('rm', '-fv', ...(await listed(`label=${label}`)), ...(await temporaries()));
      await docker('network', 'rm', project);
      rmSync(folder, { recursive: true });
    };
  }, 300_000);

  test('a command runs once and as written, with its output redacted, and its line for a person does the same', async () => {
    const app = await service('once', ['-e', 'DB_PASSWORD=correct-horse-7-battery']);
    const script = `echo "it's $((6*7))" '$HOME \\n' >>/data/out; echo "$DB_PASSWORD"; exit 3`;
    const spec = await prepared(actuator, commandStep(app.instance, script, { user: '1234' }));
    expect(await preflighted(actuator, spec)).toEqual({ status: 'possible' });
    expect(existsSync(join(app.data, 'out'))).toBe(false);
    const call = callOf(spec);
    const answer = await applied(actuator, call);
    expect(answer).toEqual({ status: 'partial', detail: 'exit code 3', evidence: ['[secret]'] });
    expect([await applied(actuator, call), await readBack(actuator, call)]).toEqual([answer, answer]);
    const once = app.read('out');
    expect([once, statSync(join(app.data, 'out')).uid]).toEqual([expect.stringContaining("it's 42 $HOME"), 1234]);
    await run('sh', '-c', `${spec.params.command.byHand}; true`);
    expect(app.read('out')).toBe(once + once);
  });

  test('a command that outlasts its call is read back, and another process never sends it again', async () => {
    const app = await service('slow');
    const spec = await prepared(
      actuator,
      commandStep(app.instance, 'until [ -e /data/go ]; do sleep 0.1; done; echo end'),
    );
    const call = callOf(spec, 'D-900.1', 5_000);
    expect(await applied(actuator, call)).toMatchObject({ status: 'unknown', isInProgress: true });
    expect((await readBack(dockerActuator({ label }), call)).status).toBe('unknown');
    writeFileSync(join(app.data, 'go'), '');
    expect(await readBack(actuator, { ...call, timeoutMs: 60_000 })).toMatchObject({ status: 'ok', evidence: ['end'] });
  });

  test('a step is refused where it could reach the host, the agent or a stranger, or has no shell', async () => {
    const [app, powerful] = [await service('plain'), await service('powerful', ['--cap-add', 'SYS_BOOT'])];
    const beside = dockerActuator({ label, agentPaths: { stateDir: join(app.data, 'state'), files: [] } });
    expect(await codeOf(commandStep(app.instance, 'wget -q http://powerful/'))).toBe('ok');
    expect(await codeOf(commandStep(app.instance, 'wget -q http://elsewhere/'))).toBe('WRITTEN_UNKNOWN_HOST');
    expect(await codeOf(variableStep(app.id, 'DB_HOST', 'elsewhere'))).toBe('WRITTEN_UNKNOWN_HOST');
    expect(await codeOf(commandStep(app.instance, 'true'), beside)).toBe('WRITTEN_NOT_CONFINED');
    expect(await codeOf(commandStep(powerful.instance, 'true'))).toBe('WRITTEN_NOT_CONFINED');
    expect(await codeOf(variableStep(powerful.id, 'A', '1'))).toBe('WRITTEN_NOT_CONFINED');
    expect(await codeOf(commandStep('absent', 'true'))).toBe('WRITTEN_INVALID');
    const spec = await prepared(actuator, commandStep(app.instance, 'true'));
    await docker('exec', app.instance, 'rm', '/bin/sh');
    expect(await codeOf(commandStep(app.instance, 'true'))).toBe('WRITTEN_INVALID');
    expect(await applied(actuator, callOf(spec))).toEqual({
      status: 'refused',
      detail: expect.stringContaining('no sh'),
    });
  });

  test('a crash-looping container is held down while a copy that nobody can reach repairs it', async () => {
    const app = await crashing('looping', ['--user', '1234', '-e', 'LOCK=/data/lock', '--expose', '80', '-P']);
    const script = 'id -u; touch /data/began; until [ -e /data/go ]; do sleep 0.1; done; rm "$LOCK"';
    const spec = await prepared(actuator, commandStep(app.instance, script));
    expect(spec.params.command).toMatchObject({ inCopy: true, runsAs: '1234', byHand: null });
    const answer = applied(actuator, callOf(spec));
    await until('the command runs', 60_000, () => existsSync(join(app.data, 'began')));
    const copy = await inspect((await temporaries())[0]!);
    expect((await inspect(app.instance)).State.Running).toBe(false);
    expect(
      Object.keys(copy.Config.Labels).filter((key) => !key.startsWith('homeostat.') && copy.Config.Labels[key]),
    ).toEqual([]);
    expect(copy.NetworkSettings.Networks[project].Aliases ?? []).not.toContain('looping');
    expect(copy.HostConfig).toMatchObject({ PublishAllPorts: false, RestartPolicy: { Name: 'no' } });
    expect(JSON.stringify(await driver.see())).not.toContain('temporary');
    writeFileSync(join(app.data, 'go'), '');
    expect(await answer).toMatchObject({ status: 'ok', evidence: ['1234'] });
    expect(await temporaries()).toEqual([]);
    expect((await inspect(app.instance)).State).toMatchObject({ Running: true, Restarting: false });
  });

  test('after a crash of the agent, the next one removes the copy and starts the original', async () => {
    const app = await crashing('orphan');
    const script = 'echo ran >>/data/began; until [ -e /data/go ]; do sleep 0.1; done; rm /data/lock';
    const call = callOf(await prepared(actuator, commandStep(app.instance, script)));
    await crashDuring('docker', { label }, call, () =>
      until('the command runs', 90_000, () => existsSync(join(app.data, 'began'))),
    );
    expect([(await temporaries()).length, (await inspect(app.instance)).State.Running]).toEqual([1, false]);
    const next = dockerActuator({ label });
    expect((await readBack(next, call)).status).toBe('unknown');
    writeFileSync(join(app.data, 'go'), '');
    await until('the copy is gone', 60_000, async () => {
      next.cleanUp?.(console.error);
      return (await temporaries()).length === 0;
    });
    expect([app.read('began'), (await inspect(app.instance)).State.Running]).toEqual(['ran\n', true]);
  });

  test('a container that has stopped since gets a copy, and one that has recovered or was replaced refuses', async () => {
    const app = await service('changing');
    const whileUp = await prepared(actuator, commandStep(app.instance, 'touch /data/a'));
    await docker('stop', app.instance);
    const whileDown = await prepared(actuator, commandStep(app.instance, 'touch /data/b'));
    expect((await applied(actuator, callOf(whileUp))).status).toBe('ok');
    expect([app.read('a'), (await inspect(app.instance)).State.Running]).toEqual(['', false]);
    await docker('start', app.instance);
    expect((await applied(actuator, callOf(whileDown))).status).toBe('refused');
    const setting = await prepared(actuator, variableStep(app.id, 'LEVEL', '2'));
    expect((await applied(actuator, callOf(setting, 'D-901.1'))).status).toBe('ok');
    expect((await applied(actuator, callOf(whileUp, 'D-901.2'))).status).toBe('ok');
    expect((await applied(actuator, callOf(whileUp))).status).toBe('refused');
    expect(existsSync(join(app.data, 'b'))).toBe(false);
  });

  test('a variable of a data store is changed as the agent’s own change, and restored', async () => {
    const options = ['-e', 'POOL=1', '-e', 'API_TOKEN=abc123def456', '--label', 'homeostat.role=storage'];
    const app = await service('store', options, `echo 1 >/notes.db; ${idle}`);
    await driver.see();
    expect(await codeOf(variableStep(app.id, 'API_TOKEN', 'other'))).toBe('WRITTEN_NOT_SHOWN');
    expect((await prepared(actuator, variableStep(app.id, 'LD_PRELOAD', '/data/a.so'))).params.setting.runsCode).toBe(
      true,
    );
    const spec = await prepared(actuator, variableStep(app.id, 'POOL', '20'));
    expect(spec.params.setting).toMatchObject({
      ...{ diff: ['-POOL=1', '+POOL=20'], discards: ['/notes.db'], runsCode: false },
      source: { field: 'services.store.environment.POOL' },
    });
    expect((await readBack(actuator, callOf(spec))).status).toBe('refused');
    expect((await applied(actuator, callOf(spec))).status).toBe('ok');
    expect([
      await docker('exec', app.instance, 'sh', '-c', 'echo $POOL'),
      (await readBack(actuator, callOf(spec))).status,
    ]).toEqual(['20', 'ok']);
    const changes = (await driver.see()).recordedChanges?.filter(
      (one) => one.entity.id === app.id && one.verb === 'updated',
    );
    expect(changes).toMatchObject([{ isOwn: true }]);
    expect((await applied(actuator, callOf(undoOf(spec)))).status).toBe('ok');
    expect(await docker('exec', app.instance, 'sh', '-c', 'echo $POOL')).toBe('1');
  });

  test('a read-only file of a crash-looping container is edited in place, and restored byte for byte', async () => {
    const file = join(folder, 'app.conf');
    const original = 'password = correct-horse-9-staple\r\n\tmode = broken\r\nsize = 1\r\n';
    writeFileSync(file, original, { mode: 0o640 });
    const script = `grep -q broken /etc/app.conf && exit 1; ${idle}`;
    const app = await service('single', ['-v', `${file}:/etc/app.conf:ro`], script);
    const { ino, mode, uid } = statSync(file);
    const spec = await prepared(actuator, fileStep(app.id, '/etc/app.conf', 'broken\nsize = 1', 'ok\nsize = 2', true));
    expect(JSON.stringify(spec)).not.toContain('horse');
    expect(spec.params.setting.source.owner).toBe(file);
    expect([await preflighted(actuator, spec), readFileSync(file, 'utf8')]).toEqual([{ status: 'possible' }, original]);
    expect(await applied(actuator, callOf(spec))).toMatchObject({ status: 'ok' });
    expect(await docker('exec', app.instance, 'cat', '/etc/app.conf')).toMatch(/staple\r\n\tmode = ok\r\nsize = 2$/);
    expect(statSync(file)).toMatchObject({ ino, mode, uid });
    expect((await readBack(actuator, callOf(spec))).status).toBe('ok');
    expect((await applied(actuator, callOf(undoOf(spec)))).status).toBe('ok');
    expect([readFileSync(file, 'utf8'), await temporaries()]).toEqual([original, []]);
    writeFileSync(file, `${original}more = 1\r\n`);
    expect((await applied(actuator, callOf(spec))).status).toBe('refused');
  });

  test('a link is followed within its mount and never out of it, and a volume is edited while nothing runs', async () => {
    const app = await service('links', ['-v', '/conf'], `echo size=1 | tee /conf/a.ini >/own.conf; ${idle}`, {
      'a.conf': 'size=1\n',
    });
    symlinkSync('a.conf', join(app.data, 'inner.conf'));
    symlinkSync('/conf', join(app.data, 'outer'));
    const edit = (path: string) => fileStep(app.id, path, 'size=1', 'size=2');
    expect((await prepared(actuator, edit('/data/inner.conf'))).params.setting.edit).toMatchObject({
      path: '/data/a.conf',
    });
    expect(await codeOf(edit('/data/outer/a.ini'))).toBe('WRITTEN_NOT_CONFINED');
    for (const path of ['/data/../own.conf', '/data', '/data/none'])
      expect(await codeOf(edit(path))).toBe('WRITTEN_INVALID');
    await docker('stop', app.instance);
    expect((await applied(actuator, callOf(await prepared(actuator, edit('/conf/a.ini'))))).status).toBe('ok');
    const shown = await applied(
      actuator,
      callOf(await prepared(actuator, commandStep(app.instance, 'cat /conf/a.ini'))),
    );
    expect(shown).toMatchObject({ status: 'ok', evidence: ['size=2'] });
    expect((await prepared(actuator, fileStep(app.id, '/conf/a.ini', '2', '3'))).params.setting.diff).toEqual([
      '-size=2',
      '+size=3',
    ]);
  });
});
