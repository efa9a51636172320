import { expect, test } from 'vitest';
import {
  answerApproval,
  expireApproval,
  requestApproval,
  revokeApproval,
  supersedeApproval,
  withdrawApproval,
} from '../../../agent/guard/approvals.ts';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import type { Approval, Operator } from '../../../model/plans/approval.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { guardInputFor, noonMs, policyWith } from './fixture.ts';

const policy = policyWith(
  {},
  'replace:rules:\n  - { id: k, effect: ask, actions: ["*"], why: t, approval: { from: [oncall, platform], need: 2, oneFromEach: true, expires: 5m } }',
);
const requester: Operator = { id: 'unix:ivo', via: 'cli' };
const maria: Operator = { id: 'unix:maria', via: 'cli' };
const lena: Operator = { id: 'unix:lena', via: 'api' };

function approvalRequest(requestedBy: Operator | null = null): Approval {
  const input = guardInputFor({ policy });
  return requestApproval(input.plan, decideVerdict(input), noonMs, requestedBy);
}

type Given = Partial<Parameters<typeof answerApproval>[1]>;

function answer(approval: Approval, user: Operator, more: Given = {}, nowMs = noonMs + 1_000) {
  return answerApproval(
    approval,
    { person: user, answer: 'approve', planHash: 'hash-1', reason: null, ...more },
    policy,
    nowMs,
  );
}

test('an approval request holds the plan hash, the requirement and the expiry time', () => {
  expect(approvalRequest()).toMatchObject({
    id: 'D-1',
    planHash: 'hash-1',
    state: 'requested',
    expiresAtMs: noonMs + 300_000,
    need: { from: ['oncall', 'platform'], need: 2, oneFromEach: true },
  });
});

test('one approver from each of two groups approves the request', () => {
  const first = answer(approvalRequest(), maria);
  expect(first).toMatchObject({ accepted: true, approval: { state: 'requested' } });
  const second = answer(first.approval, lena);
  expect(second).toMatchObject({ accepted: true, approval: { state: 'approved' } });
  expect(second.approval.answers.map((given) => given.groups)).toEqual([['oncall'], ['platform']]);
});

test('two approvers from one group do not satisfy one-from-each', () => {
  const first = answer(approvalRequest(), maria);
  expect(answer(first.approval, requester).approval.state).toBe('requested');
});

test('one denial rejects the request', () => {
  const denied = answer(approvalRequest(), maria, { answer: 'deny', reason: 'deploy first' });
  expect(denied).toMatchObject({
    accepted: true,
    approval: { state: 'rejected', why: statement('rejected-by', { person: 'unix:maria', reason: 'deploy first' }) },
  });
  expect(answer(denied.approval, lena).code).toBe('APPROVAL_CLOSED');
});

test.each<[string, string, Operator, Given]>([
  ['an outsider', 'APPROVAL_NOT_ALLOWED', { id: 'unix:eve', via: 'cli' }, {}],
  ['an outsider who wants to deny', 'APPROVAL_NOT_ALLOWED', { id: 'unix:eve', via: 'cli' }, { answer: 'deny' }],
  ['a display name', 'APPROVAL_NOT_ALLOWED', { id: 'maria', via: 'cli' }, {}],
  ['a name in other letters', 'APPROVAL_NOT_ALLOWED', { id: 'unix:Maria', via: 'cli' }, {}],
  ['a Unix name that came through Slack', 'APPROVAL_NOT_ALLOWED', { id: 'unix:maria', via: 'slack' }, {}],
  ['the policy itself', 'APPROVAL_NOT_ALLOWED', { id: 'unix:maria', via: 'policy' }, {}],
  [
    'a bot',
    'APPROVAL_NOT_ALLOWED',
    { id: 'slack:B012', via: 'slack' },
    { liveGroups: new Map([['S0PLATFORM', new Set(['B012'])]]) },
  ],
  ['whoever asked', 'APPROVAL_OWN_REQUEST', requester, {}],
  ['somebody who saw another plan', 'APPROVAL_HASH_MISMATCH', maria, { planHash: 'hash-2' }],
])('refuses %s: %s', (_name, code, user, more) => {
  const asked = approvalRequest(requester);
  expect(answer(asked, user, more)).toEqual({ accepted: false, code, approval: asked });
});

test('the same approver counts once', () => {
  const first = answer(approvalRequest(), maria);
  expect(answer(first.approval, maria).code).toBe('APPROVAL_ALREADY_ANSWERED');
});

test('the requester may deny their own request', () => {
  expect(answer(approvalRequest(requester), requester, { answer: 'deny' }).approval.state).toBe('rejected');
});

test('members of a Slack group count while they are in it', () => {
  const user: Operator = { id: 'slack:U012', via: 'slack' };
  const liveGroups = new Map([['S0PLATFORM', new Set(['U012'])]]);
  expect(answer(approvalRequest(), user, { liveGroups })).toMatchObject({ accepted: true });
  expect(answer(approvalRequest(), user, { liveGroups: new Map([['S0OTHER', new Set(['U012'])]]) }).code).toBe(
    'APPROVAL_NOT_ALLOWED',
  );
  expect(answer(approvalRequest(), user).code).toBe('APPROVAL_NOT_ALLOWED');
});

