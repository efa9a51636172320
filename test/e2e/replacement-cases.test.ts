import { existsSync, mkdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, assert, beforeAll, describe, expect, test, vi } from 'vitest';
import { actionOn } from '../agent/guard/fixture.ts';
import { canRun } from '../servers/availability.ts';
import type { PrivateDockerEngine } from './fixture/private-docker-engine.ts';
import { until } from './fixture/until.ts';
import { ComposeProject, idleScript, idleService, startEngineWithImages } from './replacement/compose-project.ts';
import { dockerDriver } from './replacement/docker-driver.ts';

vi.setConfig({ maxConcurrency: 4 });

const isolated = { ...idleService, network_mode: 'none' };

/** Deploys `web` with `MODE=1`, and then with `MODE=2`. */
async function changeMode(project: ComposeProject, web: object, others: object = {}, more = (_mode: number) => ({})) {
  const driver = dockerDriver(project);
  for (const MODE of [1, 2]) {
    await project.up({ web: { ...isolated, environment: { MODE }, ...web }, ...others }, more(MODE));
    await driver.see();
    await driver.readCopies();
  }
  const { recordedChanges } = await driver.see();
  const change = recordedChanges.find(({ entity }) => entity.id === `${project.name}-web`);
  assert(change);
  return { driver, change, recordedChanges };
}

