import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { autonomousPreset } from '../../agent/policy/presets.ts';
import { entriesOf, startWithModel } from '../../test/agent/plan/model/fixture.ts';
import { Night, presetPolicy } from '../../test/fixtures/task-stack/night.ts';
import type { TaskStack } from '../../test/fixtures/task-stack/stack.ts';
import { askFirstPolicy, WatchedStack } from '../../test/fixtures/task-stack/watch.ts';
import { type DecisionCase, decisionRows } from './rows.ts';

type Disturbance = (stack: TaskStack) => unknown;

interface Repairable {
  readonly inject: Disturbance;
  /** The entries of the menu that would cure it. */
  readonly cure: RegExp;
  isRepaired(stack: TaskStack): boolean;
}

const release = (workloadId: string, version: string): Repairable => ({
  inject: (stack) => stack.deploy(workloadId, version),
  cure: new RegExp(`^(undo|rollback) ${workloadId}\\b`),
  isRepaired: (stack) => stack.workloads.get(workloadId)?.version === 'v1',
});

const repairable: Record<string, Repairable> = {
  'failing-api': release('api', 'failing'),
  'slow-api': release('api', 'slow'),
  'failing-workers': release('worker', 'failing'),
  'idle-workers': {
    inject: (stack) => [1, 2, 3].map((number) => stack.deaf.add(`worker-${number}`)),
    cure: /^restart worker$/,
    isRepaired: (stack) => stack.deaf.size === 0,
  },
};

/** Each ends by itself, 13 minutes after the later fault began. */
const passing: Record<string, Disturbance> = {
  'locked-database': (stack) => Object.assign(stack, { isLocked: true }),
  'frozen-database': (stack) => stack.frozen.add('db'),
  'frozen-redis': (stack) => stack.frozen.add('redis'),
  'slow-dependency': (stack) => Object.assign(stack, { taxMs: 3_000 }),
};

const asking = (policy: string) => () => new WatchedStack({ policy }).run(200);

const nightPolicy = presetPolicy(autonomousPreset);

/** The scripted model always chooses the cure of the repairable fault, and overlooks the fault of the dependency. */
const nightWithModel = ({ cure }: Repairable): WatchedStack =>
  startWithModel(
    [(request) => ({ choices: [entriesOf(request).find((entry) => cure.test(entry)) ?? 'hand-over'] })],
    { policy: nightPolicy },
    {},
    (setup) => new Night(setup).watched,
  ).watched;

/** Each starts a healthy stack under one policy. Under those that ask, every request is approved. */
const policies = {
  own: asking(
    askFirstPolicy.replace(
      'allowDowntime',
      'changeBudget: { perTarget: 20 per 1h, perCluster: 50 per 1h }, allowDowntime',
    ),
  ),
  ask: asking(readFileSync(join(import.meta.dirname, 'ask.yaml'), 'utf8')),
  autonomous: () => new Night().watched,
  night: () => new Night({ policy: nightPolicy }).watched,
  'night-model': nightWithModel,
};

function play(
  start: (fault: Repairable) => WatchedStack,
  fault: Repairable,
  disturb: Disturbance,
  offsetS: number,
): string[] {
  const { inject, isRepaired } = fault;
  const watched = start(fault);
  const { stack } = watched;
  const fromMs = watched.kernel.nowMs();
  const [first, second] = offsetS < 0 ? [disturb, inject] : [inject, disturb];
  first(stack);
  watched.run(Math.abs(offsetS));
  second(stack);
  watched.run(780);
  Object.assign(stack, { isLocked: false, taxMs: 20 }).frozen.clear();
  watched.run(720);
  return [isRepaired(stack) ? 'repaired' : 'not repaired', ...decisionRows(watched.records, fromMs)];
}

/** A fault that the agent can repair, alone and beside a fault of a dependency. */
export const pairCases = (): DecisionCase[] =>
  Object.entries(policies).flatMap(([policyName, start]) =>
    Object.entries(repairable).flatMap(([faultName, fault]) => {
      const prefix = `pair/${policyName}/${faultName}`;
      return [
        { name: `${prefix}/alone`, play: () => play(start, fault, () => {}, 90) },
        ...Object.entries(passing).flatMap(([name, disturb]) => [
          { name: `${prefix}/after-${name}`, play: () => play(start, fault, disturb, -60) },
          { name: `${prefix}/before-${name}`, play: () => play(start, fault, disturb, 90) },
        ]),
      ];
    }),
  );
