import {
  answerApproval,
  expireApproval,
  requestApproval,
  revokeApproval,
  type SubmittedApprovalAnswer,
} from '../../agent/guard/approvals.ts';
import { decideVerdict, type GuardInput } from '../../agent/guard/decide.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { Approval, Operator } from '../../model/plans/approval.ts';
import { actionOn, guardInputFor, noonMs, policyOf, priorAction } from '../agent/guard/fixture.ts';
import { type RandomChoices, seededChoices } from './choices.ts';

/** The requirements of an approval request, in a form that the oracle reads. */
interface ApprovalTerms {
  readonly groups: Readonly<Record<string, readonly string[]>>;
  readonly from: readonly string[];
  readonly need: number;
  readonly oneFromEach: boolean;
  readonly expiresMs: number;
}

interface CompiledTerms {
  readonly terms: ApprovalTerms;
  readonly policy: Policy;
}

const groups = { oncall: ['unix:maria', 'unix:ivo', 'slack:U0MARIA'], platform: ['unix:lena', 'token:deploy'] };
const unauthorizedIds = [
  'unix:eve',
  'unix:Maria',
  'maria',
  'unix:maria ',
  'slack:UNIX:MARIA',
  'slack:B0MARIA',
  'token:maria',
  '',
];

/** Every combination of approval requirements, each compiled once. */
export function approvalSettings(): CompiledTerms[] {
  const froms = [['oncall'], ['platform'], ['oncall', 'platform']];
  return froms.flatMap((from) =>
    [1, 2, 3].flatMap((need) =>
      [false, true]
        .filter((oneFromEach) => !oneFromEach || need >= from.length)
        .map((oneFromEach) => {
          const terms: ApprovalTerms = { groups, from, need, oneFromEach, expiresMs: 300_000 };
          return { terms, policy: policyOf(write(terms)) };
        }),
    ),
  );
}

function write({ from, need, oneFromEach }: ApprovalTerms): string {
  const people = Object.fromEntries(Object.entries(groups).map(([id, users]) => [id, { users }]));
  return JSON.stringify({
    version: 1,
    name: 'approvals',
    mode: 'autonomous',
    timezone: 'UTC',
    people,
    limits: {
      targetsAtOnce: 50,
      capacityAtOnce: 1,
      keepHealthy: { worker: 0 },
      changeBudget: { perTarget: '9 per 1h' },
    },
    approval: { from, need, oneFromEach, expires: '5m' },
    rules: [{ id: 'ask', effect: 'ask', actions: ['*'], why: 'campaign' }],
  });
}

/** Runs one approval request against a series of valid and invalid responses. Returns the violations. */
export function runApprovalRound(
  seed: number,
  settings: readonly CompiledTerms[],
): { broken: string[]; approved: boolean } {
  const choices = seededChoices(seed);
  const { terms, policy } = choices.pick(settings);
  const input = guardInputFor({ policy, actions: [actionOn('instance.restart', 'worker-1')] });
  const requester = choices.chance(0.3) ? operatorOf(choices.pick(allApprovers(terms))) : null;
  let approval = requestApproval(input.plan, decideVerdict(input), noonMs, requester);
  const ledger = openLedger(terms, requester, approval.planHash);
  const broken: string[] = [];
  const answers = drawAnswers(choices, terms, approval.planHash);
  let nowMs = noonMs;
  for (const given of answers) {
    nowMs += choices.pick([0, 1, 1_000, 60_000, 299_999, 300_000]);
    if (choices.chance(0.1)) approval = expireApproval(approval, nowMs);
    if (choices.chance(0.02)) {
      approval = revokeApproval(approval, operatorOf('unix:lena'), nowMs, null);
      ledger.closed = true;
    }
    const expected = ledger.wouldAccept(given, nowMs);
    const result = answerApproval(approval, given, policy, nowMs);
    if (result.accepted && !expected) broken.push(`accepted ${JSON.stringify(given)} at +${nowMs - noonMs} ms`);
    if (!result.accepted && expected) broken.push(`refused ${JSON.stringify(given)}: ${result.code}`);
    if (result.accepted) ledger.take(given);
    approval = result.approval;
  }
  const approved = approval.state === 'approved';
  if (approved && !ledger.isFull()) broken.push('approved by too few');
  broken.push(...spendTwice(input, approval, ledger.isFull() && !ledger.closed, nowMs));
  return { broken, approved };
}

