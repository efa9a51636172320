import { expect, test } from 'vitest';
import { addClusterEvent, eventsAbout } from '../../../agent/monitor/event-queues.ts';
import { InstanceCountBaseline } from '../../../agent/monitor/instance-count-baseline.ts';
import { pruneEvents } from '../../../agent/monitor/prune-events.ts';
import type { ClusterEvent } from '../../../model/observation.ts';

test('the events of an entity follow those that arrive late and those that expire', () => {
  const monitor = { events: [] as ClusterEvent[], baseline: new InstanceCountBaseline() };
  const add = (id: string, observedAtMs: number) =>
    addClusterEvent(monitor, {
      ...{ kind: 'event', source: 'engine', name: 'instance.died', attributes: {} },
      entity: { kind: 'instance', id },
      observedAtMs,
    });
  const timesOf = (id: string) => eventsAbout(monitor, id).map(({ observedAtMs }) => observedAtMs);
  add('web-1', 10);
  add('web-2', 20);
  add('web-1', 40);
  expect(timesOf('web-1')).toEqual([10, 40]);
  pruneEvents(monitor.events, 35, 50);
  add('web-1', 30);
  expect(timesOf('web-1')).toEqual([30, 40]);
  pruneEvents(monitor.events, 15, 50);
  expect([timesOf('web-1'), timesOf('web-2')]).toEqual([[40], []]);
});
