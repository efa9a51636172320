import { expect, test } from 'vitest';
import type { Observation } from '../../model/observation.ts';
import { WatchedStack } from '../fixtures/task-stack/watch.ts';

/** A stack whose API is probed until the emergency stop is engaged. */
function probedStack() {
  const probe = { isGood: true, lastAtMs: 0 };
  const watched: WatchedStack = new WatchedStack({
    approvesAfterMs: 86_400_000,
    tamper(source, sent, nowMs): Observation[] {
      if (source !== 'docker' || watched.killSwitch.engaged() !== null) return sent;
      const period = { fromMs: Math.max(probe.lastAtMs, nowMs - 5_000), observedAtMs: nowMs };
      const counts = { good: Number(probe.isGood), bad: Number(!probe.isGood) };
      const measure = { name: 'probe:80/', source: 'probe', unit: 'probes' } as const;
      probe.lastAtMs = nowMs;
      return [
        ...sent,
        { kind: 'work', source, entity: { kind: 'workload', id: 'api' }, measure, ...period, ...counts },
      ];
    },
  });
  return { watched: watched.run(120), probe };
}

test('probes that the emergency stop has ended open no incident', () => {
  const { watched } = probedStack();
  watched.killSwitch.engage('drill');
  expect(watched.run(300).summary().incidents).toEqual([]);
});

test.each([
  ['the emergency stop ends them', true, 'open'],
  ['they succeed again', false, 'recovered'],
])('if %s (stopped: %s), an incident of failing probes is %s', (_, isStopped, state) => {
  const { watched, probe } = probedStack();
  probe.isGood = false;
  expect(watched.run(90).summary().incidents).toEqual(['open']);
  probe.isGood = true;
  if (isStopped) watched.killSwitch.engage('drill');
  expect(watched.run(420).summary().incidents).toEqual([state]);
});
