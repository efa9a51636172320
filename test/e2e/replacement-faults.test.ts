import { afterAll, assert, beforeAll, describe, expect, test, vi } from 'vitest';
import { actionOn } from '../agent/guard/fixture.ts';
import { canRun } from '../servers/availability.ts';
import { isNightly } from './fixture/nightly.ts';
import type { PrivateDockerEngine } from './fixture/private-docker-engine.ts';
import { until } from './fixture/until.ts';
import { ComposeProject, idleScript, idleService, startEngineWithImages } from './replacement/compose-project.ts';
import { dockerDriver, stateDirectory } from './replacement/docker-driver.ts';
import { faults, type Injection, runFaultedStep } from './replacement/faulted-step.ts';

/* A fault at each engine call of a replacement, and of its reversal. The service has a fixed port and address. */

const lanes = [false, true].flatMap((isDoomed) =>
  (Object.keys(faults) as Injection['fault'][]).map((fault) => ({ fault, isDoomed })),
);

/** The calls that CI picks. */
const sample: Record<Injection['fault'], RegExp> = {
  'fails three times': /^PUT|\/start/,
  'loses its answer': /\/create|\/stop/,
  'outlasts the deadline': /\/stop/,
  "is the agent's last": /\/create|\/stop/,
};

async function deployTwice(project: ComposeProject, lane: number) {
  const state = stateDirectory();
  const driver = dockerDriver(project, state);
  const web = {
    ...idleService,
    command: ['sh', '-c', `[ ! -e /data/broken-$$RELEASE ] || exit 3; ${idleScript}`],
    volumes: ['/kept', 'data:/data'],
    secrets: ['copied'],
    ports: [`${20_000 + lane}:80`],
    networks: { default: {}, back: { ipv4_address: `10.185.${lane}.9` } },
  };
  const networks = { back: { ipam: { config: [{ subnet: `10.185.${lane}.0/24` }] } } };
  for (const image of ['app:1', 'app:2']) {
    await project.up({ web: { ...web, image } }, { networks });
    await driver.see();
  }
  await project.shell('web', 'echo anonymous >/kept/row; echo named >/data/row');
  return state;
}

/** Rolls `web` back to its other version, and checks the service against the journal. */
async function checkRollback(project: ComposeProject, state: ReturnType<typeof stateDirectory>, injection?: Injection) {
  const before = await project.inspect('web');
  const toVersion = before.Config.Image === 'app:1' ? 'app:2' : 'app:1';
  const rollback = actionOn('workload.rollback', `${project.name}-web`, { toVersion });
  const { calls, actions } = await runFaultedStep(project, state, rollback, injection);
  const last = actions.at(-1);
  assert(last);
  const about = `${calls[injection?.at ?? -1]}: ${last.state}, ${JSON.stringify(last.detail)}`;
  const after = await project.inspect('web');
  expect(await project.shell('web', 'cat /kept/row /data/row /run/secrets/copied'), about).toBe(
    'anonymous\nnamed\nmade-up',
  );
  expect(last.ok, about).toBe(after.Id !== before.Id);
  expect(after.Config.Image, about).toBe(last.ok ? toVersion : before.Config.Image);
  if (last.state === 'refused') expect(after.State.StartedAt, about).toBe(before.State.StartedAt);
  else if (!last.ok) expect(about).toContain('the old container');
  const reachOf = ({ NetworkSettings: { Ports, Networks } }: typeof after) => [
    Ports,
    Networks[`${project.name}_back`]?.IPAddress,
  ];
  expect(reachOf(after), about).toEqual(reachOf(before));

  const driver = dockerDriver(project, state);
  await until(`nothing is left over after ${about}`, 60_000, async () => {
    expect((await driver.see()).instances, about).toMatchObject([{ id: `${project.name}-web-1`, state: 'running' }]);
    driver.actuator.cleanUp?.(expect.unreachable);
    return (await project.containers()).length === 1;
  });
  expect(
    (await driver.see()).recordedChanges.filter(({ isOwn }) => !isOwn),
    about,
  ).toHaveLength(1);
  return { calls, about, end: last.ok ? 'finished' : last.state === 'refused' ? 'refused' : 'reversed' };
}

vi.setConfig({ maxConcurrency: 4 });

describe.runIf(canRun('dockerd', 'compose'))(
  'the service runs with its data, as the journal says',
  { retry: 0 },
  () => {
    let engine: PrivateDockerEngine;
    beforeAll(async () => {
      engine = await startEngineWithImages();
    }, 300_000);
    afterAll(() => engine?.stop(), 120_000);

    for (const [lane, { fault, isDoomed }] of lanes.entries()) {
      if (isDoomed && !isNightly) continue;
      const title = `if a call of a ${isDoomed ? 'reversal' : 'replacement'} ${fault}`;
      test.concurrent(title, { timeout: 1_200_000 }, async () => {
        await using project = new ComposeProject(engine, `lane${lane}`);
        const state = await deployTwice(project, lane);
        if (isDoomed) await project.shell('web', 'touch /data/broken-1');
        const { calls, ...unharmed } = await checkRollback(project, state);
        expect(unharmed.end, unharmed.about).toBe(isDoomed ? 'reversed' : 'finished');
        const from = isDoomed ? calls.findIndex((line) => line.includes('/start')) : 0;
        const ends: string[] = [];
        for (const [at, line] of calls.entries()) {
          if (at < from || !(isNightly || sample[fault].test(line))) continue;
          // On a busy host, the short deadline may pass before the chosen call is reached.
          const { end, about } = await until(`${line} is reached`, 300_000, async () => {
            const result = await checkRollback(project, state, { fault, at });
            return result.calls.length > at && result;
          });
          if (isDoomed) expect(end, about).toBe('reversed');
          else if (fault === "is the agent's last" && !/^(GET|HEAD)/.test(line)) expect(end, about).toBe('finished');
          else if (fault === 'fails three times' && end === 'reversed') expect(about).toContain('injected fault');
          ends.push(end);
        }
        console.log(title, [...Map.groupBy(ends, String)].map(([end, { length }]) => `${length} ${end}`).join(', '));
      });
    }
  },
);
