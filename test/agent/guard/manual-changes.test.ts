import { describe, expect, test } from 'vitest';
import { createGuard } from '../../../agent/guard/guard.ts';
import { detectManualChanges } from '../../../agent/guard/manual-changes.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import type { Action } from '../../../model/action.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { ClusterEvent, EventName } from '../../../model/observation.ts';
import { createControlRecord } from '../../../model/record.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { recordedChange } from '../recorded-change.ts';
import { actionOn, noonMs, planFor, policyWith, testCluster } from './fixture.ts';

const worker2: EntityRef = { kind: 'instance', id: 'worker-2' };
const worker: EntityRef = { kind: 'workload', id: 'worker' };

type EventFields = Partial<Omit<ClusterEvent, 'name'>>;
const event = (name: EventName, more: EventFields = {}): ClusterEvent => {
  return { kind: 'event', source: 'docker', observedAtMs: noonMs, entity: worker2, name, attributes: {}, ...more };
};

/** An action of the agent as the journal records it: intended, and answered unless the response is pending. */
interface OwnAction {
  readonly spec: ActionSpec;
  readonly intendedAtMs: number;
  readonly answeredAtMs?: number;
}

function agentThatDid(actions: readonly OwnAction[] = []) {
  const monitor = createMonitor({ clusterId: 'test' });
  monitor.inventory = testCluster();
  const knowledge = createKnowledge();
  for (const [index, { spec, intendedAtMs, answeredAtMs }] of actions.entries()) {
    const decisionId = `D-${index + 1}` as const;
    const plan = planFor([spec], testCluster(), { decisionId });
    const about = { id: `${decisionId}.1`, decisionId, incidentId: plan.incidentId, stepId: 's1' } as const;
    const rest = { purpose: 'apply', undo: null, epoch: 1, generation: null, ok: null, detail: null } as const;
    const intent: Action = { type: 'action', ...about, spec, atMs: intendedAtMs, state: 'intended', ...rest };
    applyRecordToKnowledge(knowledge, plan);
    applyRecordToKnowledge(knowledge, intent);
    if (answeredAtMs !== undefined)
      applyRecordToKnowledge(knowledge, { ...intent, atMs: answeredAtMs, state: 'answered' });
  }
  const agent = { guard: createGuard(policyWith()), monitor, knowledge };
  /** Feeds events to the monitor and returns the manual changes found among them. */
  return (nowMs: number, ...events: readonly ClusterEvent[]) => {
    ingestObservations(monitor, nowMs, events);
    const records = detectManualChanges(agent, nowMs);
    for (const record of records) applyRecordToKnowledge(knowledge, record);
    return records.map(({ why }) => why);
  };
}

type ChangeKind = Extract<Statement, { code: 'changed-by-person' }>['values']['did'];
const changedBy = (person: string | null, did: ChangeKind, target: string) =>
  statement('changed-by-person', { person, did, target });

test('a deploy that keeps the name of its image is described by the settings that it changed', () => {
  const said = (recordedChanges: RecordedChange[]) => {
    const monitor = createMonitor({ clusterId: 'test' });
    monitor.inventory = { ...testCluster(), recordedChanges };
    const attributes = { previous: 'app:1.0', version: 'app:1.0+27e8b72' };
    ingestObservations(monitor, noonMs, [event('workload.deployed', { entity: worker, attributes })]);
    const agent = { guard: createGuard(policyWith()), monitor, knowledge: createKnowledge() };
    return detectManualChanges(agent, noonMs).map(({ why }) => renderStatement(why));
  };
  expect(said([recordedChange('worker', { atMs: noonMs - 2_000 })])).toEqual(['a person changed PORT of worker']);
  expect(said([])).toEqual(['a person redeployed worker']);
});

