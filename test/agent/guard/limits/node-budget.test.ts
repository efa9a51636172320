import { describe, expect, test } from 'vitest';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import { checkNodeBudget } from '../../../../agent/guard/limits/node-budget.ts';
import type { ActionHistoryEntry } from '../../../../agent/knowledge/track-record.ts';
import type { NodeGroup, NodeGroupMember } from '../../../../model/capacity/node-group.ts';
import type { ClusterNode } from '../../../../model/inventory.ts';
import { renderStatement } from '../../../../model/messages/render-statement.ts';
import { dayMs, hourMs } from '../../../../model/time.ts';
import { guardContextFor } from '../expected-checks.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  noonMs,
  planFor,
  policyWith,
  priorAction,
  testCluster,
  testInstance,
} from '../fixture.ts';

interface Case extends GuardCase {
  size?: number;
  limit?: string;
  nodes?: Record<string, Partial<ClusterNode>>;
  /** The members of the group `pool`, by node. */
  members?: Record<string, Partial<NodeGroupMember>>;
  history?: ActionHistoryEntry[];
  suspects?: string[];
}

/** The failed node checks for a plan that by default drains n1 of ten nodes. Only n9 runs something movable. */
function failures({ size = 10, limit = '{}', nodes = {}, members = {}, history = [], suspects, facts, ...rest }: Case) {
  const all = Array.from({ length: size }, (_, i) => ({
    ...testCluster().nodes[0]!,
    id: `n${i + 1}`,
    ...nodes[`n${i + 1}`],
  }));
  const machines = Object.entries(members).map(([nodeId, more]) => ({
    id: `i-${nodeId}`,
    nodeId,
    state: 'running',
    createdAtMs: 0,
    ...more,
  }));
  const pool = { id: 'pool', control: { by: 'agent' }, members: machines } as unknown as NodeGroup;
  const instances = [testInstance('a', 'worker', 'n9'), testInstance('b', 'worker', 'n2', { pinned: true })];
  const inventory = testCluster({ nodes: all, instances, nodeGroups: [pool] });
  const policy = policyWith({ nodeDisruption: limit }, 'actionCatalogue: 3');
  const known = { inventory, history, ...(suspects && { suspectNodes: () => new Set(suspects) }), ...facts };
  const { checks } = decideVerdict(guardInputFor({ policy, actions: drain(1), facts: known, ...rest }));
  expect(checks.map(({ name }) => name)).toContain('lease');
  return checks.filter(({ name, effect }) => effect === 'deny' && /nodeDisruption|nodeClaim/.test(name));
}

const drain = (...ns: number[]) => ns.map((n) => actionOn('node.drain', `n${n}`));
const onMember = (verb: 'remove' | 'park' | 'unpark') => [
  actionOn(`node-group.${verb}-node`, 'pool', { member: 'i-n1' }),
];
const drained = (ns: number[], agoMs = hourMs, more: Partial<ActionHistoryEntry> = {}) =>
  ns.map((n) =>
    priorAction({ name: 'node.drain', target: { kind: 'node', id: `n${n}` }, atMs: noonMs - agoMs, ...more }),
  );
const removed = (ns: number[], more = {}) =>
  ns.flatMap((n) =>
    drained([n], hourMs, {
      name: 'node-group.remove-node',
      target: { kind: 'node-group', id: 'pool' },
      member: `i-n${n}`,
      ...more,
    }),
  );
const cause = { entity: { kind: 'node', id: 'n1' }, confidence: 1, signals: 0 } as const;
const scaleIn = { kind: 'node-scale-in', cause: { ...cause, kind: 'planned-capacity' } } as const;
const patch = { kind: 'patch', cause: { ...cause, kind: 'planned-patch' } } as const;
const [cordoned, dead] = [{ cordoned: true }, { state: 'not-ready' }] as const;
const busy = { facts: { inFlight: [planFor(drain(2), undefined, { decisionId: 'D-7' })] } };
const pair = { n1: {}, n2: {} };

function verdicts(name: string, code: string, denied: Record<string, Case>, allowed: Record<string, Case>) {
  test.each(Object.entries(denied))('denies %s', (_, given) => expect(failures(given)).toMatchObject([{ name, code }]));
  test.each(Object.entries(allowed))('allows %s', (_, given) => expect(failures(given)).toEqual([]));
}

