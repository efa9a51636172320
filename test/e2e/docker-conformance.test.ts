import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { dockerActions } from '../../engines/docker/actions.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { WrittenStepRequest } from '../../model/plans/written-repair.ts';
import { actionOn } from '../agent/guard/fixture.ts';
import { canRun } from '../servers/availability.ts';
import { DockerApp, type DockerShape } from './conformance/docker-app.ts';
import { type Expected, Trial } from './conformance/trial.ts';
import { isNightly } from './fixture/nightly.ts';
import { type PrivateDockerEngine, startPrivateDockerEngine } from './fixture/private-docker-engine.ts';
import { until } from './fixture/until.ts';
import { openDriver } from './kubernetes/capacity-apis.ts';
import { commandStep, variableStep } from './written/steps.ts';

/* Predicted against measured, for every action, on a real engine (docs/measurements/conformance.md). */

interface Variant extends Expected {
  readonly name?: string;
  readonly replicas?: number;
  readonly params?: object;
  readonly release?: string;
  /** The Docker command that causes what the action repairs. */
  readonly fault?: (app: DockerApp) => string;
  /** Makes the change that the action undoes. */
  readonly change?: (app: DockerApp) => Promise<unknown>;
  /** The step from which the integration prepares the action. */
  readonly written?: (app: DockerApp) => WrittenStepRequest;
}

const rollback = { release: 'app:2', params: { toVersion: 'app:1' } };
const variants: Record<(typeof dockerActions)[number], readonly [Variant, ...Variant[]]> = {
  'instance.restart': [{}],
  'instance.start': [{ fault: ({ id }) => `kill ${id}-1` }],
  'instance.stop': [{}],
  'instance.reconnect-network': [{ fault: ({ id, network }) => `network disconnect ${network} ${id}-1` }],
  'workload.scale': [{ params: { to: 3 } }, { name: 'in', params: { to: 1 }, isRefused: true }],
  'workload.set-resources': [
    { params: { cpuCores: null, memoryBytes: 2 ** 28 } },
    { name: 'a new limit', params: { cpuCores: 1, memoryBytes: null } },
  ],
  'workload.rollback': [rollback, { ...rollback, name: 'of the only replica', replicas: 1, isDenied: true }],
  'change.revert': [
    { name: 'of a release', change: (app) => app.deploy('app:2') },
    { name: 'of a limit', change: ({ id, docker }) => docker(`update --memory 32m --memory-swap 64m ${id}-1 ${id}-2`) },
    {
      name: 'beside a guest',
      isRefused: true,
      change: (app) =>
        app
          .deploy('app:2')
          .then(() =>
            app.docker(
              `run -d -l case=${app.project} --network container:${app.id}-1 --health-cmd true --health-interval 1s app:1 sleep 999`,
            ),
          ),
    },
    { name: 'of a removal', change: ({ id, docker }) => docker(`stop ${id}-2`).then(() => docker(`rm ${id}-2`)) },
  ],
  'command.run': [{ written: ({ id }) => commandStep(`${id}-1`, 'true') }],
  'setting.change': [{ written: ({ id }) => variableStep(id, 'LEVEL', '2') }],
};

async function undoOf(app: DockerApp, change: NonNullable<Variant['change']>): Promise<ActionSpec> {
  const recorded = async () => (await app.see()).recordedChanges?.filter(({ verb }) => verb !== 'created') ?? [];
  await until('the service is known', 60_000, async () => (await app.see()).recordedChanges?.length === 1);
  await change(app);
  const { id, entity, undo } = await until('the change is recorded', 60_000, async () => (await recorded())[0] ?? null);
  const params = {
    changeId: id,
    restore: 'before',
    rollouts: undo?.rolledIds.length ?? 0,
    scope: 'change-set',
  } as const;
  return { name: 'change.revert', target: entity, params };
}

const cases = dockerActions.flatMap((action) =>
  variants[action].flatMap((variant) =>
    (['compose', 'run'] satisfies DockerShape['tool'][]).map((tool) => ({ action, variant, tool })),
  ),
);

vi.setConfig({ maxConcurrency: 5 });

describe.runIf(canRun('dockerd', 'compose'))('an action does what the guard and the ledger say', { retry: 0 }, () => {
  let engine: PrivateDockerEngine;
  beforeAll(async () => {
    engine = await startPrivateDockerEngine();
    const image = engine.docker('images', '--quiet');
    for (const tag of ['app:1', 'app:2', 'app:3']) engine.docker('tag', image, tag);
  }, 300_000);
  afterAll(() => engine?.stop(), 120_000);

  for (const [index, { action, variant, tool }] of cases.entries()) {
    const { name, replicas = 2, params, release, fault, change, written } = variant;
    if (!isNightly && !(tool === 'compose' && (replicas === 1 || change || written))) continue;
    test.concurrent(`${[action, name].join(' ').trim()}: docker ${tool}`, async ({ onTestFinished }) => {
      const { socketPath } = engine;
      const driver = await openDriver('docker', { socketPath, label: `case=case${index}`, rollback: true });
      onTestFinished(driver.close);
      await using app = new DockerApp(socketPath, driver, `case${index}`, { tool, replicas });
      await app.deploy('app:1');
      if (change) return await new Trial(app).undo(() => undoOf(app, change), variant);
      if (written) return await new Trial(app).runWritten(written(app), variant);
      const installed = await app.objects();
      if (release) await app.deploy(release);
      const spec = actionOn(action, action.startsWith('instance.') ? `${app.id}-1` : app.id, params);
      const causeFault = async () => fault && app.docker(fault(app));
      await new Trial(app).run(spec, variant, causeFault);
      if (tool !== 'compose') return;

      // With the repair in force, the owner upgrades and rolls back.
      await causeFault();
      const { source } = await new Trial(app).take(spec, variant);
      if (spec.target.kind === 'workload')
        expect(source).toMatchObject({ reverts: 'at-deploy', field: expect.stringContaining('services.web.') });
      await app.deploy('app:3');
      expect(await app.objects()).toEqual(
        installed.map((was) => ({ ...was, image: 'app:3', configHash: expect.any(String) })),
      );
      await app.deploy('app:1');
      expect(await app.objects()).toEqual(installed);
    });
  }
});
