import { assert, expect, test } from 'vitest';
import { openIncidents } from '../../../../agent/knowledge/incident-queries.ts';
import { briefCharsMax } from '../../../../agent/plan/brief/brief.ts';
import { incidentBriefOf } from '../../../../agent/plan/brief/incident-brief.ts';
import type { Observation } from '../../../../model/observation.ts';
import { resourceType } from '../../../../model/prediction/resource.ts';
import { Crowd } from '../../../fixtures/task-stack/crowd.ts';
import type { WatchedStack } from '../../../fixtures/task-stack/watch.ts';
import { breakApi, never, nobodyAnswers, start } from '../moves-fixture.ts';

function briefOfLeading({ shell: { agent }, kernel }: WatchedStack) {
  const [incident] = openIncidents(agent.knowledge);
  assert(incident);
  return incidentBriefOf(agent, incident, { mayRead: () => true }, kernel.nowMs());
}

test('among 1,000 workloads, the brief holds the locked database and the one of its 330 clients that was just changed', () => {
  const crowd = new Crowd(1_000);
  const watched = start({ tamper: crowd.tamper, countsWork: true, ...nobodyAnswers });
  const nowMs = watched.kernel.nowMs();
  for (let number = 1; number < 200; number += 5) crowd.release(number, nowMs - 3_000_000 + 10_000 * number);
  crowd.release(777, nowMs);
  watched.stack.isLocked = true;
  const { text, menu } = briefOfLeading(watched.run(150));
  expect(text.length).toBeLessThanOrEqual(briefCharsMax);
  for (const id of ['db', 'worker', 'service-777'])
    expect(text).toMatch(new RegExp(`^\\[\\d+\\] ${id}: \\d of \\d ready`, 'm'));
  expect(text).toContain('service-777 updated by deployer');
  expect(menu).toContainEqual(expect.objectContaining({ action: 'restart', target: 'workload/service-777' }));
});

test('a repair that was tried is shown with its result', () => {
  const watched = start({ countsWork: true });
  breakApi(watched, never);
  expect(briefOfLeading(watched.run(600)).text).toMatch(
    /Tried .* ago: \w+\.restart api.*Result: (FAILED|INCONCLUSIVE)/,
  );
});

test('a predicted failure has a brief that says what runs out and when, and a menu', () => {
  let usedAt = (_nowMs: number) => 10;
  const tamper = (source: string, sent: Observation[], observedAtMs: number): Observation[] => {
    const reading = { kind: 'resource', source, observedAtMs, entity: { kind: 'instance', id: 'api-1' } } as const;
    const usage = {
      type: resourceType('descriptors'),
      part: null,
      role: 'usage',
      used: usedAt(observedAtMs),
      limit: 151,
    } as const;
    return source === 'prometheus' ? [...sent, { ...reading, ...usage }] : sent;
  };
  const watched = start({ tamper, ...nobodyAnswers });
  const sinceMs = watched.kernel.nowMs();
  usedAt = (nowMs) => 10 + (nowMs - sinceMs) / 4_000;
  const { text, menu } = briefOfLeading(watched.run(480));
  expect(text).toMatch(/forecast: api-1 will run out of .* in about \d/);
  expect(menu).toContainEqual(expect.objectContaining({ action: 'restart', target: expect.stringMatching(/\/api/) }));
});
