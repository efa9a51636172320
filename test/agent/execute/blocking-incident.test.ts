import { expect, test } from 'vitest';
import { blockingIncidentOf } from '../../../agent/execute/blocking-incident.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { EntityRef, IncidentId } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Plan } from '../../../model/plan.ts';
import type { ReasonCode } from '../../../model/plans/reason-codes.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { incidentPages } from '../../../views/sent-pages.ts';
import { incident, verdict } from '../../views/records.ts';
import { actionOn, planFor, testCluster } from '../guard/fixture.ts';

const queue = { kind: 'queue', id: 'orders' } as const;
const group = { kind: 'replica-group', id: 'orders' } as const;

function about(id: IncidentId, entity: EntityRef, more: Partial<Incident> = {}): Incident {
  return { ...incident, id, entity, severity: 1, decisionIds: [], ...more };
}

/**
 * The incident that `symptom` waits for, given `root`, the running plans and the guard's denial code for its own plan.
 */
function rootOf(root: Incident, symptom: Incident, underWay: readonly Plan[], refusedBy?: ReasonCode) {
  const knowledge = createKnowledge();
  for (const one of [root, symptom]) applyRecordToKnowledge(knowledge, one);
  if (refusedBy !== undefined) {
    const own = planFor([actionOn('instance.start', 'worker-1')], testCluster(), {
      decisionId: 'D-9',
      incidentId: symptom.id,
    });
    const check = {
      name: 'x',
      ok: false,
      effect: 'deny',
      why: verbatimStatement(''),
      code: refusedBy,
      retryAfterMs: 1,
    } as const;
    applyRecordToKnowledge(knowledge, own);
    applyRecordToKnowledge(knowledge, { ...verdict, decisionId: 'D-9', checks: [{ ...check, code: null }, check] });
  }
  const executions = {
    has: (id: string) => underWay.some(({ decisionId }) => decisionId === id),
    plans: () => underWay,
  };
  return blockingIncidentOf({ knowledge, executions, monitor: { inventory: testCluster() } }, symptom);
}

const remediationOf = (id: string) =>
  planFor([actionOn('instance.start', id)], testCluster(), { decisionId: 'D-1', incidentId: 'INC-1' });

test('a backlog incident waits while its brokers or consumers are remediated for another incident', () => {
  expect(rootOf(about('INC-1', group), about('INC-2', queue), [remediationOf('broker-2')])).toBe('INC-1');
  expect(rootOf(about('INC-1', group), about('INC-2', queue), [remediationOf('worker-2')])).toBe('INC-1');
  expect(rootOf(about('INC-1', group), about('INC-2', queue), [remediationOf('gateway-1')])).toBeNull();
  expect(rootOf(about('INC-1', group), about('INC-2', queue), [])).toBeNull();
});

test("one dead worker's incident does not wait for another's", () => {
  const [first, second] = (['worker-1', 'worker-2'] as const).map((id) => ({ kind: 'instance', id }) as const);
  expect(rootOf(about('INC-1', first!), about('INC-2', second!), [remediationOf('worker-1')])).toBeNull();
});

test("a plan denied for a failed dependency waits for that dependency's incident, if that is severe enough to page", () => {
  const needs = (severity: Incident['severity'], root: EntityRef = group) =>
    rootOf(about('INC-1', root, { severity }), about('INC-2', queue, { decisionIds: ['D-9'] }), [], 'GUARD_NEEDS');
  expect(needs(1)).toBe('INC-1');
  expect(needs(1, { kind: 'node', id: 'node-2' })).toBe('INC-1');
  expect(needs(3)).toBeNull();
  expect(needs(1, { kind: 'workload', id: 'gateway' })).toBeNull();
});

test('two incidents never wait for each other', () => {
  const waiting = about('INC-1', group, { waitsFor: 'INC-2' });
  expect(rootOf(waiting, about('INC-2', queue), [remediationOf('broker-2')])).toBeNull();
});

test('operators paged for the root incident are also listed on the incident that waits for it', () => {
  const knowledge = createKnowledge();
  const call = { decisionId: null, severity: 1, to: ['oncall'], rule: 'workers', code: 'GUARD_RULE_DENY' } as const;
  applyRecordToKnowledge(knowledge, about('INC-1', group));
  applyRecordToKnowledge(knowledge, about('INC-2', queue, { waitsFor: 'INC-1' }));
  applyRecordToKnowledge(knowledge, { type: 'call', atMs: 5, incidentId: 'INC-1', ...call });
  expect(incidentPages(knowledge, 'INC-2')).toMatchObject([
    { person: 'oncall', atMs: 5, why: 'about INC-1, workers: a policy rule denies this action' },
  ]);
});

test('an incident does not wait if it is minor, is being remediated, or only its own plan is in the way', () => {
  const [root, plan] = [about('INC-1', group), remediationOf('broker-2')];
  const own: Plan = { ...plan, decisionId: 'D-9', incidentId: 'INC-2' };
  expect(rootOf(root, about('INC-2', queue, { severity: 3 }), [plan])).toBeNull();
  expect(rootOf(root, about('INC-2', queue, { decisionIds: ['D-9'] }), [plan, own], 'GUARD_NEEDS')).toBeNull();
  expect(rootOf(root, about('INC-2', queue), [own])).toBeNull();
});

test.each([
  ['GUARD_IN_FLIGHT', 'INC-1'],
  ['GUARD_WINDOW', null],
] as const)('a plan denied with %s, whose instances another plan is changing, waits for %s', (code, expected) => {
  const symptom = about('INC-2', { kind: 'workload', id: 'gateway' }, { decisionIds: ['D-9'] });
  expect(rootOf(about('INC-1', group), symptom, [remediationOf('worker-1')], code)).toBe(expected);
});
