import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TaskStack } from '../../test/fixtures/task-stack/stack.ts';
import { askFirstPolicy, WatchedStack } from '../../test/fixtures/task-stack/watch.ts';
import { type DecisionCase, decisionRows } from './rows.ts';

type Disturbance = (stack: TaskStack) => unknown;

interface Repairable {
  readonly inject: Disturbance;
  isRepaired(stack: TaskStack): boolean;
}

const release = (workloadId: string, version: string): Repairable => ({
  inject: (stack) => stack.deploy(workloadId, version),
  isRepaired: (stack) => stack.workloads.get(workloadId)?.version === 'v1',
});

const repairable: Record<string, Repairable> = {
  'failing-api': release('api', 'failing'),
  'slow-api': release('api', 'slow'),
  'failing-workers': release('worker', 'failing'),
  'idle-workers': {
    inject: (stack) => [1, 2, 3].map((number) => stack.deaf.add(`worker-${number}`)),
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

const policies = {
  own: askFirstPolicy.replace('inTurn', 'changeBudget: { perTarget: 20 per 1h, perCluster: 50 per 1h }, inTurn'),
  ask: readFileSync(join(import.meta.dirname, 'ask.yaml'), 'utf8'),
};

function play(policy: string, { inject, isRepaired }: Repairable, disturb: Disturbance, offsetS: number): string[] {
  const watched = new WatchedStack({ policy }).run(200);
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

/** A fault that the agent can repair, alone and beside a fault of a dependency. Every request is approved. */
export const pairCases = (): DecisionCase[] =>
  Object.entries(policies).flatMap(([policyName, policy]) =>
    Object.entries(repairable).flatMap(([faultName, fault]) => {
      const prefix = `pair/${policyName}/${faultName}`;
      return [
        { name: `${prefix}/alone`, play: () => play(policy, fault, () => {}, 90) },
        ...Object.entries(passing).flatMap(([name, disturb]) => [
          { name: `${prefix}/after-${name}`, play: () => play(policy, fault, disturb, -60) },
          { name: `${prefix}/before-${name}`, play: () => play(policy, fault, disturb, 90) },
        ]),
      ];
    }),
  );