test('an answer is accepted until the millisecond before expiry, and an unanswered request expires', () => {
  const asked = approvalRequest();
  expect(answer(asked, maria, {}, asked.expiresAtMs - 1).accepted).toBe(true);
  const late = answer(asked, maria, {}, asked.expiresAtMs);
  expect(late).toMatchObject({ accepted: false, code: 'APPROVAL_EXPIRED', approval: { state: 'expired' } });
  expect(expireApproval(asked, asked.expiresAtMs - 1)).toBe(asked);
  expect(expireApproval(asked, asked.expiresAtMs).state).toBe('expired');
  expect(answer(expireApproval(asked, asked.expiresAtMs), lena).code).toBe('APPROVAL_EXPIRED');
});

test('an answer dated before the request is refused', () => {
  expect(answer(approvalRequest(), maria, {}, noonMs - 1).code).toBe('APPROVAL_CLOSED');
});

test('open and granted approvals can be withdrawn, revoked and superseded; ended ones stay as they are', () => {
  const open = approvalRequest();
  const granted = answer(answer(open, maria).approval, lena).approval;
  for (const approval of [open, granted]) {
    expect(withdrawApproval(approval, noonMs, verbatimStatement('changed')).state).toBe('withdrawn');
    expect(revokeApproval(approval, lena, noonMs, 'no').state).toBe('revoked');
    expect(supersedeApproval(approval, noonMs, verbatimStatement('other plan')).state).toBe('superseded');
  }
  expect(expireApproval(granted, granted.expiresAtMs)).toBe(granted);
  const ended = revokeApproval(open, lena, noonMs, null);
  expect(withdrawApproval(ended, noonMs, verbatimStatement('x'))).toBe(ended);
  expect(revokeApproval(ended, lena, noonMs, 'x')).toBe(ended);
  expect(supersedeApproval(ended, noonMs, verbatimStatement('x'))).toBe(ended);
  expect(expireApproval(ended, ended.expiresAtMs)).toBe(ended);
});

test('an approver removed from the policy between two answers no longer counts', () => {
  const first = answer(approvalRequest(), maria).approval;
  const { oncall, ...others } = policy.people;
  const without = { ...policy, people: { ...others, oncall: { ...oncall!, users: ['unix:ivo'] } } };
  const given = { person: lena, answer: 'approve', planHash: 'hash-1', reason: null } as const;
  expect(answerApproval(first, given, without, noonMs + 2_000).approval.state).toBe('requested');
});

test('every closed approval request gives a readable reason', () => {
  expect(answer(approvalRequest(), maria, { answer: 'deny' }).approval).toMatchObject({
    state: 'rejected',
    why: statement('rejected-by', { person: 'unix:maria', reason: null }),
  });
  expect(answer(approvalRequest(), maria, { answer: 'deny', reason: 'not now' }).approval).toMatchObject({
    state: 'rejected',
    why: statement('rejected-by', { person: 'unix:maria', reason: 'not now' }),
  });
  expect(expireApproval(approvalRequest(), noonMs + 300_000)).toMatchObject({
    state: 'expired',
    why: statement('nobody-answered'),
  });
  expect(revokeApproval(approvalRequest(), maria, noonMs, null)).toMatchObject({
    state: 'revoked',
    why: statement('revoked-by', { person: 'unix:maria', reason: null }),
  });
  expect(revokeApproval(approvalRequest(), maria, noonMs, 'no')).toMatchObject({
    why: statement('revoked-by', { person: 'unix:maria', reason: 'no' }),
  });
});

test('a new request has no answers, and a request without a requirement has no approvers', () => {
  const input = guardInputFor({ policy });
  expect(approvalRequest()).toMatchObject({ type: 'approval', answers: [], requestedBy: null, why: null });
  const open = requestApproval(input.plan, { ...decideVerdict(input), approval: null }, noonMs);
  expect(open).toMatchObject({
    need: { from: [], need: 1, oneFromEach: false, expiresMs: 0 },
    expiresAtMs: noonMs,
  });
});

test('an answer is accepted from the instant of the request, not before', () => {
  expect(answer(approvalRequest(), maria, {}, noonMs).accepted).toBe(true);
  expect(answer(approvalRequest(), maria, {}, noonMs - 1)).toMatchObject({ accepted: false, code: 'APPROVAL_CLOSED' });
});

test('the requester may not approve, but another approver may', () => {
  expect(answer(approvalRequest(maria), maria).code).toBe('APPROVAL_OWN_REQUEST');
  expect(answer(approvalRequest(maria), lena).accepted).toBe(true);
  expect(answer(approvalRequest(maria), maria, { answer: 'deny' }).accepted).toBe(true);
});
