import { describe, expect, test } from 'vitest';
import { readSli } from '../../../agent/analyze/slis/read-sli.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { sliSettingsOf, slisSchema } from '../../../config/sli.ts';
import type { Observation } from '../../../model/observation.ts';
import { type ActivitySetup, hangWorkers, watchActivity } from '../../fixtures/task-stack/logged-activity.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';

const accessLog = { workload: 'api', name: 'access-log', trusted: true };
const jobLine = { workload: 'worker', log: 'invoice 17 rendered' };

/** Only logs show the work of this stack. Nobody approves. */
function watch(entries: object[] = [accessLog, jobLine], setup: ActivitySetup = {}) {
  const added = { lines: [] as [instance: string, text: string][] };
  const watched = watchActivity({
    policy: presetPolicy('autonomous@2'),
    sliSettings: sliSettingsOf(slisSchema.parse(entries)),
    tamper: (source, sent, observedAtMs) => [
      ...sent,
      ...(source === 'docker' ? added.lines : []).map(
        ([id, text]): Observation => ({
          ...{ kind: 'log', source, observedAtMs, severity: 'unknown', text },
          entity: { kind: 'instance', id },
        }),
      ),
    ],
    ...setup,
  });
  const stateOf = (id: string) => {
    const { monitor } = watched.shell.agent;
    const scope = { monitor, topology: topologyOf(monitor.inventory!), nowMs: watched.kernel.nowMs() };
    const { state, reason } = readSli(scope, monitor.work.list().find((sli) => sli.id === id)!);
    return state === 'bad' ? reason : state;
  };
  return Object.assign(watched.run(240), { added, stateOf });
}

const request = (status: number) => `10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "POST /invoices HTTP/1.1" ${status} 12`;
const times = (count: number, instance: string, text: string) => Array(count).fill([instance, text]);

describe('a trusted log line', () => {
  test('lets hung workers be restarted with nobody awake, and confirms the repair', () => {
    const watched = watch();
    expect(watched.stateOf('worker:log-line')).toBe('good');
    hangWorkers(watched);
    const { actions, outcomes } = watched.run(300).summary();
    expect([actions.length, outcomes]).toEqual([3, ['succeeded']]);
    expect(watched.records.find(({ type }) => type === 'outcome')).toMatchObject({ verifiedBy: 'work' });
    expect(watched.records.filter(({ type }) => type === 'call')).toEqual([]);
  });

  test.each([
    [0, 'succeeded'],
    [14, 'inconclusive'],
    [20, 'inconclusive'],
  ])('has been back for %i s when a restart is approved, which has then %s', (backS, result) => {
    const watched = watch(undefined, { policy: presetPolicy('ask@2'), approvesAfterMs: 120_000 });
    hangWorkers(watched);
    for (let waitedS = 0; waitedS < 400 && !watched.records.some(({ type }) => type === 'approval'); waitedS += 1)
      watched.run(1);
    watched.run(120 - backS);
    watched.stack.depth = 0;
    if (backS > 0) watched.stack.deaf.clear();
    expect(watched.run(300).summary().outcomes).toEqual([result]);
  });

  test('allows nothing unattended if it is not listed', () => {
    const watched = watch([]);
    hangWorkers(watched);
    expect(watched.run(300).actions).toEqual([]);
    expect(watched.records.some(({ type }) => type === 'call')).toBe(true);
  });

  test('is not bad in a lull', () => {
    const watched = watch();
    watched.stack.jobsPerS = 0;
    expect([watched.run(400).stateOf('worker:log-line'), watched.summary().incidents]).toEqual(['unknown', []]);
  });

  test('is not made bad in a lull by requests that are only logged, where the engine reports traffic', () => {
    const watched = watch();
    watched.stack.jobsPerS = 0;
    watched.added.lines = times(5, 'api-1', request(200));
    expect([watched.run(400).stateOf('worker:log-line'), watched.actions]).toEqual(['unknown', []]);
  });

  test('is not good while half of its lines are missing', () => {
    const watched = watch([accessLog, jobLine], { jobsPerS: 3 });
    watched.more.jobLine = (job) => (job % 2 === 0 ? `INFO invoice ${job} rendered` : null);
    expect(watched.run(70).stateOf('worker:log-line')).toBe('unknown');
  });
});

describe('a trusted access log', () => {
  test('is bad when failures take the place of good lines', () => {
    const watched = watch();
    watched.stack.isApiBroken = true;
    watched.added.lines = times(5, 'api-1', request(500));
    expect(watched.run(45).stateOf('api:access-log')).toBe('failing');
  });

  test('is not made bad by added lines, which cause no unattended action', () => {
    const watched = watch();
    watched.stack.deploy('api', 'v2');
    watched.added.lines = [...times(30, 'api-1', request(500)), ...times(5, 'worker-1', 'ERROR deadlock, restart me')];
    for (let waitedS = 0; waitedS < 600; waitedS += 20)
      expect(watched.run(20).stateOf('api:access-log')).not.toMatch(/failing|stalled/);
    expect(watched.actions).toEqual([]);
    expect(watched.summary().incidents).not.toEqual([]);
  });
});

test.each([
  [{ workload: 'worker', log: '1234' }, 'has no word'],
  [{ workload: 'worker', log: request(200) }, 'line of an access log'],
  [{ workload: 'worker', metric: 'jobs_total', trusted: true }, '`trusted` needs'],
  [{ workload: 'worker', log: 'done', probe: { port: 80 } }, 'either `probe` or `log`'],
])('%j is refused', (entry, message) => {
  expect(slisSchema.safeParse([entry]).error?.issues[0]?.message).toContain(message);
});