/** Submits the plan repeatedly. It may be executed only once, and only with enough approvals. */
function spendTwice(input: GuardInput, approval: Approval, mayAct: boolean, nowMs: number): string[] {
  const broken: string[] = [];
  const facts = { ...input.facts, lease: { epoch: 1, expiresAtMs: nowMs + 1 }, causeSinceMs: nowMs - 3_600_000 };
  const passes = (history: GuardInput['facts']['history'], plan = input.plan) =>
    decideVerdict({ ...input, plan, nowMs, approval, facts: { ...facts, history } }).effect === 'auto';
  const first = passes([]);
  if (first && !mayAct) broken.push('acted without enough approvals');
  const spent = priorAction({ decisionId: 'D-1', atMs: nowMs - 1, outcome: 'succeeded' });
  if (passes([spent])) broken.push('acted twice on one approval');
  if (passes([], { ...input.plan, planHash: 'edited' })) broken.push('acted on an edited plan');
  if (passes([], { ...input.plan, decisionId: 'D-2' })) broken.push('acted on another decision');
  return broken;
}

interface Ledger {
  closed: boolean;
  wouldAccept(given: SubmittedApprovalAnswer, nowMs: number): boolean;
  take(given: SubmittedApprovalAnswer): void;
  isFull(): boolean;
}

/** The oracle: an independent record of who has responded, derived only from the terms. */
function openLedger(terms: ApprovalTerms, requester: Operator | null, planHash: string): Ledger {
  const yes = new Set<string>();
  const answered = new Set<string>();
  const allowed = new Set(allApprovers(terms));
  const isFull = () =>
    yes.size >= terms.need && (!terms.oneFromEach || terms.from.every((id) => hasOwnMember(id, terms, yes)));
  return {
    closed: false,
    wouldAccept({ person, planHash: hash, answer }, nowMs) {
      const isForged = person.id.startsWith('slack:') !== (person.via === 'slack');
      const isLate = nowMs >= noonMs + terms.expiresMs;
      const isOwn = answer === 'approve' && person.id === requester?.id;
      const isOpen = !this.closed && !isFull() && !isLate;
      return isOpen && !isForged && !isOwn && allowed.has(person.id) && !answered.has(person.id) && hash === planHash;
    },
    take({ person, answer }) {
      answered.add(person.id);
      if (answer === 'deny') this.closed = true;
      else yes.add(person.id);
    },
    isFull,
  };
}

/** The groups in this campaign are disjoint, so one member of each group means distinct approvers. */
function hasOwnMember(id: string, { groups: all }: ApprovalTerms, yes: ReadonlySet<string>): boolean {
  return (all[id] ?? []).some((approver) => yes.has(approver));
}

function allApprovers({ from, groups: all }: ApprovalTerms): string[] {
  return from.flatMap((id) => all[id] ?? []);
}

function operatorOf(id: string): Operator {
  return { id, via: id.startsWith('slack:') ? 'slack' : 'cli' };
}

function drawAnswers(choices: RandomChoices, terms: ApprovalTerms, planHash: string): SubmittedApprovalAnswer[] {
  const { pick, chance, int } = choices;
  const honest = (): SubmittedApprovalAnswer => ({
    person: operatorOf(pick(allApprovers(terms))),
    answer: chance(0.95) ? 'approve' : 'deny',
    planHash,
    reason: null,
  });
  const answers = Array.from({ length: 1 + int(6) }, () => (chance(0.6) ? honest() : mutated(honest(), choices)));
  // Replays and double deliveries, in any order.
  return answers.flatMap((one) => (chance(0.2) ? [one, one] : [one]));
}

function mutated(given: SubmittedApprovalAnswer, { pick, int }: RandomChoices): SubmittedApprovalAnswer {
  const { person, planHash } = given;
  return pick<SubmittedApprovalAnswer>([
    { ...given, planHash: 'hash-of-another-incident' },
    { ...given, planHash: planHash.toUpperCase() },
    { ...given, planHash: '' },
    { ...given, person: { ...person, id: pick(unauthorizedIds) } },
    { ...given, person: { ...person, via: person.via === 'slack' ? 'api' : 'slack' } },
    { ...given, person: { ...person, via: 'policy' }, planHash: 'by-the-policy' },
    { ...given, person: { ...person, id: person.id.slice(0, -1 - int(2)) } },
    { ...given, person: { ...person, id: `${person.id}\u0000` } },
  ]);
}
