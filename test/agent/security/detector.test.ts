import { expect, test } from 'vitest';
import { SecurityDetector } from '../../../agent/analyze/security/detector.ts';
import { SecurityHeartbeatMonitor } from '../../../agent/analyze/security/heartbeat-monitor.ts';
import { restoreSecurityBaseline, serializeSecurityBaseline } from '../../../agent/analyze/security/stored-baseline.ts';
import type { SecurityEvent } from '../../../model/security/event.ts';
import { acceptedLogin, failedLogin } from './events.ts';

const seen = (observedAtMs: number, event: SecurityEvent) =>
  ({
    kind: 'security',
    source: 'hosts',
    entity: { kind: 'node', id: 'web' },
    proof: 'kernel',
    observedAtMs,
    event,
  }) as const;

test('a flood of addresses takes bounded memory and does not evict the users', () => {
  const detector = new SecurityDetector();
  detector.take(seen(0, acceptedLogin('ann', '192.0.2.1')));
  const failure = failedLogin('root', '192.0.2.2');
  for (let one = 0; one < 45_000; one += 1)
    detector.take(seen(one, { ...failure, address: `2001:db8::${one.toString(16)}` } as SecurityEvent));
  expect(detector.vouched.guessing.size).toBeLessThan(40_010);
  expect(detector.vouched.guessing.usersAt('192.0.2.1', 45_000)).toEqual(['ann']);
});

test('a large egress volume is anomalous only to a new destination', () => {
  const detector = new SecurityDetector();
  const send = (atMs: number, destination: string, mebibytes: number) =>
    detector.take(seen(atMs, { type: 'egress', destination, bytes: mebibytes * 2 ** 20, unit: null })).length;
  const found = [
    send(0, '192.0.2.1', 1),
    send(60_000, '192.0.2.1', 50),
    send(61_000, '192.0.2.2', 60),
    send(62_000, '192.0.2.3', 200),
  ];
  expect(found).toEqual([0, 0, 0, 1]);
});

test('a source that stops its heartbeats is a warning after 5 min', () => {
  const silence = new SecurityHeartbeatMonitor();
  silence.receive(seen(0, { type: 'heartbeat' }), 0);
  expect([silence.warnings(300_000).length, silence.warnings(301_000).length]).toEqual([0, 1]);
});

test('a baseline of 0.2.0 opens, and keys and egress peaks survive a restart', () => {
  const [before, after] = [new SecurityDetector(), new SecurityDetector()];
  const login = { ...acceptedLogin('bob', '192.0.2.2', 'publickey'), key: 'SHA256:a' };
  const sent = (destination: string) => ({ type: 'egress', destination, bytes: 1e8, unit: null }) as const;
  restoreSecurityBaseline(
    before,
    '{"logins":[["192.0.2.1",{"atMs":0,"accounts":["ann"]}]],"requests":[],"destinations":[]}',
  );
  for (const event of [login, sent('192.0.2.8')]) before.take(seen(0, event));
  restoreSecurityBaseline(after, serializeSecurityBaseline(before));
  for (const event of [login, { type: 'heartbeat' } as const]) after.take(seen(2, event));
  const { guessing } = after.vouched;
  expect(guessing.usersAt('192.0.2.1', 2)).toEqual(['ann']);
  expect([0, 1, 2].map((atMs) => guessing.keys.hasOwnerLoggedIn('192.0.2.2', atMs))).toEqual([false, true, false]);
  expect(after.take(seen(60_000, sent('192.0.2.9')))).toEqual([]);
});
