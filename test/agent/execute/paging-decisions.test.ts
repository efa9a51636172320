import { describe, expect, test } from 'vitest';
import { trackIncident } from '../../../agent/analyze/incidents/incident-registry.ts';
import { createIncidentRegistry } from '../../../agent/analyze/incidents/incidents.ts';
import { createResourceState } from '../../../agent/analyze/predict/resources/tracks.ts';
import type { AgentNotification, CoreInput } from '../../../agent/core.ts';
import { incidentNotification } from '../../../agent/execute/incident-notification.ts';
import { createPagingState, pageAfterAction, pageOnCall, recordPage } from '../../../agent/execute/paging.ts';
import { failedCheck } from '../../../agent/guard/check.ts';
import { createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { StepLog } from '../../../agent/step-log.ts';
import type { PageRecord } from '../../../model/alerts/page-record.ts';
import type { Notification } from '../../../model/alerts/paging.ts';
import type { ChangeRecord } from '../../../model/changes/change.ts';
import { noIncident } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { IncidentContext } from '../../../model/incidents/incident-context.ts';
import type { Veto } from '../../../model/inventory.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { ReasonCode } from '../../../model/plans/reason-codes.ts';
import { type AgentRecord, type ControlRecord, createControlRecord } from '../../../model/record.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../../model/statement.ts';
import type { Verdict } from '../../../model/verdict.ts';
import * as sample from '../../views/records.ts';
import { policyWith } from '../guard/fixture.ts';

const why = verbatimStatement('test');
const incidentId = sample.incident.id;
const policy = policyWith({}, 'escalation: [{ to: oncall }, { to: platform, after: 5m }]');
const incident = (more: Partial<Incident> = {}): Incident => ({
  ...sample.incident,
  atMs: 0,
  openedAtMs: 0,
  state: 'open',
  decisionIds: [],
  ...more,
});
const resolved = (more: Partial<Incident> = {}) =>
  incident({ state: 'resolved', atMs: 9_000, resolvedAtMs: 9_000, ...more });
const control = (event: ControlRecord['event'], more: Partial<ControlRecord> = {}): ControlRecord => ({
  ...createControlRecord(event, 0, why),
  incidentId,
  untilMs: 100_000,
  ...more,
});
const context = (more: Partial<IncidentContext>): IncidentContext => ({
  type: 'context',
  incidentId,
  atMs: 0,
  changes: [],
  alertIds: [],
  lossSinceMs: null,
  silence: null,
  ...more,
});
const silence = context({ silence: { source: 'alertmanager', by: 'oncall', why: '', untilMs: 100_000 } });
const reason = { rule: 'restart', code: 'PLAN_NOT_SUCCEEDED' } as const;
const call = (more: Partial<PageRecord> = {}): PageRecord => ({
  type: 'call',
  atMs: 1,
  incidentId,
  decisionId: null,
  severity: 2,
  to: ['oncall'],
  ...reason,
  ...more,
});
const planned = (more: Partial<Incident> = {}) => [
  sample.plan,
  incident({ state: 'planned', decisionIds: ['D-1'], ...more }),
];
const denial = (code: ReasonCode, found = why): Verdict => ({
  ...sample.verdict,
  effect: 'deny',
  checks: [failedCheck('limit', 'deny', code, found), failedCheck('other', 'deny', 'GUARD_MODE', why)],
});
const show = templated('Details: {0}', `homeostat incident show ${incidentId}`);
const ack = templated('To acknowledge this page: {0}', `homeostat ack ${incidentId}`);
const restart = statement('action', { spec: sample.action.spec });

/** On-call paging for a SEV2 incident that opened at 0, after these further records. */
function pagingAfter(...records: AgentRecord[]) {
  const agent = {
    calls: createPagingState(),
    knowledge: createKnowledge(),
    analysis: { resources: createResourceState(), incidents: createIncidentRegistry() },
    guard: { policy },
    planner: { byIncident: new Map() },
    monitor: createMonitor({ clusterId: 'test' }),
  };
  const record = (...more: AgentRecord[]) => new StepLog(agent.knowledge).note(...more);
  const step = (nowMs: number, ...inputs: CoreInput[]) => {
    const log = new StepLog(agent.knowledge);
    pageOnCall(agent, log, nowMs, inputs);
    return log;
  };
  record(
    { ...sample.signal, atMs: 0 },
    incident(),
    ...records.map((one) => (one.atMs >= sample.startMs ? { ...one, atMs: 0 } : one)),
  );
  const notes = (nowMs: number) => step(nowMs).requests.flatMap((one) => (one.type === 'notify' ? one.note : []));
  const alerts = (nowMs: number) =>
    step(nowMs).requests.flatMap((one) => (one.type === 'renew-alerts' ? one.alerts : []));
  return {
    agent,
    record,
    step,
    notes,
    alerts,
    pagesAt: (...times: number[]) => times.filter((ms) => notes(ms).length > 0),
  };
}

const row = (label: string, why: object = {}) => ({ code: 'about', values: { what: templated(label), why } });
const firstRows = ['Impact', 'Cause', 'Evidence', 'To do'].map((label) => row(label));
const linesOf = (page: { text: readonly Statement[] } | undefined) => renderForDisplay(page?.text ?? []).join('\n');

test('the end of an incident names the repair of one that was merged into it', () => {
  const { agent, record } = pagingAfter(...planned(), sample.action, { ...sample.outcome, result: 'succeeded' });
  const resolved = incident({ id: 'INC-0009', mergedIds: [incidentId], state: 'resolved', resolvedAtMs: 9_000 });
  record(resolved);
  expect(
    linesOf(incidentNotification({ knowledge: agent.knowledge, monitor: agent.monitor }, resolved, null, 9_000)),
  ).toContain('Repair: Restart');
});

describe('an unhandled incident', () => {
  test('pages after 50 s, with what blocks it and the next commands', () => {
    const { step, notes } = pagingAfter();
    expect(step(49_999).requests).toEqual([]);
    const text = [...firstRows, templated('The agent has no repair for this.'), show, ack];
    const title = statement('about', { what: incidentId, why: sample.incident.title });
    expect(notes(50_000)).toMatchObject([
      {
        severity: 2,
        title,
        text,
        decisionId: null,
        reason: { rule: 'playbooks', code: 'PLAN_NONE' },
        rung: 1,
        to: [{ group: 'oncall' }],
      },
    ]);
  });

  test.each([
    [sample.verdict, /about to start this repair, or to ask/],
    [denial('GUARD_WINDOW'), /may not run this repair: .*\nTo unblock: .*\nRule: /],
  ])('names its cause, its plan and what holds that up: case %#', (verdict, status) => {
    const [page] = pagingAfter(...planned(), verdict, sample.diagnosis).notes(50_000);
    expect(page?.decisionId).toBe('D-1');
    expect(linesOf(page)).toMatch(/Cause: worker-3 crashed.*Repair: Restart worker-3\n/s);
    expect(linesOf(page)).toMatch(status);
  });

  test.each(['open', 'abstained'] as const)('promises no plan that was dropped, and left it %s', (state) => {
    const [page] = pagingAfter(...planned({ state }), denial('GUARD_HOLD_DOWN'), sample.diagnosis).notes(50_000);
    expect(page).toBeDefined();
    expect(linesOf(page)).not.toMatch(/Repair: Restart|about to start/);
  });

  test('names the nearest change while it is open', () => {
    const change = { type: 'change', atMs: -7, what: why, entity: sample.incident.entity } as ChangeRecord;
    const changes = [
      { id: 'far', nearness: 'elsewhere' },
      { id: 'near', nearness: 'near' },
    ] as const;
    const paging = pagingAfter({ ...change, id: 'near' }, context({ changes }));
    const line = row('Changed', templated('{0}, {1} before the incident', why, statement('time-span', { ms: 1_000 })));
    expect(paging.notes(50_000)[0]!.text).toContainEqual(line);
    paging.record(call(), resolved());
    expect(paging.alerts(50_001)[0]!.note.text).not.toContainEqual(line);
  });

  test.each<[string, AgentRecord[]]>([
    ['is a SEV3', [incident({ severity: 3 })]],
    ['is being remediated', [...planned(), sample.action]],
    ['waits for another', [incident({ waitsFor: 'INC-2' })]],
    ['has no signal left', [incident({ signalIds: [] })]],
    ['has paged already', [call()]],
  ])('sends no page if it %s', (_, records) => {
    expect(pagingAfter(...records).pagesAt(50_000, 200_000)).toEqual([]);
  });

  test.each([control('muted'), control('silenced'), silence])(
    'pages 50 s after a mute or silence ends: %#',
    (record) => {
      expect(pagingAfter(record).pagesAt(99_999, 100_000, 149_999, 150_000)).toEqual([150_000]);
    },
  );

  test('pages 50 s after its plan ended, or an operator handed it back', () => {
    const ended = pagingAfter(...planned(), sample.action, { ...sample.outcome, atMs: 30_000 });
    const handedBack = pagingAfter(control('overridden', { atMs: 30_000, person: { id: 'unix:oncall', via: 'cli' } }));
    for (const { pagesAt } of [ended, handedBack]) expect(pagesAt(79_999, 80_000)).toEqual([80_000]);
    expect(linesOf(ended.notes(80_000)[0])).toContain('Already tried: Restart worker-3');
  });

  const objection = (code: Veto['code']) =>
    statement('objection', { source: 'k8s', instance: 'a', objection: code, of: 'job/j', numbers: {} });
  test.each([
    [denial('GUARD_SHARED_CAUSE'), 1],
    [denial('GUARD_SAME_DEFECT'), 1],
    [denial('GUARD_WINDOW', objection('DO_NOT_DISRUPT')), 1],
    [denial('GUARD_WINDOW', objection('NO_STANDBY')), 0],
    [denial('GUARD_WINDOW'), 0],
  ])('of SEV3 pages only for a denial that needs an operator: case %#', (verdict, pages) => {
    expect(pagingAfter(...planned({ severity: 3 }), verdict).notes(50_000)).toHaveLength(pages);
  });
});

test('a confirmed login after password guessing pages at once, unless it is muted', () => {
  const login = (more: object = {}) =>
    ({ ...sample.signal, condition: { type: 'login-after-guessing', ...more } }) as Signal;
  expect(pagingAfter(login(), incident({ signalIds: ['gone', sample.signal.id] })).notes(0)).toMatchObject([
    {
      text: [...firstRows, templated('The agent has not found a repair yet.'), show, ack],
      reason: { rule: 'security', code: 'INTRUSION_SUSPECTED' },
    },
  ]);
  for (const records of [
    [login({ suspected: true })],
    [login({ type: 'password-guessing' })],
    [login(), control('muted')],
  ])
    expect(pagingAfter(...records).notes(0)).toEqual([]);
});

test('an acknowledgement in the paging tool is recorded once per operator, for a known incident', () => {
  const { step } = pagingAfter();
  const taken = (by: string, id = incidentId) => ({ type: 'taken', incidentId: id, by }) as const;
  expect(step(1, taken('a'), taken('b'), taken('a'), taken('c', 'INC-9')).records).toMatchObject(
    ['a', 'b'].map((id) => ({
      event: 'owned',
      incidentId,
      person: { id, via: 'pager' },
      why: statement('owned-by', { person: id, incident: incidentId }),
    })),
  );
});

describe('a SEV1 that ends before anybody was paged', () => {
  function notesAfter(...records: AgentRecord[]) {
    const paging = pagingAfter(incident({ severity: 1 }));
    expect(paging.notes(1)).toEqual([]);
    paging.record(resolved({ severity: 1 }), ...records);
    return [...paging.notes(9_000), ...paging.notes(9_001)];
  }

  test('sends one notice with the actions that worked', () => {
    const ended = resolved({ severity: 1, openedAtMs: 2_000, decisionIds: ['D-7', 'D-8', 'D-1'] });
    const title = statement('resolved-without-page', { incident: incidentId, title: ended.title, afterMs: 7_000 });
    const done = [sample.plan, sample.action, { ...sample.action, id: 'D-1.2', ok: false } as const].map((one) => ({
      ...one,
      atMs: 0,
    }));
    expect(notesAfter(...done, ended, call({ severity: 3 }))).toEqual([
      {
        kind: 'notice',
        severity: 4,
        title,
        text: [restart, statement('command', { command: `homeostat incident show ${incidentId}` })],
        incidentId,
        decisionId: 'D-1',
        reason: null,
      },
    ]);
    expect(notesAfter()).toHaveLength(1);
  });

  test.each([
    resolved(),
    call(),
    control('muted'),
    resolved({ severity: 1, title: { code: 'part-of', values: {} } as Statement }),
  ])('sends none if it is less severe, paged, muted or merged: case %#', (record) => {
    expect(notesAfter(record)).toEqual([]);
  });
});

describe('the alert of a paged incident', () => {
  test('is renewed every minute, for all who were paged, at the highest severity so far', () => {
    const { alerts } = pagingAfter(call({ severity: 1 }), call({ atMs: 2, rung: 2 }), call({ incidentId: 'INC-9' }));
    expect(alerts(20_000)).toMatchObject([
      {
        sinceMs: 1,
        endedAtMs: null,
        note: { severity: 1, to: [{ group: 'oncall' }, { group: 'platform' }], reason: { code: 'PLAN_NONE' } },
      },
    ]);
    expect([79_999, 80_000, 900_000].map((ms) => alerts(ms).length)).toEqual([0, 1, 1]);
  });

  test('is resolved at once, and for five more minutes', () => {
    const paging = pagingAfter(call(), sample.diagnosis, incident({ id: 'INC-2' }), call({ incidentId: 'INC-2' }));
    paging.alerts(8_000);
    paging.record(resolved());
    expect(paging.alerts(9_000)[0]).toMatchObject({
      endedAtMs: 9_000,
      note: {
        text: [templated('{0} {1}', statement('incident-is-over'), expect.anything()), expect.anything(), show],
        reason: null,
      },
    });
    expect([309_000, 309_001].map((ms) => pagingAfter(call(), resolved()).alerts(ms).length)).toEqual([1, 0]);
  });

  test('says so if the incident ended without recovering', () => {
    const resolution = 'removed';
    expect(pagingAfter(call(), resolved({ resolution })).alerts(9_000)[0]!.note.text[0]).toEqual(
      statement('closed-unrecovered', { resolution }),
    );
  });
});

describe('a page about an action', () => {
  const note: AgentNotification = { severity: 3, title: why, text: [], incidentId, decisionId: 'D-1', reason };
  const minor = incident({ severity: 4 });

  test.each<[string, AgentRecord[], Partial<AgentNotification>, number | null]>([
    ['a minor incident', [minor], {}, 3],
    ['a SEV2 that may still be fixed', [], { severity: 2, reason: null }, null],
    ['a SEV2 whose plan failed', [], {}, null],
    ['a SEV2 that awaits a merge', [], { reason: { ...reason, code: 'PLAN_AWAITS_MERGE' } }, 2],
    ['a failed undo under a silence', [silence], { severity: 1 }, 1],
    ['a minor incident under a silence', [minor, silence], {}, null],
    ['a muted incident', [control('muted')], { severity: 1 }, null],
    ['an incident that has paged', [minor, call()], {}, null],
  ])('is sent or withheld for %s', (_, records, more, severity) => {
    expect(pageAfterAction(pagingAfter(...records).agent, { ...note, ...more }, 5)).toEqual(
      severity && {
        ...note,
        ...more,
        title: statement('about', { what: incidentId, why: minor.title }),
        text: expect.arrayContaining([why]),
        severity,
        rung: 1,
        to: [{ group: 'oncall' }],
      },
    );
  });

  test.each([null, noIncident])('of incident %s is sent as it is', (id) => {
    expect(pageAfterAction(pagingAfter().agent, { ...note, incidentId: id }, 5)).toEqual({ ...note, incidentId: null });
  });

  test('that an engine delivered is journalled, unless the outbox has done so', () => {
    const sent: Notification = {
      type: 'notification',
      atMs: 0,
      id: 'N-1',
      kind: 'page',
      incidentId,
      raisedAtMs: 0,
      note: { ...note, decisionId: 'D-2', title: '', text: '' },
      deliveries: [],
    };
    const journalled = (more: Partial<AgentNotification>) => {
      const { agent } = pagingAfter(sent, { ...sent, id: 'N-2', note: { ...sent.note, decisionId: null } });
      const log = new StepLog(agent.knowledge);
      recordPage(agent, log, 1, { ...note, ...more });
      return log.records;
    };
    expect(journalled({})).toEqual([call({ decisionId: 'D-1', severity: 3, rung: 1 })]);
    expect(journalled({ rung: 3 })).toMatchObject([{ to: [] }]);
    expect(
      [journalled({ incidentId: null }), journalled({ reason: null }), journalled({ decisionId: 'D-2' })].flat(),
    ).toEqual([]);
    expect([sent, { ...sent, kind: 'notice' } as const].map((one) => pagingAfter(one).alerts(1).length)).toEqual([
      1, 0,
    ]);
  });
});

test('a SEV3 page does not stand in for that of a SEV2, nor does one from before a hand-back', () => {
  const handedBack = control('overridden', { atMs: 2, person: { id: 'unix:oncall', via: 'cli' } });
  for (const records of [[call({ severity: 3 })], [call(), handedBack]])
    expect(pagingAfter(...records).notes(60_000)).toMatchObject([{ severity: 2, rung: 1 }]);
});

test.each([
  ['blocked', 'trend-to-limit', [50_000]],
  ['blocked', 'slo-at-risk', [50_000]],
  ['blocked', 'peer-outlier', []],
  ['planned', 'trend-to-limit', []],
] as const)('a %s SEV4 incident with the signal %s pages at %j', (state, kind, times) => {
  const { pagesAt } = pagingAfter(
    { ...sample.signal, kind },
    ...planned({ state, severity: 4 }),
    denial('GUARD_NO_RULE'),
  );
  expect(pagesAt(49_999, 50_000)).toEqual(times);
});

test.each([
  ['has stopped falling', [900, 600, 900]],
  ['needs over ten minutes to drain', [6_000, 5_900, 5_890]],
])('a falling backlog pages only once it %s', (_, depths) => {
  const level = { entity: 'orders', metric: 'queue.depth', unit: '{message}', value: 900, bound: 50, rises: true };
  const { agent, pagesAt } = pagingAfter(
    incident({ signalIds: [], pendingRecovery: statement('awaits-level', level) }),
  );
  const entity = { kind: 'queue', id: 'orders' } as const;
  const depth = {
    kind: 'metric',
    source: 'engine',
    entity,
    name: level.metric,
    type: 'gauge',
    unit: level.unit,
  } as const;
  const pages = depths.flatMap((value, i) => {
    const observedAtMs = 40_000 + i * 10_000;
    ingestObservations(agent.monitor, observedAtMs, [{ ...depth, observedAtMs, value }]);
    return pagesAt(observedAtMs);
  });
  expect(pages).toEqual([60_000]);
});

describe('harm that began at 0', () => {
  const harm: Signal = { ...sample.signal, atMs: 0, sinceMs: 0, harm: true };
  const running = [...planned({ state: 'verifying' }), sample.action];
  const answers = [{ person: { id: 'ann', via: 'cli' }, answer: 'approve', atMs: 0, reason: null }] as const;
  const approved = { ...sample.approval, state: 'approved', answers } as AgentRecord;

  function firstPageAtMs(rule: Partial<(typeof policy.rules)[number]>, records: AgentRecord[]) {
    const { agent, pagesAt } = pagingAfter(harm, ...records);
    trackIncident(agent.analysis.incidents, incident()).harmSinceMs = 0;
    agent.guard.policy = { ...policy, rules: policy.rules.map((given) => ({ ...given, ...rule })) };
    return pagesAt(1, 49_999, 50_000, 89_999, 90_000, 119_999, 120_000, 299_999, 300_000)[0];
  }

  test.each<[string, AgentRecord[], number]>([
    ['after 90 s without a repair', [], 90_000],
    ['after 50 s if the repair is denied', [...planned(), denial('GUARD_WINDOW')], 50_000],
    ['after 50 s if the agent is paused', [control('paused')], 50_000],
    ['after 5 min of an unattended trial', running, 300_000],
    ['50 s after a success that did not end it', [...running, { ...sample.outcome, atMs: 70_000 }], 120_000],
    ['without waiting for a trial that has failed', [...running, { ...sample.outcome, result: 'failed' }], 90_000],
    ['after 90 s of an approved plan', [...running, approved], 90_000],
  ])('pages under a policy that repairs on proof %s', (_, records, atMs) => {
    expect(firstPageAtMs({ evidence: 'proven' }, records)).toBe(atMs);
  });

  test.each<[string, AgentRecord[], number]>([
    ['after 50 s without a repair', [], 50_000],
    ['50 s after a success that did not end it', [...running, sample.outcome], 50_000],
    ['after 90 s of an approved plan', [...running, approved], 90_000],
    ['after 5 min of an unattended trial', running, 300_000],
  ])('pages under any other policy %s', (_, records, atMs) => {
    expect(firstPageAtMs({}, records)).toBe(atMs);
  });
});

test.each([
  [1, 1],
  [2, null],
] as const)('after a SEV2 page, a SEV%d page about an action is sent with the severity %s', (severity, expected) => {
  const note: AgentNotification = { severity, title: why, text: [], incidentId, decisionId: 'D-1', reason };
  expect(pageAfterAction(pagingAfter(call()).agent, note, 7_000)?.severity ?? null).toBe(expected);
  expect(pageAfterAction(pagingAfter(call({ severity: 1 })).agent, note, 7_000)).toBeNull();
});

test('an incident that rises to SEV1 pages at once, also after a SEV2 page', () => {
  const { record, pagesAt } = pagingAfter(call());
  expect(pagesAt(1, 30_000)).toEqual([]);
  record(incident({ severity: 1 }));
  expect(pagesAt(30_001)).toEqual([30_001]);
});

test('a page for an outcome is not repeated in its own step', () => {
  const { agent, step } = pagingAfter();
  const log = step(50_000);
  pageOnCall(agent, log, 50_000, []);
  expect(log.requests.filter(({ type }) => type === 'notify')).toHaveLength(1);
});

test('a new leader awaits the pages of an outage before it pages for a SEV1', () => {
  const { pagesAt } = pagingAfter(...planned({ severity: 1, state: 'verifying' }), sample.action);
  expect(pagesAt(1, 20_000, 20_001)).toEqual([20_001]);
});

describe('after a page', () => {
  const sent = (decisionId: 'D-1' | null, text = ''): Notification => {
    const note = { severity: 2, title: '', text, incidentId, decisionId, reason } as const;
    return { type: 'notification', atMs: 1, id: 'N-1', kind: 'page', incidentId, raisedAtMs: 1, note, deliveries: [] };
  };

  test('a repair that the page did not describe is announced once, with its command', () => {
    const { notes } = pagingAfter(sent(null), ...planned(), sample.approval);
    const [notice, ...others] = notes(2_000);
    expect([notice?.kind, notice?.decisionId, others, notes(3_000)]).toEqual(['notice', 'D-1', [], []]);
    expect(linesOf(notice)).toContain(`homeostat approve ${incidentId}`);
  });

  test('a repair that it has described is news only if it did not yet ask for approval', () => {
    const notesAfter = (text: string) => pagingAfter(sent('D-1', text), ...planned(), sample.approval).notes(2_000);
    expect(notesAfter(`homeostat approve ${incidentId}`)).toEqual([]);
    expect(notesAfter('The agent is about to start this repair.')).toHaveLength(1);
  });

  function approvedDuringHarm(...more: AgentRecord[]) {
    const answers = sample.approved.answers.map((answer) => ({ ...answer, atMs: 10_000 }));
    const paging = pagingAfter(
      call(),
      ...planned(),
      { ...sample.approved, answers },
      { ...sample.action, state: 'intended', ok: null },
      ...more,
    );
    trackIncident(paging.agent.analysis.incidents, incident()).harmSinceMs = -90_000;
    return paging;
  }

  test('its approver is not paged again while the repair is judged, for up to 5 min', () => {
    expect(approvedDuringHarm().pagesAt(70_000, 299_000, 300_000)).toEqual([300_000]);
  });

  test('the symptoms have 50 s to clear after a success, and no time after a failure', () => {
    const ended = (result: 'succeeded' | 'failed') => approvedDuringHarm({ ...sample.outcome, result, atMs: 70_000 });
    expect(ended('succeeded').pagesAt(70_000, 119_000, 120_000)).toEqual([120_000]);
    expect(ended('failed').pagesAt(70_000)).toEqual([70_000]);
  });
});

test('harm that has lasted when its incident opens pages after the rules have had 3 s to plan', () => {
  const { agent, pagesAt } = pagingAfter();
  trackIncident(agent.analysis.incidents, incident()).harmSinceMs = -90_000;
  expect(pagesAt(0, 2_999, 3_000)).toEqual([3_000]);
});

describe('a paged incident that is merged into another', () => {
  const other = incident({ id: 'INC-0002', mergedIds: [incidentId] });
  const merged = resolved({ resolution: 'merged', title: statement('part-of', { title: why, incident: other.id }) });

  test('sends no second page, unless the severity rises', () => {
    expect(pagingAfter(call(), merged, other).pagesAt(60_000, 120_000)).toEqual([]);
    expect(pagingAfter(call(), merged, { ...other, severity: 1 }).pagesAt(0, 60_000)).toEqual([60_000]);
  });

  test('does not stand in for the page of a fault that came over 2 min later', () => {
    const pagesIfOpenedAt = (openedAtMs: number) => {
      const mergedThen = { ...merged, atMs: openedAtMs, resolvedAtMs: openedAtMs };
      const paging = pagingAfter(call({ atMs: 0 }), mergedThen, { ...other, atMs: openedAtMs, openedAtMs });
      return paging.pagesAt(openedAtMs + 60_000).length;
    };
    expect([120_000, 121_000].map(pagesIfOpenedAt)).toEqual([0, 1]);
  });

  test('passes on its acknowledgement, unless the other incident is more severe', () => {
    const owned = control('owned', { person: { id: 'unix:maria', via: 'cli' } });
    expect(pagingAfter(owned, merged, other).pagesAt(60_000)).toEqual([]);
    expect(pagingAfter(owned, { ...merged, severity: 3 }, other).pagesAt(60_000)).toEqual([60_000]);
  });

  test('keeps its alert open until the other incident ends', () => {
    const paging = pagingAfter(call(), merged, other);
    expect(paging.alerts(10_000)).toMatchObject([{ note: { incidentId }, endedAtMs: null }]);
    paging.record({ ...other, atMs: 20_000, resolvedAtMs: 20_000 });
    expect(paging.alerts(20_000)).toMatchObject([{ note: { incidentId }, endedAtMs: 20_000 }]);
  });
});

test.each([
  [5_000, 1],
  [9_000, 0],
])('an incident that ends at 9 s after only a notice at %i ms has %i ended alerts', (raisedAtMs, count) => {
  const note = { severity: 4, title: '', text: '', incidentId, decisionId: null, reason: null } as const;
  const about = { id: 'notice', kind: 'notice', incidentId, raisedAtMs, note, deliveries: [] } as const;
  const paging = pagingAfter({ type: 'notification', atMs: raisedAtMs, ...about }, resolved());
  expect(paging.alerts(9_000)).toHaveLength(count);
});
