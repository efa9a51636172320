import { expect, test } from 'vitest';
import { dueEscalationLevel, pageRecipientsOf, raisedPages } from '../../../agent/guard/escalation.ts';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { PageRecord } from '../../../model/alerts/page-record.ts';
import { type AgentRecord, type ControlRecord, createControlRecord } from '../../../model/record.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { approval, incident, plan } from '../../views/records.ts';
import { policyOf } from './fixture.ts';

const minuteMs = 60_000;
const groups = 'people: { oncall: { users: ["unix:maria"] }, platform: { users: ["unix:lena"] } }';
const policyWith = (escalation: string) =>
  policyOf(`{ version: 1, name: ladder, mode: observe, timezone: UTC, ${groups}, rules: []${escalation} }`);
const twoLevels = policyWith(', escalation: [{ to: oncall }, { to: platform, after: 10m }]');

const page = (minute: number, rung: number, severity: PageRecord['severity'] = 1): PageRecord => {
  const about = { incidentId: incident.id, decisionId: null, rule: 'workers', code: 'GUARD_RULE_DENY' } as const;
  return { type: 'call', atMs: minute * minuteMs, severity, to: [], rung, ...about };
};
const control = (event: ControlRecord['event'], minute: number): AgentRecord => {
  const person = { id: 'unix:maria', via: 'cli' } as const;
  return { ...createControlRecord(event, minute * minuteMs, verbatimStatement('')), person, incidentId: incident.id };
};
const answer = (choice: 'approve' | 'deny', minute: number): AgentRecord => {
  const person = { id: 'unix:maria', via: 'cli' } as const;
  const answers = [{ person, answer: choice, atMs: minute * minuteMs, reason: null }];
  return { ...approval, state: choice === 'approve' ? 'approved' : 'rejected', answers };
};

function dueAfter(minute: number, ...records: readonly AgentRecord[]): number | null {
  const knowledge = createKnowledge();
  for (const record of [incident, plan, ...records]) applyRecordToKnowledge(knowledge, record);
  return dueEscalationLevel(knowledge, twoLevels, { id: incident.id, severity: 1 }, minute * minuteMs);
}

test('each escalation level is paged once, and the next if no one acknowledges in time', () => {
  expect(dueAfter(0)).toBe(1);
  expect(dueAfter(9, page(0, 1))).toBeNull();
  expect(dueAfter(10, page(0, 1))).toBe(2);
  expect(dueAfter(59, page(0, 1), page(10, 2))).toBeNull();
});

test('escalation restarts after an hour, even if the incident was acknowledged', () => {
  expect(dueAfter(70, page(0, 1), page(10, 2))).toBe(1);
  expect(dueAfter(61, page(0, 1), control('owned', 2))).toBeNull();
  expect(dueAfter(62, page(0, 1), control('owned', 2))).toBe(1);
});

test('acknowledging an incident or denying its plan stops escalation', () => {
  expect(dueAfter(30, page(0, 1), control('owned', 5))).toBeNull();
  expect(dueAfter(30, page(0, 1), answer('deny', 5))).toBeNull();
  expect(dueAfter(3, answer('deny', 2))).toBeNull();
});

test('after an approval or a silence, the first level is paged again if the incident persists', () => {
  expect(dueAfter(7, page(0, 1), answer('approve', 5))).toBe(1);
  expect(dueAfter(30, page(0, 1), control('silenced', 5))).toBe(1);
  expect(dueAfter(8, page(0, 1), answer('approve', 5), page(7, 1))).toBeNull();
});

test('after the clock was set back, an approval dated in the future causes one page and then escalation', () => {
  const before = [page(40, 1), answer('approve', 45)];
  expect(dueAfter(5, ...before)).toBe(1);
  expect(dueAfter(5, ...before, page(5, 1))).toBeNull();
  expect(dueAfter(15, ...before, page(5, 1))).toBe(2);
});

test('after the clock was set back, a page dated in the future is escalated once', () => {
  expect(dueAfter(5, page(40, 1))).toBe(2);
  expect(dueAfter(5, page(40, 1), page(5, 2))).toBeNull();
});

test('a page at the instant of an approval is not due again', () => {
  expect(dueAfter(5, answer('approve', 5), page(5, 1))).toBeNull();
  expect(dueAfter(5, page(4, 1), answer('approve', 5))).toBe(1);
});

test('a less severe page does not count once the incident is SEV1', () => {
  expect(dueAfter(5, page(0, 1, 3))).toBe(1);
  expect(dueAfter(5, page(0, 1, 2))).toBe(1);
  expect(dueAfter(5, page(0, 1, 1))).toBeNull();
});

test('without an escalation policy, the approvers are paged', () => {
  expect(policyWith('').escalation).toEqual([{ to: ['oncall', 'platform'], afterMs: 0 }]);
});

test.each(['escalation: [{ to: onkall }]', 'overrides: [{ limits: [storm], by: [onkall] }]'])(
  '%s is refused for naming an unknown group',
  (text) => {
    const parsed = parsePolicy(
      `{ version: 1, name: x, mode: observe, timezone: UTC, ${groups}, rules: [], ${text} }`,
      'p.yaml',
    );
    expect(parsed).toMatchObject({
      ok: false,
      problems: [
        { code: 'POLICY_UNKNOWN_GROUP', message: 'onkall is not a group of people', hint: 'did you mean oncall?' },
      ],
    });
  },
);

test('pages are listed oldest first', () => {
  const knowledge = createKnowledge();
  for (const record of [incident, page(5, 1), page(9, 1), page(2, 1)]) applyRecordToKnowledge(knowledge, record);
  expect(raisedPages(knowledge, incident.id).map(({ atMs }) => atMs / minuteMs)).toEqual([2, 5, 9]);
});

test('each level has its own recipients, and there are none beyond the last', () => {
  const people = { platform: { ...twoLevels.people.platform!, slackGroup: 'S0X' } };
  expect([1, 2, 3].map((level) => pageRecipientsOf({ ...twoLevels, people }, level))).toStrictEqual([
    [{ group: 'oncall' }],
    [{ group: 'platform', slackGroup: 'S0X' }],
    [],
  ]);
});
