import { afterAll, assert, beforeAll, describe, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { isNightly } from './fixture/nightly.ts';
import type { PrivateDockerEngine } from './fixture/private-docker-engine.ts';
import { ComposeProject, startEngineWithImages } from './replacement/compose-project.ts';
import { dockerDriver } from './replacement/docker-driver.ts';
import { drawService, staticSubnet } from './replacement/drawn-services.ts';

/* Draws services, changes each twice, undoes the first change, and compares the result with Compose's own. */

const [projects, servicesEach] = isNightly ? [Number(process.env.HOMEOSTAT_DRAWN_PROJECTS ?? 10), 10] : [1, 6];
const statedBounds = /restore a credential|which volumes are mounted|has changed since|another owner/;
const networks = { back: { ipam: { config: [{ subnet: `${staticSubnet}.0/24` }] } } };
const listFiles =
  'for f in /run/secrets/* /etc/shop/* /kept/*; do [ ! -f $f ] || { stat -c "%n %a %u %g" $f; cat $f; }; done';

/** All that `inspect` says of a container's definition, and its files. Empty values and the order of sets do not count. */
async function stateOf(project: ComposeProject, service: string) {
  const { Id, Name, Image, Config, HostConfig, Mounts, NetworkSettings, State } = await project.inspect(service);
  const endpoints = Object.entries(NetworkSettings.Networks).map(([name, { Aliases, IPAMConfig, Links }]) => [
    name,
    { Aliases, IPAMConfig, Links },
  ]);
  const state = { Name, Image, Config, HostConfig, Mounts, networks: Object.fromEntries(endpoints), is: State.Status };
  const ignored = ['homeostat.written-by-action', 'com.docker.compose.config-hash'];
  const sets = ['Env', 'Aliases', 'Mounts', 'Binds', 'ExtraHosts', 'Ulimits'];
  const definition = JSON.parse(JSON.stringify(state).replaceAll(Id.slice(0, 12), 'ID'), (key, value) => {
    if (ignored.includes(key) || (typeof value === 'object' && Object.keys(value ?? {}).length === 0)) return undefined;
    return sets.includes(key) ? value.map((entry: unknown) => JSON.stringify(entry)).sort() : value;
  });
  return { definition, files: await project.shell(service, listFiles) };
}

/** @returns why each service that was not undone was refused */
async function undoInProject(engine: PrivateDockerEngine, number: number): Promise<string[]> {
  await using project = new ComposeProject(engine, `drawn${number}`);
  const services = Array.from({ length: servicesEach }, (_, index) =>
    drawService(number * servicesEach + index + 1, index),
  );
  const driver = dockerDriver(project);
  const deploy = async (version: 'start' | 'first' | 'second' | 'corrected', ...flags: string[]) => {
    await project.up(
      Object.fromEntries(services.map((service) => [service.name, service[version]])),
      { networks },
      ...flags,
    );
    return (await driver.see()).recordedChanges;
  };
  await deploy('start');
  await Promise.all(services.map(({ name }) => project.shell(name, `[ ! -d /kept ] || echo ${name} >/kept/row`)));
  const firstChanges = await deploy('first');
  const sets = Map.groupBy(await deploy('second'), ({ setId }) => setId);
  expect
    .soft(
      [...sets.values()].map(({ length }) => length),
      'one set for each deploy',
    )
    .toEqual([servicesEach, servicesEach]);
  const results = await Promise.all(
    services.map(async ({ name, changes }) => {
      const change = firstChanges.find(({ entity }) => entity.id === `${project.name}-${name}`);
      assert(change, `${name} (${changes}): no change is recorded`);
      const before = await project.inspect(name);
      const { status, detail } = await driver.undo(change);
      const about = `${name} (${changes}): ${detail}`;
      if (status === 'ok') return { name, about, undone: await stateOf(project, name) };
      const { Id, HostConfig, State } = await project.inspect(name);
      expect([status, Id, HostConfig, State.Pid], about).toEqual([
        'refused',
        before.Id,
        before.HostConfig,
        before.State.Pid,
      ]);
      return { name, about, undone: null };
    }),
  );
  expect(await project.containers()).toHaveLength(servicesEach);
  await deploy('corrected', '--force-recreate');
  for (const { name, about, undone } of results)
    if (undone) expect.soft(undone, about).toEqual(await stateOf(project, name));
  return results.flatMap(({ about, undone }) => (undone ? [] : about));
}

describe.runIf(canRun('dockerd', 'compose'))('the undo of a drawn change', { retry: 0 }, () => {
  let engine: PrivateDockerEngine;
  beforeAll(async () => {
    engine = await startEngineWithImages();
  }, 300_000);
  afterAll(() => engine?.stop(), 120_000);

  test('gives what Compose makes of the corrected file, nine times in ten', {
    timeout: projects * 400_000,
  }, async () => {
    const refusals: string[] = [];
    for (let number = 0; number < projects; number += 1) refusals.push(...(await undoInProject(engine, number)));
    const count = projects * servicesEach;
    console.log([`${count - refusals.length} of ${count} undone`, ...refusals].join('\n'));
    expect(refusals.filter((refusal) => !statedBounds.test(refusal))).toEqual([]);
    // One project is too small a sample for a share.
    if (projects > 1) expect(refusals.length).toBeLessThanOrEqual(count / 10);
  });
});
