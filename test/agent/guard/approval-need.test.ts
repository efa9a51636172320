import { expect, test } from 'vitest';
import {
  canSelfApprove,
  hasEnoughApprovals,
  isApprovalValid,
  strictestApprovalRequirement,
} from '../../../agent/guard/approval-need.ts';
import type { ApprovalAnswer } from '../../../model/plans/approval.ts';
import type { ApprovalNeed } from '../../../model/verdict.ts';
import { noonMs, policyOf, testApproval } from './fixture.ts';

const policy = policyOf(`
version: 1
name: people
mode: autonomous
timezone: UTC
people:
  a: { users: ["unix:ann", "unix:both"] }
  b: { users: ["unix:bob", "unix:both", "slack:B0T"], slackGroup: S0B }
  c: { users: ["unix:cid"] }
approval: { from: [a] }
rules: []
`);

const need = (from: readonly string[], more: Partial<ApprovalNeed> = {}): ApprovalNeed => ({
  from,
  need: 1,
  oneFromEach: false,
  expiresMs: 600_000,
  ...more,
});

function by(id: string, more: Partial<ApprovalAnswer> = {}): ApprovalAnswer {
  return { person: { id, via: 'cli' }, answer: 'approve', atMs: noonMs, reason: null, ...more };
}

test('merges approval requirements in any order: common groups, most approvers, shortest expiry', () => {
  const both = [need(['b', 'a'], { need: 2, expiresMs: 5 }), need(['c', 'b'], { expiresMs: 9 })];
  const strictest = { from: ['b'], need: 2, oneFromEach: false, expiresMs: 5 };
  expect(strictestApprovalRequirement(need(['a']), both)).toEqual(strictest);
  expect(strictestApprovalRequirement(need(['a']), both.toReversed())).toEqual(strictest);
  expect(strictestApprovalRequirement(need(['c', 'a'], { need: 3 }), [])).toEqual(need(['a', 'c'], { need: 3 }));
  expect(strictestApprovalRequirement(need(['a'], { need: 3 }), [need(['b'])])).toMatchObject({ from: ['b'], need: 3 });
});

test('requirements without a common group need one approval from each group', () => {
  expect(strictestApprovalRequirement(need(['a']), [need(['b']), need(['a'])])).toEqual(
    need(['a', 'b'], { need: 2, oneFromEach: true }),
  );
  expect(strictestApprovalRequirement(need([]), [])).toEqual(need([]));
});

test('no group is dropped if one requirement needs an approval from each', () => {
  const needs = [need(['c', 'a'], { need: 2, oneFromEach: true }), need(['a'])];
  expect(strictestApprovalRequirement(need(['a']), needs)).toEqual(need(['a', 'c'], { need: 2, oneFromEach: true }));
});

test.each<[string, readonly ApprovalAnswer[], ApprovalNeed, boolean]>([
  ['one of the group', [by('unix:ann')], need(['a']), true],
  ['one of another group', [by('unix:bob')], need(['a']), false],
  ['a denial', [by('unix:ann', { answer: 'deny' })], need(['a']), false],
  ['a bot that is listed', [by('slack:B0T', { groups: ['b'] })], need(['b']), false],
  ['the same person twice', [by('unix:ann'), by('unix:ann')], need(['a'], { need: 2 }), false],
  ['two people', [by('unix:ann'), by('unix:both')], need(['a'], { need: 2 }), true],
  ['a chat member whose group was read', [by('slack:U0X', { groups: ['b'] })], need(['b']), true],
  ['a chat member of another group', [by('slack:U0X', { groups: ['a'] })], need(['a']), false],
  ['a chat member of no group', [by('slack:U0X')], need(['b']), false],
  ['a shell user who claims a chat group', [by('unix:eve', { groups: ['b'] })], need(['b']), false],
  ['a chat member of a group that is gone', [by('slack:U0X', { groups: ['gone'] })], need(['gone']), false],
  ['one person for two groups', [by('unix:both')], need(['a', 'b'], { oneFromEach: true }), false],
  ['one each', [by('unix:both'), by('unix:ann')], need(['a', 'b'], { need: 2, oneFromEach: true }), true],
  [
    'one each, in the other order',
    [by('unix:ann'), by('unix:both')],
    need(['b', 'a'], { need: 2, oneFromEach: true }),
    true,
  ],
  ['two of one group', [by('unix:ann'), by('unix:cid')], need(['a', 'b'], { need: 2, oneFromEach: true }), false],
  [
    'three, of whom one must step aside for another',
    [by('unix:both'), by('unix:ann'), by('unix:cid')],
    need(['a', 'b', 'c'], { need: 3, oneFromEach: true }),
    true,
  ],
  [
    'people for one group thrice',
    [by('unix:ann'), by('unix:both'), by('unix:bob')],
    need(['a', 'b', 'c'], { need: 3, oneFromEach: true }),
    false,
  ],
])('whether an approval requirement is satisfied by %s', (_who, answers, asked, filled) => {
  expect(hasEnoughApprovals(answers, asked, policy)).toBe(filled);
});

const granted = (more: Parameters<typeof testApproval>[0] = {}) =>
  testApproval({ answers: [by('unix:ann', { atMs: noonMs - 1_000 }), by('unix:both')], need: need(['a']), ...more });

test('an approval expires after its last answer, by the shorter of the two expiry times', () => {
  const covers = (startingAtMs: number | null, asked = need(['a']), given = granted()) =>
    isApprovalValid(given, asked, policy, startingAtMs);
  expect(covers(noonMs + 599_999)).toBe(true);
  expect(covers(noonMs + 600_000)).toBe(false);
  expect(covers(noonMs + 5_000, need(['a'], { expiresMs: 5_000 }))).toBe(false);
  expect(covers(noonMs + 5_000, need(['a']), granted({ need: need(['a'], { expiresMs: 5_000 }) }))).toBe(false);
  expect(covers(null)).toBe(true);
  expect(covers(noonMs, need(['c']))).toBe(false);
});

test('the requester cannot approve unless the policy allows it, but may deny', () => {
  const own = granted({ requestedBy: { id: 'unix:both', via: 'cli' } });
  expect(isApprovalValid(own, need(['a']), policy, noonMs)).toBe(false);
  expect(isApprovalValid(own, need(['a']), { ...policy, ownRequest: true }, noonMs)).toBe(true);
  expect(isApprovalValid(granted({ requestedBy: { id: 'unix:cid', via: 'cli' } }), need(['a']), policy, noonMs)).toBe(
    true,
  );
  const denied = granted({
    requestedBy: { id: 'unix:cid', via: 'cli' },
    answers: [by('unix:ann'), by('unix:cid', { answer: 'deny' })],
  });
  expect(isApprovalValid(denied, need(['a']), policy, noonMs)).toBe(true);
});

test('a request that excludes its requester overrules a policy that allows self-approval', () => {
  const lenient = { ...policy, ownRequest: true };
  expect(canSelfApprove(testApproval({}), lenient)).toBe(true);
  expect(canSelfApprove(testApproval({ excludesRequester: true }), lenient)).toBe(false);
});