describe('what counts as a manual change', () => {
  test.each<[EventName, EventFields, Statement]>([
    ['instance.restarted', {}, changedBy(null, 'restart', 'worker-2')],
    ['config.changed', {}, changedBy(null, 'settings', 'worker-2')],
    ['workload.scaled', { entity: worker }, changedBy(null, 'scale', 'worker')],
    ['workload.deployed', { entity: worker }, changedBy(null, 'version', 'worker')],
    [
      'person.acted',
      { attributes: { person: 'maria', action: 'instance.stop' } },
      changedBy('maria', 'stop', 'worker-2'),
    ],
    [
      'person.acted',
      { attributes: { person: 'maria', action: 'node.drain' } },
      changedBy('maria', 'other', 'worker-2'),
    ],
    ['instance.restarted', { attributes: { person: 'maria' } }, changedBy('maria', 'restart', 'worker-2')],
  ])('%s %j', (name, more, expected) => {
    expect(agentThatDid()(noonMs, event(name, more))).toEqual([expected]);
  });

  test.each<[string, EventName, EventFields]>([
    ['a stop that nobody signed', 'instance.died', {}],
    ['a start, as by the engine itself', 'instance.started', {}],
    ['what an autoscaler does', 'workload.scaled', { entity: worker, attributes: { controller: 'hpa' } }],
    ['a call for help', 'person.acted', { attributes: { person: 'maria', action: 'person.page' } }],
  ])('not %s', (_what, name, more) => {
    expect(agentThatDid()(noonMs, event(name, more))).toEqual([]);
  });

  test('a manual change is recorded with its entity, its time, and its author if the engine names one', () => {
    const monitor = createMonitor({ clusterId: 'test' });
    monitor.inventory = testCluster();
    const attributes = { person: 'maria', action: 'instance.restart' };
    ingestObservations(monitor, noonMs, [event('person.acted', { attributes, observedAtMs: noonMs - 700 })]);
    const records = detectManualChanges(
      { guard: createGuard(policyWith()), monitor, knowledge: createKnowledge() },
      noonMs,
    );
    expect(records).toMatchObject([
      { event: 'person-change-seen', entity: worker2, person: { id: 'maria', via: 'engine' }, atMs: noonMs - 700 },
    ]);
  });
});

describe('a change is reported once', () => {
  test('an attributed start and an unattributed end of a restart are one change', () => {
    const receive = agentThatDid();
    const begun = event('person.acted', { attributes: { person: 'maria', action: 'instance.restart' } });
    expect(receive(noonMs, begun)).toHaveLength(1);
    expect(receive(noonMs + 12_000, event('instance.restarted', { observedAtMs: noonMs + 12_000 }))).toEqual([]);
    expect(receive(noonMs + 60_000, event('instance.restarted', { observedAtMs: noonMs + 60_000 }))).toHaveLength(1);
  });

  test('an event that the engine repeats is ignored', () => {
    const receive = agentThatDid();
    expect(receive(noonMs, event('instance.restarted'))).toHaveLength(1);
    expect(receive(noonMs + 90_000, event('instance.restarted'))).toEqual([]);
  });

  test('two restarts are two changes', () => {
    const restarts = [noonMs - 5_000, noonMs].map((observedAtMs) => event('instance.restarted', { observedAtMs }));
    expect(agentThatDid()(noonMs, ...restarts)).toHaveLength(2);
  });
});

describe('the agent recognizes its own actions', () => {
  const restart = actionOn('instance.restart', 'worker-2');
  const took2s = { spec: restart, intendedAtMs: noonMs - 2_000, answeredAtMs: noonMs };
  const restarted = (observedAtMs: number) => event('instance.restarted', { observedAtMs });

  test.each<[string, OwnAction, number, number]>([
    ['before the engine has answered', { spec: restart, intendedAtMs: noonMs - 90_000 }, noonMs, noonMs],
    ['as it answers', took2s, noonMs, noonMs],
    ['a moment later', took2s, noonMs + 1_000, noonMs + 1_000],
    ['by a clock that is behind by a minute', took2s, noonMs - 60_000, noonMs],
    ['by a clock that is ahead by a minute', took2s, noonMs + 60_000, noonMs],
    ['late, by a clock that has fallen behind under load', took2s, noonMs - 40_000, noonMs + 25_000],
    ['late, after the connection broke', took2s, noonMs, noonMs + 300_000],
  ])('when the event is reported %s', (_when, own, observedAtMs, receivedAtMs) => {
    expect(agentThatDid([own])(receivedAtMs, restarted(observedAtMs))).toEqual([]);
  });

  test('when the engine carries out a call late that had timed out, but not for ever, nor another kind of change', () => {
    const receive = agentThatDid([{ spec: restart, intendedAtMs: noonMs - 21_000, answeredAtMs: noonMs }]);
    expect(receive(noonMs + 90_000, restarted(noonMs + 90_000))).toEqual([]);
    expect(receive(noonMs + 91_000, event('config.changed', { observedAtMs: noonMs + 91_000 }))).toHaveLength(1);
    expect(receive(noonMs + 300_000, restarted(noonMs + 300_000))).toHaveLength(1);
  });

  test('including side effects: new limits of a workload affect its instances, and no others', () => {
    const spec = actionOn('workload.set-resources', 'worker', { cpuCores: null, memoryBytes: 1 });
    const receive = agentThatDid([{ spec, intendedAtMs: noonMs - 2_000, answeredAtMs: noonMs }]);
    const members = ['worker-1', 'worker-6', 'gateway-1'].map((id) =>
      event('config.changed', { entity: { kind: 'instance', id } }),
    );
    expect(receive(noonMs, ...members)).toEqual([changedBy(null, 'settings', 'gateway-1')]);
  });

  test('but not an event on another entity, at a later time, or attributed to an operator', () => {
    const receive = agentThatDid([took2s]);
    const worker3 = { kind: 'instance', id: 'worker-3' } as const;
    expect(receive(noonMs, event('instance.restarted', { entity: worker3 }))).toHaveLength(1);
    const named = event('instance.restarted', { attributes: { person: 'maria' } });
    expect(receive(noonMs, named)).toEqual([changedBy('maria', 'restart', 'worker-2')]);
    expect(receive(noonMs + 40_000, restarted(noonMs + 40_000))).toEqual([changedBy(null, 'restart', 'worker-2')]);
  });
});

