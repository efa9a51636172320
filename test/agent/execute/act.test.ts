import { beforeEach, describe, expect, test } from 'vitest';
import type { ActionCallResult } from '../../../agent/core.ts';
import { type ActionPorts, performAction, readBackAction } from '../../../agent/execute/act.ts';
import type { ActionCall, Actuator, EngineActionResponse } from '../../../agent/ports.ts';
import type { Action } from '../../../model/action.ts';
import type { ActionName } from '../../../model/actions.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import { memoryJournal } from '../../../stores/journal-memory.ts';
import { memoryKillSwitch } from '../../../stores/kill-switch-file.ts';
import { memoryLease } from '../../../stores/lease-memory.ts';
import { holder, scaleAction } from './plans.ts';

const action: Action = {
  type: 'action',
  id: 'D-1.1',
  decisionId: 'D-1',
  incidentId: 'INC-0001',
  atMs: 900,
  stepId: 'scale',
  purpose: 'apply',
  spec: scaleAction('w1', 2),
  integration: 'engine',
  undo: scaleAction('w1', 1),
  state: 'intended',
  epoch: 1,
  generation: '7',
  ok: null,
  detail: null,
};

let nowMs: number;
let applied: ActionCall[];
let rowsAtApply: number;
let answers: EngineActionResponse[];

function portsOf(over: Partial<ActionPorts> = {}): ActionPorts {
  const journal = over.journal ?? memoryJournal();
  const engine: Actuator = {
    name: 'engine',
    actions: new Set<ActionName>(['workload.scale']),
    apply: (call) => {
      applied.push(call);
      rowsAtApply = journal.head().seq;
    },
    readBack: (_call, intendedAtMs, done) => done({ status: 'ok', detail: `since ${intendedAtMs}` }),
  };
  const lease = memoryLease();
  lease.acquire(holder, 10_000, 0);
  const clock = { nowMs: () => nowMs };
  return { journal, lease, killSwitch: memoryKillSwitch(), actuators: [engine], clock, holder, ...over };
}

const onAnswer = (answer: ActionCallResult) => answers.push(renderForDisplay(answer));
const act = (ports: ActionPorts, timeoutMs = 5_000) => performAction(action, timeoutMs, ports, onAnswer);

beforeEach(() => {
  nowMs = 1_000;
  applied = [];
  rowsAtApply = 0;
  answers = [];
});

test('records the intent before it sends the call, and returns the journal row', () => {
  const ports = portsOf();
  expect(act(ports).map((row) => row.record)).toEqual([action]);
  expect(rowsAtApply).toBe(1);
  const { id: actionId, incidentId, spec, epoch, generation } = action;
  expect(applied).toEqual([{ actionId, incidentId, spec, epoch, generation, timeoutMs: 5_000 }]);
  expect(answers).toEqual([]);
});

describe('refuses, without an intent and without a call,', () => {
  const cases: readonly (readonly [string, string, () => ActionPorts])[] = [
    ['while STOP is engaged', 'GUARD_STOP', () => withStop(portsOf())],
    ['without the lease', 'GUARD_LEASE', () => portsOf({ lease: memoryLease() })],
    ['under another holder name', 'GUARD_LEASE', () => portsOf({ holder: 'agent-b' })],
    ['under a later epoch than the plan was made in', 'GUARD_LEASE', () => withNewEpoch(portsOf())],
    ['what no actuator can do', 'GUARD_UNSUPPORTED_ACTION', () => portsOf({ actuators: [] })],
  ];

  test.each(cases)('%s', (_name, code, open) => {
    const ports = open();
    expect(act(ports)).toEqual([]);
    expect(applied).toEqual([]);
    expect(ports.journal.head().seq).toBe(0);
    expect(answers).toMatchObject([{ status: 'refused', detail: expect.stringContaining(code) }]);
  });

  test('when the lease ends before the call may end, to the millisecond', () => {
    nowMs = 5_001;
    expect(act(portsOf())).toEqual([]);
    expect(answers[0]?.detail).toContain('4999 ms left');
    nowMs = 5_000;
    expect(act(portsOf())).toHaveLength(1);
    expect(applied).toHaveLength(1);
  });
});

