import { describe, expect, test } from 'vitest';
import { ConsumerLagTracker } from '../../../collectors/shared/consumers/consumer-lag.ts';
import type { ConsumerGroup } from '../../../collectors/shared/consumers/facts.ts';
import { kafkaSettings } from '../../../engines/kafka/settings.ts';
import { PollingHarness } from '../../agent/polling-harness.ts';

const endAt = (second: number) => 10_000 + 20 * second;
const offsets = (committed: number, end: number, topic = 'orders', count = 3, more = {}) =>
  Array.from({ length: count }, (_, index) => ({ partition: `${topic}-${index}`, committed, end, ...more }));
const group = (all: ConsumerGroup['offsets'], more: Partial<ConsumerGroup> = {}): ConsumerGroup => {
  return { id: 'billing', state: 'Stable', hadMembers: true, offsets: all, ...more };
};
const committing = (everyS: number, second: number, more: Partial<ConsumerGroup> = {}, phaseS = 0) =>
  group(offsets(endAt(second - ((second + phaseS) % everyS)), endAt(second)), more);
const stoppedAt = (atS: number, second: number, state = 'Empty') =>
  second < atS
    ? committing(3, second)
    : group(offsets(endAt(atS), endAt(second), 'orders', 3, { firstRecent: 0 }), { state });

/** @param groupAt returns null if the group does not exist, undefined if its coordinator does not respond */
function watch(groupAt: (second: number) => ConsumerGroup | null | undefined, groups = {}) {
  const selection = kafkaSettings.parse({ brokers: ['kafka:9092'], groups }).groups;
  let lags = new ConsumerLagTracker(selection);
  const agent = new PollingHarness((second, nowMs) => {
    const one = groupAt(second);
    const listed = one && lags.query(nowMs).isWatched(one.id) ? [one] : [];
    const { samples, ...part } = lags.observe(listed, nowMs, one !== undefined);
    return { part, samples };
  });
  const restart = () => {
    lags = new ConsumerLagTracker(selection, JSON.parse(JSON.stringify(lags.toStored())));
    return agent.restart();
  };
  return { agent, restart };
}

const standalone = { state: 'Empty', hadMembers: false };
const assigned = new Set(['orders-0', 'orders-1', 'orders-2']);

test.each<[string, (second: number) => ConsumerGroup | null]>([
  ['commits every 60 s', (second) => committing(60, second)],
  ['commits every 180 s', (second) => committing(180, second)],
  ['commits every 180 s, first right after the start', (second) => committing(180, second, {}, 171)],
  ['commits every 180 s without members', (second) => committing(180, second, standalone)],
  [
    'has read all of a transactional topic',
    (second) => group(offsets(second < 90 ? 0 : 99, second < 90 ? 0 : 100, 'tx', 60)),
  ],
  ['is a console consumer that left', (second) => ({ ...stoppedAt(20, second), id: 'console-consumer-4711' })],
  ['read for 20 s under a name', (second) => (second < 60 ? null : stoppedAt(80, second))],
  [
    'read for 20 s and was killed',
    (second) => (second < 60 ? null : stoppedAt(80, second, second < 125 ? 'Stable' : 'Empty')),
  ],
  [
    'gave up a topic',
    (second) => group([...committing(3, second).offsets, ...offsets(5, endAt(second), 'old')], { assigned }),
  ],
  [
    'was abandoned long ago',
    (second) => group(offsets(5, endAt(second), 'orders', 3, { firstRecent: 9_000 }), { state: 'Empty' }),
  ],
  ['keeps two minutes behind', (second) => group(offsets(endAt(second - 120), endAt(second)))],
])('a group that %s raises no incident', (_, groupAt) => {
  const { agent, restart } = watch(groupAt);
  agent.run(900);
  expect(restart().run(600).incidents()).toEqual([]);
});

test('a new standalone group that committed once is shown without a page, until it commits again', () => {
  const once = (second: number) => group(offsets(endAt(second < 900 ? 60 : second), endAt(second)), standalone);
  const { agent, restart } = watch((second) => (second < 60 ? null : once(second)));
  expect(agent.run(360).incidents()).toEqual([]);
  expect(agent.run(120).incidents()).toMatchObject([{ severity: 4, causes: [{ kind: 'consumer-stopped-early' }] }]);
  expect(restart().run(300).resolutions()).toEqual(['open']);
  expect(agent.run(300).resolutions()).toEqual(['recovered']);
  expect(JSON.stringify(agent.records)).toContain('"advisory":true');
});