describe('the budget at once', () => {
  const settling = { history: drained([2], 599_999), nodes: { n2: cordoned } };
  const denied: Record<string, Case> = {
    'two of 19 nodes': { size: 19, actions: drain(1, 2) },
    'two of 20 nodes of which one is parked': { size: 20, actions: drain(1, 2), nodes: { n3: { state: 'parked' } } },
    'a second drain': busy,
    'a planned drain': { ...busy, plan: scaleIn },
    'the drain of a patch': { ...busy, plan: patch },
    'a cordon': { ...busy, actions: [actionOn('node.cordon', 'n1')] },
    'a reboot': { ...busy, actions: [actionOn('node.reboot', 'n1')] },
    'powering off a dead node': { ...busy, actions: [actionOn('node.park', 'n1')], nodes: { n1: dead } },
    'terminating a dead node': { ...busy, actions: onMember('remove'), members: pair, nodes: { n1: dead } },
    'parking a machine without a node': {
      ...busy,
      actions: onMember('park'),
      members: { ...pair, n1: { nodeId: 'x' } },
    },
    'a node that is only unreachable': { ...busy, nodes: { n1: { state: 'unknown', isUnreachable: true } } },
    'a drain while the last one settles': settling,
    'everything at 0 %': { ...settling, actions: drain(2), limit: '{ atOnce: 0% }' },
  };
  verdicts('limits.nodeDisruption.atOnce', 'GUARD_NODE_BUDGET', denied, {
    'one of three nodes': { size: 3 },
    'two of 20 nodes': { size: 20, actions: drain(1, 2) },
    'exactly the share': {
      size: 100,
      limit: '{ atOnce: 29% }',
      actions: drain(...Array.from({ length: 29 }, (_, i) => i + 1)),
    },
    'a written count': { ...busy, limit: '{ atOnce: 2 }' },
    'a node of another group': { ...busy, members: { n2: {} } },
    'rescheduling from dead nodes': {
      ...busy,
      actions: drain(1, 3, 4),
      nodes: { n1: dead, n3: dead, n4: { state: 'unknown' } },
    },
    'a machine that is being reclaimed': { ...busy, plan: { involuntary: true } },
    'giving nodes back': { ...busy, members: pair, actions: [actionOn('node.uncordon', 'n1'), ...onMember('unpark')] },
    'a drain once the last one has settled': { ...settling, history: drained([2], 600_000) },
    'a drain once the last node is back': { ...settling, nodes: {} },
    'a drain once the last node is parked': { ...settling, nodes: { n2: { ...cordoned, state: 'parked' } } },
    'a drain once the last node has died': { ...settling, nodes: { n2: { ...cordoned, ...dead } } },
    'removing a node that is out already': {
      ...busy,
      history: drained([1], 1),
      nodes: { n1: cordoned },
      members: pair,
      actions: onMember('remove'),
    },
    'an override': {
      facts: { ...busy.facts, lifted: new Map([['nodeDisruption', { by: 'unix:oncall', untilMs: noonMs + 1 }]]) },
    },
  });
});

describe('the budget per day', () => {
  const [five, limit] = [[2, 3, 4, 5, 6], '{ perDay: 1 }'];
  const shrunk = { limit: '{ perDay: 50% }', history: removed([11]), members: { ...pair, n3: {} } };
  const denied: Record<string, Case> = {
    'the sixth of ten nodes': { history: drained(five, dayMs - 1) },
    'the fourth of four nodes': { size: 4, history: drained([2, 3, 4]) },
    'the sixth scale-in': { plan: scaleIn, history: drained(five, hourMs, { cause: 'planned-capacity' }) },
    'a patch above a written ceiling': {
      limit,
      plan: patch,
      history: drained([2], hourMs, { cause: 'planned-patch' }),
    },
    'a rollout that has lost five nodes': {
      plan: patch,
      history: drained([11, 12, 13, 14, 15], hourMs, { cause: 'planned-patch' }),
    },
    'what a plan in flight has used': { ...busy, limit: '{ atOnce: 2, perDay: 1 }' },
    'more after an autoscaler deleted a drained node': { limit, history: drained([11]) },
    'more after terminating a dead node': { limit, members: pair, history: removed([11], { cause: 'node-crash' }) },
    'more because of replacements': { ...shrunk, members: { ...pair, n3: { createdAtMs: noonMs } } },
  };
  verdicts('limits.nodeDisruption.perDay', 'GUARD_NODE_BUDGET', denied, {
    'the fifth of ten nodes': { history: drained([2, 3, 4, 5, 5]) },
    'the third of four nodes': { size: 4, history: drained([2, 3]) },
    'more on the next day': { history: drained(five, dayMs) },
    'a node that is counted already': { history: drained([1, ...five]) },
    'a share of the size before the removals': shrunk,
    'a second node after one was drained and removed': { ...shrunk, history: [...drained([11]), ...removed([11])] },
    'a node after removals in another group': { limit, history: removed([11]) },
    'help after a scale-in': { history: drained(five, hourMs, { cause: 'planned-capacity' }) },
    'help after a rollout': { history: drained(five, hourMs, { cause: 'planned-patch' }) },
    'a rollout whose nodes serve again': { plan: patch, history: drained(five, hourMs, { cause: 'planned-patch' }) },
    'a rollout by default': { plan: patch, history: drained(five) },
  });

  test.each<Partial<ActionHistoryEntry>>([
    { cause: 'node-crash' },
    { cause: 'zone-loss' },
    { involuntary: true },
    { purpose: 'undo' },
    { name: null },
    { name: 'node.uncordon' },
  ])('does not count %j', (more) => expect(failures({ limit, history: drained([2], hourMs, more) })).toEqual([]));
});