describe.runIf(canRun('dockerd', 'compose')).concurrent('replacing a container of Compose', { retry: 0 }, () => {
  let engine: PrivateDockerEngine;
  beforeAll(async () => {
    engine = await startEngineWithImages();
  }, 300_000);
  afterAll(() => engine?.stop(), 120_000);

  test('is refused if a mounted file has been deleted, and leaves the host alone', async () => {
    await using project = new ComposeProject(engine, 'halfway');
    const { driver, change } = await changeMode(project, { secrets: ['mounted'], volumes: ['./mounted.txt:/m'] });
    const file = join(project.folder, 'mounted.txt');
    rmSync(file);
    expect(await driver.undo(change)).toEqual({ status: 'refused', detail: expect.stringContaining(file) });
    expect([await project.shell('web', 'echo $MODE; cat /m'), existsSync(file)]).toEqual(['2\nmounted', false]);
  });

  test('works on one that waits for its next restart', async () => {
    await using project = new ComposeProject(engine, 'looping');
    const command = ['sh', '-c', `[ $$MODE = 1 ] || exit 1; ${idleScript}`];
    const { driver, change } = await changeMode(project, { command, restart: 'always', network_mode: undefined });
    await until('a long back-off', 120_000, async () => (await project.inspect('web')).RestartCount >= 8);
    expect(await driver.undo(change)).toMatchObject({ status: 'ok' });
    expect(await project.containers()).toEqual(['looping-web-1 running']);
  });

  test("keeps copied files and not the program's own, and so does a scale-out", async () => {
    await using project = new ComposeProject(engine, 'inline');
    const target = `/etc/${'long-'.repeat(30)}/앱.conf`;
    const web = { secrets: ['copied'], configs: [{ source: 'inline', target }], volumes: ['/kept'] };
    const { driver, change } = await changeMode(project, web);
    utimesSync(join(project.folder, 'mounted.txt'), 1e9, 1e9);
    await project.docker('cp', 'mounted.txt', 'inline-web-1:/by-hand');
    await project.shell('web', 'echo 7 >/tmp/app.pid; touch /kept/row');
    expect(await driver.undo(change)).toMatchObject({ status: 'ok' });
    const { Id } = await project.inspect('web');
    await project.up({ web: { ...isolated, environment: { MODE: 1 }, ...web } });
    expect((await project.inspect('web')).Id, 'Compose finds it up to date').toBe(Id);
    expect(await driver.apply(actionOn('workload.scale', 'inline-web', { to: 2 }))).toMatchObject({ status: 'ok' });
    const script = `echo $MODE $(cat /run/secrets/copied) $(cat ${target}) $(cat /by-hand) $(ls /tmp) $(ls /kept)`;
    expect(await project.shell('web', script)).toBe('1 made-up workers=4 mounted row');
    expect(await project.shell('web', script, 2)).toBe('1 made-up workers=4 mounted');
  });

  test('keeps the mode, the links and the empty folders of a copied folder', async () => {
    await using project = new ComposeProject(engine, 'folder');
    const { driver, change } = await changeMode(project, {});
    const keys = join(project.folder, 'keys');
    mkdirSync(join(keys, 'empty'), { recursive: true, mode: 0o700 });
    writeFileSync(join(keys, 'v1.pem'), 'made-up');
    symlinkSync('v1.pem', join(keys, 'current.pem'));
    await project.docker('cp', 'keys', 'folder-web-1:/keys');
    const list = () => project.shell('web', 'stat -c "%N %a %u %F" /keys /keys/*; cat /keys/current.pem');
    const before = await list();
    expect(await driver.undo(change)).toMatchObject({ status: 'ok' });
    expect(await list()).toBe(before);
  });

  test('records a changed inline config with its deploy, and leaves it for Compose to restore', async () => {
    await using project = new ComposeProject(engine, 'content');
    const configs = (mode: number) => ({ configs: { inline: { content: `workers=${mode}` } } });
    const { driver, change, recordedChanges } = await changeMode(project, { configs: ['inline'] }, {}, configs);
    const file = recordedChanges.find(({ object }) => object.name === '/inline');
    expect(file).toMatchObject({ setId: change.setId, whyNot: expect.anything() });
    expect(await driver.undo(change)).toMatchObject({ status: 'ok' });
    await project.up({ web: { ...isolated, environment: { MODE: 1 }, configs: ['inline'] } }, configs(1));
    expect(await project.shell('web', 'cat /inline')).toBe('workers=1');
  });

  test('takes along the containers in its network, or brings all back if it exits', async () => {
    await using project = new ComposeProject(engine, 'vpn');
    const web = { volumes: ['/kept'], command: ['sh', '-c', `[ ! -e /kept/broken-$$MODE ] || exit 3; ${idleScript}`] };
    const guest = { ...idleService, network_mode: 'service:web' };
    const { driver, change, recordedChanges } = await changeMode(project, web, { guest });
    expect(recordedChanges).toMatchObject([{ undo: { rolledIds: ['vpn-web', 'vpn-guest'] } }]);
    for (const [command, status, detail] of [
      ['touch', 'partial', 'code 3'],
      ['rm', 'ok', 'is started'],
    ] as const) {
      await project.shell('web', `${command} /kept/broken-1`);
      expect(await driver.undo(change)).toEqual({ status, detail: expect.stringMatching(detail) });
      expect(await project.containers()).toEqual(['vpn-guest-1 running', 'vpn-web-1 running']);
      const network = 'readlink /proc/self/ns/net';
      expect(await project.shell('guest', network)).toBe(await project.shell('web', network));
    }
    expect((await driver.see()).recordedChanges).toMatchObject([{ isOwn: true }, { ended: { how: 'taken-back' } }]);
  });

  test('waits for a grace period that is longer than the default', async () => {
    await using project = new ComposeProject(engine, 'grace');
    const script = 'trap "[ $$MODE = 1 ] || { sleep 12; touch /kept/flushed; }; exit" TERM; sleep 999 & wait';
    const web = { volumes: ['/kept'], stop_grace_period: '90s', command: ['sh', '-c', script] };
    const { driver, change } = await changeMode(project, web);
    expect(await driver.undo(change)).toMatchObject({ status: 'ok' });
    expect(await project.shell('web', 'ls /kept')).toBe('flushed');
  });

  test('follows a tag that has moved, and keeps volumes whose lender was replaced', async () => {
    await using project = new ComposeProject(engine, 'moved');
    const driver = dockerDriver(project);
    for (const n of [1, 2]) {
      await project.docker('tag', `app:${n}`, 'moved');
      const service = { ...isolated, image: 'moved' };
      await project.up({ a: { ...service, volumes: ['data:/data'] }, b: { ...service, volumes_from: ['a'] } });
      await driver.see();
    }
    await project.shell('a', 'touch /data/row');
    for (const change of (await driver.see()).recordedChanges.toReversed())
      expect(await driver.undo(change)).toMatchObject({ status: 'ok' });
    expect(await project.shell('b', 'echo $RELEASE $(ls /data)')).toBe('1 row');
    const { recordedChanges, workloads } = await driver.see();
    expect(recordedChanges.flatMap(({ ended }) => ended?.how ?? [])).toEqual(['taken-back', 'taken-back']);
    expect(workloads.map(({ version }) => version)).toEqual(['moved', 'moved']);
  });
});