describe('a dead consumer', () => {
  const stalled = { severity: 3, resolvedAtMs: null, causes: [{ kind: 'consumer-stall' }] };

  test('stays an open incident until it catches up, despite baseline drift and agent restarts', () => {
    const back = (second: number) =>
      group(offsets(Math.min(endAt(second), endAt(450) + 200 * (second - 3_000)), endAt(second)));
    const { agent, restart } = watch((second) => (second < 3_000 ? stoppedAt(450, second) : back(second)));
    expect(agent.run(450 + 39).incidents()).toMatchObject([stalled]);
    agent.run(1_200);
    expect(
      restart()
        .run(3_000 - agent.second)
        .incidents(),
    ).toMatchObject([stalled]);
    expect(agent.run(120).incidents()).toMatchObject([{ pendingRecovery: expect.stringContaining('queue.depth') }]);
    expect(restart().run(30).resolutions()).toEqual(['open']);
    expect(agent.run(240).resolutions()).toEqual(['recovered']);
  });

  test('that still has members is detected in the one partition where it hangs', () => {
    const hung = (second: number) => offsets(endAt(Math.min(120, second)), endAt(second), 'refunds', 1);
    const { agent } = watch((second) => group([...committing(3, second).offsets, ...hung(second)]));
    const causes = [{ kind: 'partition-stuck' }, { kind: 'consumer-stall' }];
    expect(agent.run(120 + 69).incidents()).toMatchObject([{ ...stalled, causes }]);
    expect(JSON.stringify(agent.records)).toContain('"stalled":1,"partitions":4');
  });

  test('that commits every 180 s is found after two missed commits', () => {
    const { agent } = watch((second) => group(offsets(endAt(Math.min(900, second - (second % 180))), endAt(second))));
    expect(agent.run(900 + 360).incidents()).toEqual([]);
    expect(agent.run(30).incidents()).toMatchObject([stalled]);
  });

  test.each([
    ['it had read recent records', { firstRecent: 9_000 }, {}],
    ['it is named in the settings', { firstRecent: 9_900 }, { include: ['*', 'billing'] }],
  ])('that died before the agent started is detected if %s', (_, history, groups) => {
    const dead = (second: number) => group(offsets(9_500, endAt(second), 'orders', 3, history), { state: 'Empty' });
    expect(watch(dead, groups).agent.run(45).incidents()).toMatchObject([stalled]);
  });

  test('with a declared interval is found after one and a half of it', () => {
    const { agent } = watch((second) => stoppedAt(60, second), { commitsEvery: { 'bill*': '10m' } });
    expect(agent.run(60 + 890).incidents()).toEqual([]);
    expect(agent.run(30).incidents()).toMatchObject([stalled]);
  });

  test('that died before the agent started is found later if it committed as a job does', () => {
    const history = { firstRecent: 9_000, lacksEpoch: true };
    const { agent } = watch((second) => group(offsets(9_500, endAt(second), 'orders', 3, history), { state: 'Empty' }));
    expect(agent.run(300).incidents()).toEqual([]);
    expect(agent.run(30).incidents()).toMatchObject([stalled]);
  });

  test('that is excluded raises nothing', () => {
    expect(
      watch((second) => stoppedAt(60, second), { exclude: ['bill*'] })
        .agent.run(300)
        .incidents(),
    ).toEqual([]);
  });

  test('stays open while its coordinator is unreadable, and closes as removed when the group is deleted', () => {
    const { agent, restart } = watch((second) =>
      second < 200 ? stoppedAt(60, second) : second < 1_500 ? undefined : null,
    );
    agent.run(900);
    expect(restart().run(500).resolutions()).toEqual(['open']);
    expect(agent.run(180).resolutions()).toEqual(['removed']);
  });

  test('that was accepted opens no new incident as its lag grows, until it recovers and dies again', () => {
    const { agent, restart } = watch((second) => stoppedAt(second < 1_500 ? 60 : 1_800, second));
    agent.run(200).accept('INC-0001');
    agent.run(600);
    expect(restart().run(900).resolutions()).toEqual(['accepted']);
    expect(agent.run(200).resolutions()).toEqual(['accepted', 'open']);
  });
});
