import { describe, expect, test } from 'vitest';
import { harmPagesAfterMs } from '../../../agent/analyze/incidents/timing.ts';
import type { Observation } from '../../../model/observation.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import { startWithModel } from '../plan/model/fixture.ts';

const workers = ['worker-1', 'worker-2', 'worker-3'];
const start = () => new Night({ policy: presetPolicy('autonomous@2') });
const nowOf = ({ watched }: Night) => watched.kernel.nowMs();
const restartsIn = ({ watched }: Night) => watched.actions.filter((action) => action.includes('restart worker'));

/** From now on, each slot of each worker writes a line at this interval, until its worker is restarted. */
function logEvery(night: Night, everyS: number, line: (count: number) => string, slots = 1): void {
  const sinceMs = nowOf(night);
  let written = 0;
  night.forge = (source, observedAtMs) => {
    const count = Math.floor((observedAtMs - sinceMs) / 1_000 / everyS);
    if (source !== 'docker' || count === written) return [];
    written = count;
    return workers
      .filter((id) => (night.stack.instances.get(id)?.startedAtMs ?? 0) <= sinceMs)
      .flatMap((id) => Array.from({ length: slots }, () => ({ kind: 'instance', id }) as const))
      .map(
        (entity): Observation => ({ kind: 'log', source, observedAtMs, entity, severity: 'info', text: line(count) }),
      );
  };
}

/** The workers finish nothing and use no CPU, which a long task and a hang have in common. */
function occupy(night: Night): number {
  for (const id of workers) for (const set of [night.stack.deaf, night.idle]) set.add(id);
  return nowOf(night);
}

const part = (count: number) => `[WARNING/ForkPoolWorker-2] part ${count} of 99`;

describe('a long task that uses no CPU is not restarted', () => {
  test.each([
    [10, 2, part],
    [35, 1, (count: number) => `INFO rendered frame ${count}`],
    [60, 1, (count: number) => `INFO waiting for the export, ${count}% done`],
  ])('if it reports every %i s from %i slots', (everyS, slots, line) => {
    const night = start();
    occupy(night);
    logEvery(night, everyS, line, slots);
    expect(night.run(300).watched.actions).toEqual([]);
  });

  test('and on-call is paged as soon as the offer warns of it, before the harm has lasted 90 s', () => {
    const night = start();
    const sinceMs = occupy(night);
    logEvery(night, 10, part);
    const warned = night
      .run(120)
      .verdicts()
      .find(({ dangers }) => dangers);
    const page = night.watched.records.find(({ type }) => type === 'call');
    expect(Math.abs(page!.atMs - warned!.atMs)).toBeLessThanOrEqual(2_000);
    expect(page!.atMs - sinceMs).toBeLessThan(harmPagesAfterMs);
  });

  test('if such lines were written before the fault too', () => {
    const night = start();
    logEvery(night, 45, part);
    occupy(night.run(200));
    expect(night.run(300).watched.actions).toEqual([]);
  });

  test('if it also fails its health check', () => {
    const night = start();
    logEvery(night, 60, part);
    occupy(night.run(62));
    for (const id of workers) night.stack.set(id, { ready: false });
    expect(night.run(200).watched.actions).toEqual([]);
  });

  test('if the agent restarts between two reports', () => {
    const night = start();
    occupy(night.run(10));
    logEvery(night, 60, part);
    night.run(125).watched.crashAgent();
    expect(night.run(300).watched.actions).toEqual([]);
  });
});

describe('a hung worker is restarted unattended', () => {
  test.each([
    ['nothing', null],
    ['health checks', '10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "GET /healthz HTTP/1.1" 200 12'],
    ['heartbeats', 'INFO heartbeat sent'],
    ['polls', 'DEBUG polling the queue'],
    ['retries', 'INFO retrying in 5 s (attempt 3 of 10)'],
  ])('if it logs %s', (_, line) => {
    const night = start();
    occupy(night);
    if (line !== null) logEvery(night, 5, () => line);
    expect(restartsIn(night.run(100))).not.toEqual([]);
    expect(night.watched.records.filter(({ type }) => type === 'call')).toEqual([]);
  });

  test('once its task has stopped reporting', () => {
    const night = start();
    occupy(night);
    logEvery(night, 10, part);
    expect(night.run(120).watched.actions).toEqual([]);
    night.forge = () => [];
    expect(restartsIn(night.run(90))).not.toEqual([]);
  });
});

describe('the traffic in front of a server that finishes nothing', () => {
  function warningsWith(bytesPerPoll: number, isFoundStopped: boolean): string {
    // The proxy's requests wait, and are not counted as failed.
    const tamper = (_: string, sent: Observation[]) =>
      sent.filter((seen) => !('entity' in seen && seen.entity?.id.startsWith('nginx') && seen.kind !== 'metric'));
    let night!: Night;
    startWithModel([{ choices: ['restart api'] }], { policy: presetPolicy('autonomous@2'), tamper }, {}, (setup) => {
      night = new Night(setup);
      return night.watched;
    });
    night.traffic.set('nginx-1', [bytesPerPoll, bytesPerPoll]);
    night.run(150).traffic.set('nginx-1', [2 * bytesPerPoll, 2 * bytesPerPoll]);
    night.stack.frozen.add('api');
    night.idle.add('api-1');
    const findings = isFoundStopped ? [{ cause: 'process-stopped', summary: verbatimStatement('T') } as const] : [];
    const look = { kind: 'look', look: 'processes', askedBy: 'INC-0001', lines: [], findings } as const;
    night.forge = (source, observedAtMs) =>
      source === 'docker' ? [{ ...look, source, observedAtMs, entity: { kind: 'instance', id: 'api-1' } }] : [];
    const verdicts = night.run(150).verdicts();
    expect(verdicts.filter(({ evidence }) => evidence)).not.toEqual([]);
    return JSON.stringify(verdicts.flatMap(({ dangers = [] }) => dangers));
  }

  test.each([
    ['warns of a long task', 2_000, false, true],
    ['does not if it is only that of keep-alives', 150, false, false],
    ['does not if the server is found stopped', 2_000, true, false],
  ])('%s', (_, bytesPerPoll, isFoundStopped, warns) => {
    expect(warningsWith(bytesPerPoll, isFoundStopped).includes('over the network')).toBe(warns);
  });
});
