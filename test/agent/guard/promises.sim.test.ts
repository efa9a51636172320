import { describe, expect, test } from 'vitest';
import { livePolicyScope } from '../../../agent/guard/policy-analysis/matrix.ts';
import { serviceOutlooks } from '../../../agent/guard/policy-analysis/service-outlook.ts';
import { sliSettingsOf, slisSchema } from '../../../config/sli.ts';
import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import { hangWorkers, watchActivity } from '../../fixtures/task-stack/logged-activity.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup, WatchedStack } from '../../fixtures/task-stack/watch.ts';

/* `init` and `policy matrix` say which repairs run unattended. Each such statement is played here with the fault that it is about. */

const policy = presetPolicy('autonomous@2');
const workerIds = ['worker-1', 'worker-2', 'worker-3'];
const trustedLogs = [
  { workload: 'api', name: 'access-log', trusted: true },
  { workload: 'worker', log: 'invoice rendered' },
];

const accepts = ['workload.set-resources'] as const;

type Played = { readonly watched: WatchedStack; readonly idle?: Set<string> };

function withFolder(setup: StackSetup): Played {
  const night = new Night({ policy, accepts, ...setup }, 0);
  night.change('worker', { dataVolumes: ['/srv/reports'] });
  return night.run(180);
}

function withOnlyLogs(entries: object[]): Played {
  const sliSettings = sliSettingsOf(slisSchema.parse(entries));
  const watched = watchActivity({ policy, accepts, sliSettings });
  const rollbacks = [{ toVersion: 'v1', fields: [], credentials: [], protections: [] }];
  watched.stack.workloads.set('worker', { ...watched.stack.workloads.get('worker')!, rollbacks });
  for (const id of workerIds) watched.stack.set(id, { memoryLimitBytes: 2 ** 28 });
  return { watched: watched.run(240) };
}

const setups: Record<string, () => Played> = {
  'counted work': () => new Night({ policy, accepts }),
  'trusted logs': () => withOnlyLogs(trustedLogs),
  'a mounted folder': () => withFolder({}),
  'a mounted folder and the role worker': () => withFolder({ roles: { worker: 'worker' } }),
  'the role storage': () => new Night({ policy, accepts, roles: { worker: 'storage' } }),
};

function crash({ stack, kernel }: WatchedStack): void {
  const exits = [{ atMs: kernel.nowMs(), code: 1, reason: 'exited' } as const];
  stack.set('worker-2', { state: 'stopped', ready: false, exits });
}

function runOutOfMemory({ stack, kernel }: WatchedStack): void {
  const exits = [20_000, 10_000, 0].map(
    (agoMs) => ({ atMs: kernel.nowMs() - agoMs, code: 137, reason: 'out-of-memory' }) as const,
  );
  for (const id of workerIds) stack.set(id, { state: 'crash-looping', ready: false, restarts: 3, exits });
}

function rest({ idle }: Played): void {
  for (const id of workerIds) idle?.add(id);
}

const faults: Record<ProvableKind, { inject(played: Played, needsCrash: boolean): unknown; cure: RegExp }> = {
  crash: { inject: ({ watched }) => crash(watched), cure: /^instance.restart worker-2/ },
  hang: { inject: (played) => [rest(played), hangWorkers(played.watched)], cure: /^instance.restart worker-/ },
  regression: {
    inject: (played) => [rest(played), played.watched.stack.deploy('worker', 'deaf')],
    cure: /^workload.rollback worker/,
  },
  saturation: {
    inject: ({ watched }, needsCrash) =>
      needsCrash ? runOutOfMemory(watched) : Object.assign(watched.stack, { jobsPerS: 5 }),
    cure: /^workload.(scale|set-resources) worker/,
  },
};

describe.each(Object.entries(setups))('a worker with %s', (_, start) => {
  test.each(Object.entries(faults))('is repaired unattended after a %s exactly if that is promised', (kind, fault) => {
    const played = start();
    const promise = serviceOutlooks(livePolicyScope(played.watched.shell.agent)!).find(
      ({ service, evidence }) => service === 'worker' && evidence === kind,
    );
    fault.inject(played, promise?.needsCrash === true);
    const { actions } = played.watched.run(kind === 'crash' ? 60 : 240);
    expect(actions.some((action) => fault.cure.test(action))).toBe(promise?.effect === 'auto');
  });
});
