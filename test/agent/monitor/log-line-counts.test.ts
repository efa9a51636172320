import { expect, test } from 'vitest';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { ingestLogLines } from '../../../agent/monitor/slis/ingest-log-lines.ts';
import { sliSettingsOf, slisSchema } from '../../../config/sli.ts';
import type { Observation } from '../../../model/observation.ts';
import { appPodStatus, webController, webPod } from '../../engines/kubernetes/failing-workload.ts';
import { inventoryOfObjects, secondsAgo } from '../../engines/kubernetes/objects.ts';

const nowMs = Date.parse(secondsAgo(0));
const agoMs = (seconds: number) => nowMs - 1_000 * seconds;
const source = 'kubernetes';

/** How long ago the counts end if one pod's log was read until 70 s ago, and the other's until 40 s ago. */
function countsEndAgoS(startedAgoS: number): number {
  const sliSettings = sliSettingsOf(slisSchema.parse([{ workload: 'shop/web', log: 'job done' }]));
  const monitor = createMonitor({ clusterId: 'test', sliSettings });
  const spec = { containers: [{ name: 'app' }] };
  const status = appPodStatus(true, { state: { running: { startedAt: secondsAgo(startedAgoS) } } });
  const pods = ['web-0', 'web-1'].map((name) => webPod(name, spec, status));
  const part = inventoryOfObjects({ statefulsets: [webController(spec)], pods });
  ingestObservations(monitor, nowMs, [{ kind: 'inventory', source, observedAtMs: nowMs, part }]);
  const logs = (part.instances ?? []).flatMap(({ id }, index): Observation[] => {
    const [about, untilS] = [{ source, entity: { kind: 'instance', id } } as const, index === 0 ? 70 : 40];
    const lines = Array.from({ length: 120 - untilS }, (_, second) => agoMs(120 - second));
    return [
      { ...about, kind: 'activity', observedAtMs: agoMs(untilS), logRead: { fromMs: agoMs(120) } },
      ...lines.map(
        (observedAtMs) => ({ ...about, kind: 'log', severity: 'info', text: 'job done', observedAtMs }) as const,
      ),
    ];
  });
  ingestObservations(monitor, nowMs, logs);
  ingestLogLines(monitor, nowMs);
  const ends = monitor.work.list().flatMap(({ id }) => monitor.work.steps(id, nowMs).map(({ toMs }) => toMs));
  return (nowMs - Math.max(...ends)) / 1_000;
}

test('a period is counted only when every replica has had its turn', () => {
  expect(countsEndAgoS(3_600)).toBe(70);
});

test('once a deploy has replaced the replicas, what was read of them is counted', () => {
  expect(countsEndAgoS(20)).toBe(40);
});
