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
const trustedLogs = [
  { workload: 'api', name: 'access-log', trusted: true },
  { workload: 'worker', log: 'invoice rendered' },
];

function withFolder(setup: StackSetup): WatchedStack {
  const night = new Night({ policy, ...setup }, 0);
  night.change('worker', { dataVolumes: ['/srv/reports'] });
  return night.run(180).watched;
}

const setups: Record<string, () => WatchedStack> = {
  'counted work': () => new Night({ policy }).watched,
  'trusted logs': () => watchActivity({ policy, sliSettings: sliSettingsOf(slisSchema.parse(trustedLogs)) }).run(240),
  'a mounted folder': () => withFolder({}),
  'a mounted folder and the role worker': () => withFolder({ roles: { worker: 'worker' } }),
  'the role storage': () => new Night({ policy, roles: { worker: 'storage' } }).watched,
};

const faults: Record<ProvableKind, { inject(watched: WatchedStack): unknown; cure: RegExp }> = {
  crash: {
    inject: ({ stack, kernel }) =>
      stack.set('worker-2', {
        ...{ state: 'stopped', ready: false },
        exits: [{ atMs: kernel.nowMs(), code: 1, reason: 'exited' }],
      }),
    cure: /^instance.restart worker-2/,
  },
  hang: {
    inject(watched) {
      hangWorkers(watched);
    },
    cure: /^instance.restart worker-/,
  },
  regression: { inject: ({ stack }) => stack.deploy('worker', 'failing'), cure: /^workload.rollback worker/ },
  saturation: { inject: ({ stack }) => Object.assign(stack, { jobsPerS: 5 }), cure: /^workload.scale worker/ },
};

describe.each(Object.entries(setups))('a worker with %s', (_, start) => {
  test.each(Object.entries(faults))('is repaired unattended after a %s exactly if that is promised', (kind, fault) => {
    const watched = start();
    const promise = serviceOutlooks(livePolicyScope(watched.shell.agent)!).find(
      ({ service, evidence }) => service === 'worker' && evidence === kind,
    );
    fault.inject(watched);
    const { actions } = watched.run(kind === 'crash' ? 60 : 240);
    expect([promise?.effect === 'auto', actions]).toEqual([actions.some((action) => fault.cure.test(action)), actions]);
  });
});