test('does not send if the lease nearly expired during a slow write of the intent', () => {
  const journal = memoryJournal({
    beforeCommit: () => {
      nowMs = 9_000;
    },
  });
  const ports = portsOf({ journal });
  expect(act(ports)).toHaveLength(1);
  expect(applied).toEqual([]);
  expect(answers).toMatchObject([{ status: 'refused' }]);
});

test('does not send if STOP was engaged while the intent was written', () => {
  const killSwitch = memoryKillSwitch();
  const ports = portsOf({ journal: memoryJournal({ beforeCommit: () => killSwitch.engage('now') }), killSwitch });
  act(ports);
  expect(applied).toEqual([]);
});

test('does not send if the intent could not be recorded', () => {
  const journal = memoryJournal({
    beforeCommit: () => {
      throw new Error('disk full');
    },
  });
  expect(() => act(portsOf({ journal }))).toThrow('disk full');
  expect(applied).toEqual([]);
  expect(answers).toEqual([]);
});

test('reports an actuator that throws while sending as unknown, not refused', () => {
  const failing: Actuator = {
    name: 'engine',
    actions: new Set<ActionName>(['workload.scale']),
    apply: () => {
      throw new Error('socket closed');
    },
    readBack: () => {},
  };
  act(portsOf({ actuators: [failing] }));
  expect(answers).toEqual([{ status: 'unknown', detail: 'engine failed: socket closed' }]);
});

test('sends an action only to the integration that it names', () => {
  const [engine] = portsOf().actuators;
  const other: Actuator = { ...engine!, name: 'other', apply: () => expect.unreachable() };
  act(portsOf({ actuators: [other, engine!] }));
  expect(applied).toHaveLength(1);
  expect(act(portsOf({ actuators: [other] }))).toEqual([]);
  expect(answers).toMatchObject([{ status: 'refused', detail: expect.stringContaining('GUARD_UNSUPPORTED_ACTION') }]);
});

test('an older intent that names no integration is read back from the integration that supports the action', () => {
  const [engine] = portsOf().actuators;
  const other: Actuator = { ...engine!, name: 'other', actions: new Set(['instance.restart']) };
  const { integration: _, ...older } = action;
  readBackAction(older, 1_000, portsOf({ actuators: [other, engine!] }), onAnswer);
  expect(answers).toEqual([{ status: 'ok', detail: 'since 900' }]);
});

test('reads back with the time of the intent, even without the lease', () => {
  readBackAction(action, 1_000, withStop(portsOf({ lease: memoryLease() })), onAnswer);
  expect(answers).toEqual([{ status: 'ok', detail: 'since 900' }]);
  readBackAction(action, 1_000, portsOf({ actuators: [] }), onAnswer);
  expect(answers[1]?.status).toBe('unknown');
});

test('a read-back may withdraw a request only with the lease, of any epoch, and without an emergency stop', () => {
  const allowed: unknown[] = [];
  for (const ports of [portsOf(), withNewEpoch(portsOf()), withStop(portsOf()), portsOf({ lease: memoryLease() })]) {
    const actuator: Actuator = { ...ports.actuators[0]!, readBack: (call) => void allowed.push(call.mayWithdraw) };
    readBackAction(action, 1_000, { ...ports, actuators: [actuator] }, onAnswer);
  }
  expect(allowed).toEqual([true, true, false, false]);
});

function withStop(ports: ActionPorts): ActionPorts {
  ports.killSwitch.engage('db move');
  return ports;
}

function withNewEpoch(ports: ActionPorts): ActionPorts {
  ports.lease.release(holder);
  ports.lease.acquire(holder, 10_000, 500);
  return ports;
}

test('a call that may outlast the lease writes only while it is held, and does not begin under the emergency stop', () => {
  const ports = portsOf({ latencyOf: () => 30_000 });
  ports.lease.acquire(holder, 30_000, nowMs);
  act(ports, 900_000);
  const mayWrite = () => [false, true].map((hasBegun) => applied[0]?.whyNotWrite?.(hasBegun) === null);
  expect(mayWrite()).toEqual([true, true]);
  ports.killSwitch.engage('test');
  expect(mayWrite()).toEqual([false, true]);
  nowMs += 31_000;
  expect(mayWrite()).toEqual([false, false]);
});
