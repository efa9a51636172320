import { expect, test } from 'vitest';
import { checkAutomatedProposal } from '../../../../agent/guard/limits/proposals.ts';
import { checkStoreRestarts } from '../../../../agent/guard/state-after/store-restarts.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { Workload } from '../../../../model/inventory.ts';
import { guardContextFor } from '../expected-checks.ts';
import { actionOn, openPolicyText, policyOf, testCluster } from '../fixture.ts';

function objectionTo(
  action: ActionSpec,
  traits: Partial<Workload>,
  { isDown = false, modelMoves = true, isMcp = false },
) {
  const inventory = testCluster({ workloads: testCluster().workloads.map((workload) => ({ ...workload, ...traits })) });
  const context = guardContextFor({
    actions: [action],
    plan: { proposal: { source: isMcp ? 'mcp' : 'model', by: null, reason: null, steps: [], clears: [] } },
    policy: { ...policyOf(openPolicyText), modelMoves },
    facts: { inventory, unhealthyInstances: new Set(isDown ? ['gateway-1'] : []) },
  });
  return [...checkAutomatedProposal(context), ...checkStoreRestarts(context)][0]?.code ?? null;
}

const restart = actionOn('instance.restart', 'gateway-1');
const rollOut = actionOn('workload.restart', 'gateway');
const resize = actionOn('workload.set-resources', 'gateway', { cpuCores: 2, memoryBytes: null });
const scale = (to: number) => actionOn('workload.scale', 'gateway', { to });
const store = { isDataStore: true, dataVolumes: ['data'] } as const;
const pace = { atOnce: 1, slowest: 1, setting: '', resizesInPlace: true } as const;
const [risk, loss, unrehearsed] = ['GUARD_PROPOSAL_RISK', 'GUARD_DATA_LOSS', 'GUARD_UNREHEARSED'];

test.each([
  ['restarts a service', rollOut, {}, {}, null],
  ['does so without the opt-in', rollOut, {}, { modelMoves: false }, unrehearsed],
  ['does so over MCP', rollOut, {}, { isMcp: true }, unrehearsed],
  ['drains a node', actionOn('node.drain', 'node-4'), { role: 'worker' }, {}, unrehearsed],
  ['restarts a store that serves', restart, store, {}, loss],
  ['resizes it by a rollout', resize, store, {}, loss],
  ['resizes it in place', resize, { ...store, pace }, {}, null],
  ['restarts a store that is down', restart, store, { isDown: true }, null],
  ['restarts one without a volume', restart, { isDataStore: true }, { isDown: true }, loss],
  ['copies a service', scale(2), {}, {}, null],
  ['copies a store', scale(4), { ...store, desired: 3 }, {}, risk],
  ['copies a singleton', scale(2), { isSingleton: true, desired: 0 }, {}, risk],
  ['starts a store from zero', scale(1), { ...store, desired: 0 }, {}, null],
] as const)('a model that %s', (_, action, traits, given, code) =>
  expect(objectionTo(action, traits, given)).toBe(code),
);
