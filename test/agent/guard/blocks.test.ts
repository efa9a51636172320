import { expect, test } from 'vitest';
import { createAgentState } from '../../../agent/agent-state.ts';
import { canSelfApprove, withOwnUnblock } from '../../../agent/guard/approval-need.ts';
import { evaluatePlan } from '../../../agent/guard/guard.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { SecurityEvent } from '../../../model/security/event.ts';
import { parseProposalSteps } from '../../../views/proposal-steps.ts';
import { FaultyCluster } from '../faulty-cluster.ts';
import { acceptedLogin, failedLogin, repeatEvent } from '../security/events.ts';
import { actionOn, planFor, policyOf, testApproval, testCluster } from './fixture.ts';

const [bastion, scanner] = ['203.0.113.7', '2001:db8::9'];
const [block, unblock, destination] = [
  'traffic.block-address',
  'traffic.unblock-address',
  'traffic.block-destination',
] as const;
const rule = (effect: string, ...actions: string[]) =>
  `{ id: r-${effect}, effect: ${effect}, actions: [${actions}], why: t }`;
const usual = rule('auto', block, unblock, 'person.page');
const policy = ({
  rules = usual,
  containment = '',
  oncall = 'users: ["unix:maria"]',
  approval = 'ownUnblock: true',
} = {}) =>
  policyOf(`{ version: 1, name: t, mode: guarded, timezone: UTC, people: { oncall: { ${oncall} }, dev: { users: ["unix:dev"] } },
    approval: { from: [oncall], ${approval} }, containment: { clusterNetworks: [10.9.0.0/16], ${containment} }, rules: [${rules}] }`);

/** The real loop over a host whose firewall does what it is told. */
class Firewall extends FaultyCluster {
  readonly blocked = new Set<string>();

  constructor(settings: Parameters<typeof policy>[0] = {}) {
    const actions = [block, unblock, destination, 'evidence.save-host', 'person.page'] as const;
    super({
      integrations: [{ name: 'engine', trust: 'engine', owns: ['cluster', 'instance', 'workload', 'node'], actions }],
    });
    this.agent = createAgentState(this.agent.options, policy(settings));
    this.send([{ type: 'heartbeat' }]);
  }

  send(events: readonly SecurityEvent[], seconds = 40): this {
    const entity = { kind: 'node', id: 'node-1' } as const;
    for (const event of events)
      this.observe({ kind: 'security', source: 'engine', entity, proof: 'kernel', observedAtMs: this.nowMs, event });
    const host = {
      nodeId: entity.id,
      enabled: ['block'],
      addresses: [],
      infrastructure: [],
      agentAddress: '10.9.0.1',
      agentAccount: 'a',
    } as const;
    for (let second = 0; second < seconds; second += 2) {
      for (const one of this.records)
        if (one.type === 'action' && one.ok && 'addresses' in one.spec.params)
          for (const address of one.spec.params.addresses)
            this.blocked[one.spec.name === unblock ? 'delete' : 'add'](address);
      this.more = {
        containmentHosts: [host],
        containments: [...this.blocked].map((name) => ({ kind: 'block', entity, name, isInForce: true })),
      };
      this.run(2);
    }
    return this;
  }

  get last() {
    return [...this.agent.knowledge.decisions.values()].findLast(
      ({ plan }) => plan.steps[0]!.action.name !== 'person.page',
    )!;
  }

  approve(): this {
    const { decisionId, planHash } = this.last.plan;
    return this.submit('unix:maria', { type: 'answer', answer: 'approve', decisionId, planHash, reason: null }).send(
      [],
    );
  }
}

const guesses = [bastion, scanner].flatMap((address) => repeatEvent(9, () => failedLogin('root', address)));
const past = (address: string): SecurityEvent => ({
  type: 'past-login',
  address,
  account: 'ann',
  key: 'known',
  atMs: Number.MAX_SAFE_INTEGER,
});
const withKey = (key: string) => ({ ...acceptedLogin('ann', bastion, 'publickey'), key });
const blockedBoth = (settings = {}) => new Firewall(settings).send([past('192.0.2.1'), ...guesses]);

test('a past login protects its address, and the block of another is announced once', () => {
  const host = new Firewall().send([past(bastion), ...guesses]);
  expect([...host.blocked]).toEqual([scanner]);
  expect(host.pages).toEqual([expect.stringContaining(`--step ${unblock}:node-1:ADDRESS`)]);
});