test('a denial says when to retry, unless waiting cannot help', () => {
  const cases = [
    busy,
    { actions: drain(1, 2) },
    { limit: '{ perDay: 1 }', history: drained([2]) },
    { limit: '{ perDay: 0 }' },
  ];
  expect(cases.map((one) => failures(one)[0]!.retryAfterMs)).toEqual([10_000, null, 23 * hourMs, null]);
});

describe('the check of faulty nodes', () => {
  const suspects = ['n1', 'n3'];
  const inGroup = (n2: Partial<NodeGroupMember>) => ({ suspects, nodes: { n2: dead }, members: { n1: {}, n2 } });
  const denied: Record<string, Case> = {
    'two of nine': { size: 9, suspects },
    'a third that is dead': { suspects, nodes: { n2: dead } },
    'a third under pressure': { suspects, nodes: { n2: { shortOf: ['memory'] } } },
    'a third that is cordoned but not drained': { suspects: [...suspects, 'n9'], nodes: { n9: cordoned } },
    'a second member that went down': inGroup({ hasJoined: true }),
    'a second member that is down with its work': { suspects, nodes: { n9: dead }, members: { n1: {}, n9: {} } },
  };
  verdicts('limits.nodeDisruption.faultyOver', 'GUARD_NODES_FAULTY', denied, {
    'exactly 20 %': { suspects },
    'one of two': { size: 2, suspects },
    'a third that is drained': { suspects: [...suspects, 'n2'], nodes: { n2: cordoned } },
    'a third that is down for maintenance': { suspects, nodes: { n2: { ...dead, ...cordoned } } },
    'a second member that is still joining': inGroup({}),
    'a second member that is being terminated': inGroup({ hasJoined: true, state: 'terminating' }),
    'a plan to finish its node': { size: 9, suspects, history: drained([1], 1, { decisionId: 'D-1' }) },
  });
});

describe('another planner’s node', () => {
  const facts = { hostsBeingPatched: new Set(['n1']) };
  const leaving = {
    plan: patch,
    nodes: { n1: cordoned },
    history: [...drained([1], hourMs, { cause: 'planned-capacity' }), ...drained([2])],
  };
  const denied: Record<string, Case> = {
    'draining a soaking host as spare': { facts, plan: scaleIn },
    'terminating a soaking host': { facts, members: pair, actions: onMember('remove') },
    'parking a soaking host': { facts, members: pair, actions: onMember('park') },
    'patching a node that was drained as spare': leaving,
  };
  verdicts('nodeClaim', 'GUARD_NODE_CLAIMED', denied, {
    'draining another host as spare': { facts, plan: scaleIn, actions: drain(2) },
    'draining a soaking host in an incident': { facts },
    'draining a soaking host that is being reclaimed': { facts, plan: { ...scaleIn, involuntary: true } },
    'patching a node that is back in service': { ...leaving, nodes: { n2: cordoned } },
    'patching a node that the rollout cordoned': { ...leaving, facts, history: [] },
  });
});

test.each<[RegExp, Case]>([
  [/pool.* 2,.* 1$/, { ...busy, members: pair }],
  [/pool.*24 h: 2,.* 1$/, { limit: '{ perDay: 1 }', members: pair, history: drained([2]) }],
  [/24 h: 3,.* 1$/, { limit: '{ perDay: 1 }', members: pair, history: [...drained([11, 12]), ...removed([11])] }],
  [/n1.*patch status/, { facts: { hostsBeingPatched: new Set(['n1']) }, plan: scaleIn }],
])('a denial gives its subject and numbers: %s', (expected, given) => {
  expect(failures(given).map(({ why }) => renderStatement(why))).toEqual([expect.stringMatching(expected)]);
});