describe('while the agent drains a node', () => {
  const draining = () => agentThatDid([{ spec: actionOn('node.drain', 'node-2'), intendedAtMs: noonMs }]);

  test('a change that names an operator is still manual', () => {
    const attributes = { person: 'maria', action: 'workload.scale' };
    expect(draining()(noonMs, event('person.acted', { attributes }))).toEqual([
      changedBy('maria', 'scale', 'worker-2'),
    ]);
  });

  test('changes to two other instances at one instant are both recorded', () => {
    const ids = ['gateway-1', 'other'];
    const events = ids.map((id) => event('instance.restarted', { entity: { kind: 'instance', id } }));
    expect(draining()(noonMs, ...events)).toEqual(ids.map((id) => changedBy(null, 'restart', id)));
  });
});

test("a change to the workload of a job that the agent rescales is the agent's own", () => {
  const see = agentThatDid([{ spec: actionOn('job.rescale', 'job-1', { parallelism: 2 }), intendedAtMs: noonMs }]);
  expect(see(noonMs, event('workload.scaled', { entity: worker }))).toEqual([]);
});

test.each([
  [
    { version: 2, previous: 'v1' },
    { from: 'v1', to: '2' },
  ],
  [{ version: 'v2' }, { from: null, to: 'v2' }],
  [{}, undefined],
])('a deployment with %j records the versions %j', (attributes, versions) => {
  const monitor = createMonitor({ clusterId: 'test' });
  monitor.inventory = testCluster();
  ingestObservations(monitor, noonMs, [event('workload.deployed', { entity: worker, attributes })]);
  const [record] = detectManualChanges(
    { guard: createGuard(policyWith()), monitor, knowledge: createKnowledge() },
    noonMs,
  );
  expect(record!.versions).toEqual(versions);
});

test.each([
  ['instance.restart', 'restart'],
  ['instance.start', 'start'],
  ['workload.set-resources', 'settings'],
  ['workload.rollback', 'version'],
] as const)("an operator's %s is a change of the kind %s", (action, did) => {
  expect(agentThatDid()(noonMs, event('person.acted', { attributes: { action } }))).toEqual([
    changedBy(null, did, 'worker-2'),
  ]);
});

test.each<[number, EventFields, number]>([
  [-15_001, {}, 1],
  [-15_000, {}, 0],
  [10_000, {}, 0],
  [10_001, {}, 1],
  [0, { attributes: { tool: 'kubectl' } }, 1],
  [0, { entity: { kind: 'workload', id: 'worker-2' } }, 1],
])('%i ms after a reboot that took 5 s, an event with %j makes %i manual changes', (ms, more, count) => {
  const receive = agentThatDid([
    { spec: actionOn('node.reboot', 'node-2'), intendedAtMs: noonMs - 5_000, answeredAtMs: noonMs },
  ]);
  expect(receive(noonMs + ms, event('config.changed', { observedAtMs: noonMs + ms, ...more }))).toHaveLength(count);
});

test.each([
  [30_000, {}, 0],
  [30_001, {}, 1],
  [1, { person: 'ivo' }, 1],
])("%i ms after an operator's restart, one with %j makes %i more changes", (ms, attributes, count) => {
  const receive = agentThatDid();
  receive(noonMs, event('instance.restarted', { attributes: { person: 'maria' } }));
  expect(receive(noonMs + ms, event('instance.restarted', { observedAtMs: noonMs + ms, attributes }))).toHaveLength(
    count,
  );
});

test('an event waits for the first inventory, and is then judged once, whatever else the journal holds', () => {
  const agent = {
    guard: createGuard(policyWith()),
    monitor: createMonitor({ clusterId: 'test' }),
    knowledge: createKnowledge(),
  };
  agent.knowledge.controls.push({ ...createControlRecord('held', noonMs, statement('facts-fresh')), entity: worker2 });
  ingestObservations(agent.monitor, noonMs, [event('instance.restarted')]);
  expect(detectManualChanges(agent, noonMs)).toEqual([]);
  agent.monitor.inventory = testCluster();
  expect(detectManualChanges(agent, noonMs)).toHaveLength(1);
  expect(detectManualChanges(agent, noonMs)).toEqual([]);
});