test('only a key that was known before the block lifts it, and only for its address', () => {
  const host = blockedBoth()
    .send([withKey('new')])
    .send([withKey('new'), acceptedLogin('ann', bastion)]);
  expect(host.blocked.size).toBe(2);
  expect([...host.send([withKey('known')]).blocked]).toEqual([scanner]);
  expect(host.last.outcome?.result).toBe('succeeded');
  const codes = (action: ActionSpec) => {
    const plan = { ...host.last.plan, steps: [{ ...host.last.plan.steps[0]!, action }] };
    return evaluatePlan(host.agent, plan, 'apply', host.nowMs)!
      .checks.filter(({ effect }) => effect === 'deny')
      .map(({ code }) => code);
  };
  expect(codes(actionOn(unblock, 'node-1', { addresses: [bastion, scanner] }))).toContain('GUARD_GIVE_BACK');
  expect(codes(actionOn(unblock, 'node-2', { addresses: [bastion] }))).toContain('GUARD_GIVE_BACK');
});

test('an address that guessed a password stays blocked, whatever key it has found', () => {
  expect(
    blockedBoth()
      .send([acceptedLogin('root', bastion)])
      .send([withKey('known')]).blocked.size,
  ).toBe(2);
});

test('lifting needs a rule, and waits for the approval that the rule asks for', () => {
  expect(blockedBoth({ rules: rule('auto', block) }).send([withKey('known')]).blocked.size).toBe(2);
  const host = blockedBoth({ rules: `${rule('auto', block)}, ${rule('ask', unblock)}` }).send([withKey('known')]);
  expect(host.blocked.size).toBe(2);
  expect([...host.approve().blocked]).toEqual([scanner]);
});

const granted = { rules: rule('auto', destination, unblock, 'person.page') };
const unattended = { ...granted, containment: 'askForDestinations: false' };
const transfer = (to: string): SecurityEvent[] => [{ type: 'egress', destination: to, bytes: 25e6, unit: null }];

test.each([
  [bastion, {}],
  [bastion, { ...unattended, rules: usual }],
  ['172.31.255.1', unattended],
  ['fd00::5', unattended],
])('a transfer to %s only pages under %j', (to, settings) => {
  const host = new Firewall(settings).send(transfer(to), 120);
  expect([host.open(), host.actions, host.pages.length]).toEqual([['unusual-egress'], [], 1]);
});

test('a granted destination block asks unless the policy says otherwise, and no login lifts it', () => {
  const host = new Firewall(granted).send([past('192.0.2.1'), ...transfer(bastion)]);
  expect(host.last.verdict).toMatchObject({ effect: 'ask', rule: 'containment.askForDestinations' });
  expect([...host.approve().send([withKey('known')]).blocked]).toEqual([bastion]);
  expect([...new Firewall(unattended).send(transfer('172.32.0.1')).blocked]).toEqual(['172.32.0.1']);
});

test.each([
  [{}, [unblock], true],
  [{}, [unblock, 'node.cordon'], false],
  [{ approval: '' }, [unblock], false],
  [{ oncall: 'users: ["unix:maria", "unix:bob"]' }, [unblock], false],
  [{ oncall: 'users: ["unix:maria"], slackGroup: S012AB3CD' }, [unblock], false],
  [{ oncall: 'users: ["unix:maria"], oidcGroup: sre' }, [unblock], false],
] as const)('under %j, the proposer of %j may approve: %s', (settings, names, may) => {
  const request = testApproval({ need: policy().approval, requestedBy: { id: 'unix:maria', via: 'cli' } });
  const plan = planFor(
    names.map((name) => actionOn(name, 'node-1', { addresses: [bastion] })),
    testCluster(),
  );
  expect(withOwnUnblock(request, plan, policy(settings)).isOwnUnblock ?? false).toBe(may);
  // The policy may change while the request is open.
  expect(canSelfApprove(withOwnUnblock(request, plan, policy()), policy(settings))).toBe(may);
});

test('an IPv6 address can be named in an unblock', () => {
  expect(parseProposalSteps([`${unblock}:node-1:${scanner}`], [])).toMatchObject({
    steps: [{ target: 'node-1', value: scanner }],
  });
});