test('an action on an instance that is named like a drained node does not free that node for patching', () => {
  const history = [
    ...drained([1], hourMs, { cause: 'planned-capacity' }),
    priorAction({ target: { kind: 'instance', id: 'n1' } }),
  ];
  const [claim] = failures({ plan: patch, nodes: { n1: cordoned }, history });
  expect(renderStatement(claim!.why)).toContain('n1');
});

test('a budget that holds is listed for the affected group only', () => {
  const checks = checkNodeBudget(guardContextFor({ actions: [actionOn('node.drain', 'node-4')] }));
  expect(checks).toMatchObject(['perDay', 'atOnce'].map((key) => ({ name: `limits.nodeDisruption.${key}`, ok: true })));
});

test("the daily budget frees up with the group's own oldest disruption", () => {
  const history = [...drained([3], 5 * hourMs), ...drained([2])];
  expect(failures({ limit: '{ perDay: 1 }', members: pair, history })).toMatchObject([{ retryAfterMs: 23 * hourMs }]);
});

test.each<[string, Case]>([
  [
    'a machine that is a day old counts for the size',
    { limit: '{ perDay: 50% }', history: removed([11]), members: { ...pair, n3: { createdAtMs: noonMs - dayMs } } },
  ],
  [
    'a new group has its present size',
    {
      limit: '{ perDay: 100% }',
      history: drained([2]),
      members: { n1: { createdAtMs: noonMs }, n2: { createdAtMs: noonMs } },
    },
  ],
  ['remediations do not count against a scale-in', { plan: scaleIn, history: drained([2, 3, 4, 5, 6]) }],
  ['a node that has just vanished is not settling', { history: drained([11], 1) }],
])('%s', (_, given) => expect(failures(given)).toEqual([]));

test('only the default daily budget, and only with `giveBack`, leaves out a node that was given back', () => {
  const isDenied = (more: Partial<ActionHistoryEntry> = {}, limit = '{}', giveBack = true) => {
    const back = drained([2], hourMs - 1, {
      name: 'node.uncordon',
      planKind: 'give-back',
      outcome: 'succeeded',
      ...more,
    });
    const policy = policyWith({ nodeDisruption: limit }, `giveBack: ${giveBack}`);
    return failures({ policy, history: [...drained([2, 3, 4, 5, 6]), ...back] }).length > 0;
  };
  expect([isDenied(), isDenied({}, '{ perDay: 5 }'), isDenied({}, '{}', false)]).toEqual([false, true, true]);
  const others = [
    { outcome: 'failed' },
    { planKind: 'patch' },
    { atMs: noonMs - hourMs },
    { target: { kind: 'node', id: 'n8' } },
  ] as const;
  for (const more of others) expect(isDenied(more)).toBe(true);
});

describe('a group of 8 that the agent grew by 12', () => {
  const nodes = Array.from({ length: 20 }, (_, i) => i + 1);
  const withGone = (gone: number, order: Partial<ActionHistoryEntry> = {}): Case => ({
    size: 20,
    plan: scaleIn,
    members: Object.fromEntries(nodes.map((n) => [`n${n}`, {}])),
    history: [
      priorAction({
        name: 'node-group.grow',
        target: { kind: 'node-group', id: 'pool' },
        atMs: noonMs - dayMs + 1,
        outcome: 'succeeded',
        nodesAdded: 12,
        ...order,
      }),
      ...drained(nodes.slice(-gone), hourMs, { cause: 'planned-capacity' }),
    ],
  });
  const denied: Record<string, Case> = {
    'going below half of its earlier size': withGone(16),
    'more than a written value': { ...withGone(10), limit: '{ perDay: 10 }' },
    'more replacements': { ...withGone(10), plan: { ...scaleIn, kind: 'node-replacement' } },
    'credit for an order that failed': withGone(10, { outcome: 'failed' }),
    'credit for an order a day ago': withGone(10, { atMs: noonMs - dayMs }),
    'credit for another group': withGone(10, { target: { kind: 'node-group', id: 'other' } }),
  };
  verdicts('limits.nodeDisruption.perDay', 'GUARD_NODE_BUDGET', denied, {
    'giving back those and half of the rest': withGone(15),
  });
});
