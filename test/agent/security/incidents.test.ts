import { expect, test } from 'vitest';
import { step } from '../../../agent/loop.ts';
import type { TrustLevel } from '../../../model/observation.ts';
import type { SecurityEvent } from '../../../model/security/event.ts';
import { FaultyCluster } from '../faulty-cluster.ts';
import { policyWith } from '../guard/fixture.ts';
import { acceptedLogin, addedToSudo, failedLogin, repeatEvent } from './events.ts';

const [attacker, scanner] = ['198.51.100.7', '203.0.113.9'];
const guesses = (address = attacker) => repeatEvent(12, () => failedLogin('ann', address));
const cpu = (unit: string, cores: number): SecurityEvent => ({ type: 'cpu-use', unit, cores });

class SecurityHarness extends FaultyCluster {
  send(events: readonly SecurityEvent[], trust: TrustLevel = 'engine'): this {
    const origin = {
      kind: 'security',
      source: 'engine',
      entity: { kind: 'node', id: 'node-1' },
      proof: 'kernel',
    } as const;
    for (const event of events) this.observe({ ...origin, observedAtMs: this.nowMs, event }, trust);
    return this.run(2);
  }

  spin(seconds: number): this {
    for (let second = 0; second < seconds; second += 2) this.send([cpu('spin.service', 0.9)]);
    return this;
  }

  subjects(): string[] {
    const all = [...this.agent.knowledge.signals.values()].flatMap((one) => one.condition?.security?.subjects ?? []);
    return [...new Set(all.filter(({ vouched }) => vouched).map(({ name }) => name))].sort();
  }

  accept(): this {
    const person = { id: Object.values(policyWith().people)[0]!.users[0]!, via: 'cli' } as const;
    const command = { type: 'accept', incidentId: this.incidents().at(-1)!.id, why: 'explained' } as const;
    step(this.agent, this.nowMs, [{ type: 'command', request: { idempotencyKey: 'a', person, command } }]);
    return this;
  }
}
const started = () => new SecurityHarness().run(4).send([cpu('ssh.service', 0.01)]);

test('password guessing lists its addresses, sends no page, and resolves when it stops', () => {
  const harness = started().send(guesses()).run(10).send(guesses(scanner)).run(10);
  expect(harness.incidents()).toMatchObject([{ severity: 4, causes: { 0: { kind: 'password-guessing' } } }]);
  expect(harness.subjects()).toEqual([attacker, scanner]);
  expect(harness.run(640).open()).toEqual([]);
  expect(harness.pages).toEqual([]);
});

test('guessing, a login, sudo membership and a miner are one SEV1 with a timeline', () => {
  const harness = started()
    .send(guesses())
    .run(10)
    .send([acceptedLogin('ann', attacker)])
    .run(4);
  harness.send([addedToSudo('ann')]).spin(40);
  expect(harness.incidents()).toMatchObject([{ severity: 1, causes: { 0: { kind: 'login-after-guessing' } } }]);
  expect(harness.subjects()).toEqual([attacker, 'ann', 'spin.service']);
  expect(harness.show()).toMatch(
    /12 failed logins.*ann logged in from.*added to the group sudo.*spin.service uses 0.90/s,
  );
  expect(harness.run(40).pages.join()).toContain('ann logged in from 198.51.100.7 after 12 failed attempts');
});

test('an unexplained login stays open through silence and a restart, until it is accepted', () => {
  const harness = started()
    .send([...guesses(), acceptedLogin('ann', attacker)])
    .run(700)
    .restart()
    .run(200);
  expect(harness.open()).toEqual(['login-after-guessing']);
  expect(harness.accept().run(30).open()).toEqual([]);
  expect(harness.incidents()).toHaveLength(1);
  expect(
    harness
      .send([...guesses(scanner), acceptedLogin('ann', scanner)])
      .run(4)
      .open(),
  ).toEqual(['login-after-guessing']);
});

test('pushed events are at most a SEV3, yield no trusted subjects, and cannot clear an address', () => {
  const harness = started()
    .send([...guesses(scanner), acceptedLogin('ann', scanner), acceptedLogin('bob', attacker)], 'pushed')
    .run(10);
  expect(harness.incidents()).toMatchObject([{ severity: 3, causes: { 0: { kind: 'login-after-guessing' } } }]);
  expect(harness.subjects()).toEqual([]);
  expect(harness.send(guesses()).run(4).subjects()).toEqual([attacker]);
});

test('guessing does not hide a crash on the same host', () => {
  const harness = started().send(guesses()).run(10).set('shop/web-1', { state: 'stopped', ready: false }).run(20);
  expect(harness.incidents().map(({ causes }) => causes[0]?.kind)).toEqual(['password-guessing', 'instance-crash']);
});

test('a new busy unit is an incident after a minute, and accepting it makes its level normal', () => {
  const harness = started().spin(50);
  expect(harness.open()).toEqual([]);
  expect(harness.spin(20).open()).toEqual(['unexplained-cpu']);
  expect(harness.accept().spin(120).open()).toEqual([]);
});
