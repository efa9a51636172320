import { describe, expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import type { ClusterFacts } from '../../../agent/guard/facts.ts';
import { entitiesUnderInvestigation } from '../../../agent/guard/security-facts.ts';
import type { ActionName, ActionSpec } from '../../../model/actions.ts';
import type { Inventory, Veto } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import type { SecuritySubject } from '../../../model/security/causes.ts';
import type { Containment, ContainmentHost } from '../../../model/security/containment.ts';
import type { Signal } from '../../../model/signal.ts';
import {
  actionOn,
  noonMs,
  planFor,
  policyOf,
  priorAction,
  testApproval,
  testCluster,
  testFacts,
  testStep,
} from './fixture.ts';

const node = { kind: 'node', id: 'node-1' } as const;
const block = (...addresses: string[]) => actionOn('traffic.block-address', node.id, { addresses, forMs: 3_600_000 });
const lock = (account: string) => actionOn('account.lock', node.id, { account });
const throttle = (id: string) => actionOn('instance.throttle', id, { unit: 'app.service', cpuCores: 0.05 });
const isolate = (id: string) => actionOn('instance.isolate', id);
const stranger = block('203.0.113.9');

const named =
  'traffic.block-address, instance.throttle, instance.isolate, account.lock, account.unlock, instance.restart, node.reboot';

interface Case {
  readonly actions?: string;
  readonly head?: string;
  readonly mode?: 'guarded';
  readonly host?: Partial<ContainmentHost>;
  readonly subject?: Partial<SecuritySubject>;
  readonly unknownNodeIds?: string[];
  readonly inventory?: Partial<Inventory>;
  readonly facts?: Partial<ClusterFacts>;
  readonly plan?: Partial<Plan>;
  readonly isApproved?: true;
}

function subjectsFor({ name, target, params }: ActionSpec): Omit<SecuritySubject, 'vouched'>[] {
  if ('addresses' in params) return params.addresses.map((one) => ({ kind: 'address', name: one, entity: target }));
  if ('account' in params) return [{ kind: 'account', name: params.account, entity: target }];
  const isPod = name === 'instance.isolate';
  return [{ kind: isPod ? 'pod' : 'unit', name: isPod ? `shop/${target.id}` : 'app.service', entity: target }];
}

const undos: Partial<Record<ActionName, ActionName>> = { 'account.lock': 'account.unlock' };

/** The verdict, as `EFFECT RULE`, on a playbook's plan that saves evidence and then takes the action. */
function answer(action: ActionSpec, given: Case = {}): string {
  const own = { nodeId: node.id, enabled: [], addresses: ['10.0.0.1'], infrastructure: ['10.0.0.254'] };
  const containmentHosts = [
    { ...own, agentAddress: '198.51.100.1', agentAccount: 'agent', ...given.host },
    { ...own, nodeId: 'node-2', agentAddress: '2001:db8::1', agentAccount: 'agent' },
  ];
  const inventory = testCluster({ containmentHosts, ...given.inventory });
  const policy = policyOf(`{ version: 1, name: t, mode: autonomous, timezone: UTC, ${given.head ?? ''}
    people: { oncall: { users: ["unix:maria"] } },
    rules: [{ id: named, effect: auto, actions: [${given.actions ?? named}], why: t }] }`);
  const undo = undos[action.name] ? ({ ...action, name: undos[action.name] } as ActionSpec) : null;
  const save = testStep({ name: 'evidence.save-host', target: action.target, params: {} }, { id: 'evidence' });
  const steps = [...(/restart|reboot|unlock/.test(action.name) ? [] : [save]), testStep(action, { undo })];
  const containment = {
    subjects: subjectsFor(action).map((one) => ({ ...one, vouched: true, ...given.subject })),
    members: { known: ['10.0.0.1', '10.0.0.2'], unknownNodeIds: given.unknownNodeIds ?? [] },
  };
  const { effect, rule } = decideVerdict({
    plan: planFor([action], inventory, { steps, cooldownMs: 10_000, ...given.plan }),
    purpose: 'apply',
    facts: testFacts({ inventory, containment, ...given.facts }),
    policy,
    mode: given.mode ?? 'autonomous',
    nowMs: noonMs,
    approval: given.isApproved ? testApproval() : null,
  });
  return `${effect} ${rule}`;
}

const contained = (kind: Containment['kind'], id: string, name = id): Containment => ({
  kind,
  entity: kind === 'block' ? node : { kind: 'instance', id },
  name,
  isInForce: true,
});
const inForce = (...containments: Containment[]) => ({ inventory: { containments } });
const proposed = (source: 'person' | 'mcp' | 'model') => ({
  plan: { proposal: { source, by: null, reason: null, steps: [], clears: [] } },
  isApproved: true as const,
});
const settings = (text: string) => ({ head: `containment: { ${text} },` });
const veto = { by: 'k', code: 'DISRUPTION_BUDGET', instanceId: 'worker-1', of: node, values: {} } as const;
const [passes, unfounded, isProtected] = ['auto named', 'deny containment.evidence', 'deny containment.protected'];

describe('containment', () => {
  test.each([stranger, throttle('worker-1'), isolate('worker-1'), lock('ann')])(
    '$name needs an explicit rule, trusted evidence that is saved first, and a playbook',
    (action) => {
      const isApproved = true;
      expect(answer(action, { isApproved })).toBe(passes);
      expect(answer(action, { isApproved, actions: '"*"', head: 'actionCatalogue: 3,' })).toBe('deny default');
      const wrong: Case[] = [
        { subject: { vouched: false } },
        { subject: { name: 'another' } },
        { subject: { kind: 'api-user' } },
        { subject: { entity: { kind: 'node', id: 'node-2' } } },
        { plan: { trust: 'pushed' } },
        { plan: { steps: [testStep(action)] } },
        ...(['person', 'mcp', 'model'] as const).map(proposed),
      ];
      expect(wrong.map((given) => answer(action, { isApproved, ...given }))).toEqual(wrong.map(() => unfounded));
    },
  );

  test.each<[string, ActionSpec, Case, string]>([
    ['an IPv6 stranger', block('2001:db8::9'), {}, passes],
    ['loopback', block('127.0.0.2'), {}, isProtected],
    ['IPv6 loopback', block('::1'), {}, isProtected],
    ['the agent', block('203.0.113.9', '198.51.100.1'), {}, isProtected],
    ['the agent as another host sees it', block('2001:db8::1'), {}, isProtected],
    ['the agent in another spelling', block('::ffff:198.51.100.1'), {}, 'deny parameters'],
    ['a range', block('203.0.113.0/24'), {}, 'deny parameters'],
    ['a member', block('10.0.0.2'), {}, isProtected],
    ['the gateway', block('10.0.0.254'), {}, isProtected],
    ['the last address of a listed network', stranger, settings('neverBlock: [203.0.113.8/31]'), isProtected],
    ['the address before a listed network', stranger, settings('neverBlock: [203.0.113.10/31]'), passes],
    ['an unknown address of the agent', stranger, { host: { agentAddress: null } }, isProtected],
    ['an unknown address of a node', stranger, { unknownNodeIds: ['node-3'] }, isProtected],
    [
      'the same with the cluster’s networks',
      stranger,
      { unknownNodeIds: ['node-3'], ...settings('clusterNetworks: [10.0.0.0/8]') },
      passes,
    ],
    ['an address in the cluster’s networks', block('10.9.9.9'), settings('clusterNetworks: [10.0.0.0/8]'), isProtected],
    [
      'the last block under the cap',
      stranger,
      { ...inForce(contained('block', '192.0.2.1')), ...settings('blocksMax: 2') },
      passes,
    ],
    [
      'one block over the cap',
      stranger,
      { ...inForce(contained('block', '192.0.2.1')), ...settings('blocksMax: 1') },
      'deny containment.blocksMax',
    ],
    ['a block that is too long', stranger, settings('blockFor: 59m'), 'deny containment.blocksMax'],
    ['a lock without an approval', lock('ann'), {}, 'ask named'],
    ['the same in mode guarded', lock('ann'), { mode: 'guarded' }, 'ask named'],
    ['root', lock('root'), { isApproved: true }, isProtected],
    ['the agent’s account', lock('agent'), { isApproved: true }, isProtected],
    ['an unknown account of the agent', lock('ann'), { isApproved: true, host: { agentAccount: null } }, isProtected],
    ['a listed account', lock('ann'), { isApproved: true, ...settings('neverLock: [ann]') }, isProtected],
    ['an option as an account', lock('-r'), {}, 'deny parameters'],
    ['an unlock by an operator', actionOn('account.unlock', node.id, { account: 'ann' }), proposed('person'), passes],
    [
      'an unlock by an MCP client',
      actionOn('account.unlock', node.id, { account: 'ann' }),
      proposed('mcp'),
      'deny containment.proposal',
    ],
  ])('%s', (_, action, given, expected) =>
    expect(answer(action, given).replace('ask mode', 'ask named')).toBe(expected),
  );

  test.each([throttle, isolate])(
    'quorum, capacity and vetoes apply, and contained instances count as unavailable',
    (contain) => {
      expect(answer(contain('broker-1'))).toBe(passes);
      expect(answer(contain('broker-1'), inForce(contained('isolation', 'broker-2')))).toBe('deny limits.keepQuorum');
      expect(answer(contain('gateway-1'))).toBe('deny limits.keepHealthy');
      const gone = [2, 3, 4].map((number) => contained('throttle', `worker-${number}`));
      expect(answer(contain('worker-1'), inForce(...gone.slice(1)))).toBe(passes);
      expect(answer(contain('worker-1'), inForce(...gone))).toBe('deny limits.keepHealthy');
      expect(answer(contain('worker-1'), { inventory: { objections: [veto] } })).toBe('deny objections');
    },
  );

  test('the only replica of a workload may be isolated only if the workload is known to serve no traffic', () => {
    const workloads = testCluster().workloads.map((one) => ({ ...one, carriesNoService: true as const }));
    const unserved = { inventory: { workloads } };
    expect(answer(isolate('gateway-1'), unserved)).toBe(passes);
    expect(answer(isolate('gateway-1'))).toBe('deny limits.keepHealthy');
    expect(answer(actionOn('instance.restart', 'gateway-1'), unserved)).toBe('deny limits.keepHealthy');
    const of = { kind: 'workload', id: 'gateway' } as const;
    const vetoing = (code: Veto['code']) => ({
      inventory: { workloads, objections: [{ ...veto, code, instanceId: 'gateway-1', of }] },
    });
    expect(answer(isolate('gateway-1'), vetoing('NOT_REPEATABLE'))).toBe(passes);
    expect(answer(isolate('gateway-1'), vetoing('DO_NOT_DISRUPT'))).toBe('deny objections');
    expect(answer(actionOn('instance.restart', 'gateway-1'), vetoing('NOT_REPEATABLE'))).toBe('deny objections');
    const gone = { inventory: { workloads, containments: [contained('isolation', 'broker-2')] } };
    expect(answer(isolate('broker-1'), gone)).toBe('deny limits.keepQuorum');
  });

  test('address blocks do not use the change budget, but throttles do', () => {
    const history = (name: ActionName) => ({
      facts: {
        history: [1, 2, 3, 4, 5, 6].map((number) =>
          priorAction({ name, target: node, decisionId: `D-${90 + number}` }),
        ),
      },
    });
    expect(answer(stranger, history('traffic.block-address'))).toBe(passes);
    expect(answer(actionOn('instance.restart', 'worker-1'), history('traffic.block-address'))).toBe(passes);
    expect(answer(throttle('worker-1'), history('instance.throttle'))).toBe('deny limits.changeBudget.perCluster');
  });

  test.each<[string, ActionSpec, boolean, string]>([
    ['unexplained-cpu', actionOn('instance.restart', 'worker-1'), true, 'ask containment.keepEvidence'],
    ['unexplained-cpu', actionOn('node.reboot', 'node-1'), true, 'ask containment.keepEvidence'],
    ['unexplained-cpu', actionOn('instance.restart', 'worker-2'), true, passes],
    ['unexplained-cpu', actionOn('instance.restart', 'worker-1'), false, passes],
    ['password-guessing', actionOn('instance.restart', 'worker-1'), true, passes],
  ])(
    'with evidence of %s, a restart needs approval only if it would destroy trusted evidence of an intrusion (%#)',
    (type, action, vouched, expected) => {
      const subjects = [{ kind: 'pod', name: 'shop/worker-1', entity: { kind: 'instance', id: 'worker-1' }, vouched }];
      const raised = [{ condition: { type, security: { subjects } } }] as unknown as Signal[];
      const answered = answer(action, {
        facts: { underInvestigation: entitiesUnderInvestigation(raised, testCluster()) },
      });
      expect(answered).toBe(expected);
    },
  );
});

test('a destination is blocked only by its own action, and never in a private range', () => {
  const given = { actions: `${named}, traffic.block-destination`, subject: { kind: 'destination' } } as const;
  const to = (address: string) =>
    actionOn('traffic.block-destination', node.id, { addresses: [address], forMs: 1_000 });
  expect(answer(stranger, given)).toBe('deny containment.evidence');
  expect(answer(to('192.168.0.9'), given)).toBe('deny containment.protected');
  expect(answer(to('192.169.0.9'), given)).toBe('ask containment.askForDestinations');
  expect(answer(block('192.168.0.9'))).toMatch(/^auto/);
});
