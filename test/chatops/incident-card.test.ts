import { afterAll, beforeAll, expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge, type Knowledge } from '../../agent/knowledge/knowledge.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { messagePlainText } from '../../chatops/message.ts';
import { renderSlackForm, renderSlackMessage } from '../../chatops/slack/render.ts';
import type { Incident } from '../../model/incident.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { Plan } from '../../model/plan.ts';
import type { Approval, ApprovalState } from '../../model/plans/approval.ts';
import type { AgentRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { slackErrorOf } from '../fixtures/slack/rules.ts';
import { type ChatHarness, mariaUser, startChat } from './fixture.ts';

/** All journal records of one approved restart. */
let records: AgentRecord[] = [];
let chat: ChatHarness;

beforeAll(async () => {
  chat = await startChat();
  await chat.startBot();
  await chat.untilApprovalRequested();
  await chat.answer('approve', chat.pendingCard(), mariaUser);
  await chat.runForMs(300_000);
  records = chat.parts.rows.map(({ record }) => record);
});

afterAll(() => chat.stop());

/** Builds the knowledge from the records up to the first that matches `isLast`, followed by `added`. */
function knowledgeUntil(isLast: (record: AgentRecord) => boolean, ...added: AgentRecord[]): Knowledge {
  const knowledge = createKnowledge();
  for (const record of [...records.slice(0, records.findIndex(isLast) + 1), ...added])
    applyRecordToKnowledge(knowledge, record);
  return knowledge;
}

const isApprovalRequest = (record: AgentRecord) => record.type === 'approval' && record.state === 'requested';
const isOutcome = (record: AgentRecord) => record.type === 'outcome';
const isAnswered = (record: AgentRecord) => record.type === 'action' && record.state === 'answered';
const isAction = (record: AgentRecord) => record.type === 'action';

const approvalRequest = () => records.find(isApprovalRequest) as Approval;
const ended = (state: ApprovalState, why: string) => () =>
  knowledgeUntil(isApprovalRequest, { ...approvalRequest(), state, why: verbatimStatement(why) });
const outcome = (part: Partial<Outcome>) => () =>
  knowledgeUntil(isAnswered, { ...(records.find(isOutcome) as Outcome), ...part });

const states: Readonly<Record<string, () => Knowledge>> = {
  waiting: () => knowledgeUntil(isApprovalRequest),
  approved: () => knowledgeUntil((record) => record.type === 'approval' && record.state === 'approved'),
  acting: () => knowledgeUntil(isAction),
  verifying: () => knowledgeUntil(isAnswered),
  succeeded: () => knowledgeUntil(isOutcome),
  failed: outcome({ result: 'failed', why: verbatimStatement('worker-3 is not ready after 2 min') }),
  inconclusive: outcome({ result: 'inconclusive', why: verbatimStatement('nothing was measured') }),
  undone: outcome({ result: 'failed', undone: 'undone', why: verbatimStatement('it made things worse') }),
  rejected: () => {
    const answer = {
      person: { id: 'slack:U0IVO', via: 'slack' },
      answer: 'deny',
      atMs: approvalRequest().atMs,
      reason: 'deploy first',
    } as const;
    return knowledgeUntil(isApprovalRequest, { ...approvalRequest(), state: 'rejected', answers: [answer] });
  },
  expired: ended('expired', 'no approver answered in time'),
  withdrawn: ended('withdrawn', 'the plan no longer fits the cluster'),
  revoked: ended('revoked', 'revoked by slack:U0LENA'),
  superseded: ended('superseded', 'D-2 took its place'),
};

const tokenOf = ({ verb }: { verb: string }) => `token-of-${verb}`;

test.for(Object.keys(states))('the card of an approval request that is %s matches its golden files', async (state) => {
  const drawn = incidentCard({ knowledge: states[state]!(), nowMs: 0 }, approvalRequest().incidentId, {
    clusterId: 'stream-small',
    tokenOf,
  })!;
  const slack = renderSlackMessage(drawn.message);
  expect(slackErrorOf('chat.postMessage', { channel: 'C0OPS', ...slack })).toBeNull();
  await expect(`${messagePlainText(drawn.message)}\n`).toMatchFileSnapshot(`golden/${state}.txt`);
  await expect(`${JSON.stringify(slack.blocks, null, 2)}\n`).toMatchFileSnapshot(`golden/${state}.json`);
});

test('only a pending approval request has approve and deny buttons', () => {
  for (const [state, known] of Object.entries(states)) {
    const { message } = incidentCard({ knowledge: known(), nowMs: 0 }, approvalRequest().incidentId, {
      clusterId: 'stream-small',
      tokenOf,
    })!;
    expect(message.buttons.some(({ verb }) => verb === 'approve' || verb === 'deny')).toBe(state === 'waiting');
  }
});

test("hostile text stays within Slack's limits and creates no mentions", () => {
  const hostile = '<!channel> <@U0MARIA> slack:U0MARIA *bold* \u202e\u0007 & '.repeat(200);
  const incident = {
    ...(records.findLast((one) => one.type === 'incident' && one.id === approvalRequest().incidentId) as Incident),
  };
  const plan = records.find((record) => record.type === 'plan') as Plan;
  const knowledge = knowledgeUntil(
    isApprovalRequest,
    { ...incident, title: verbatimStatement(hostile), resolvedAtMs: null },
    { ...plan, playbook: hostile },
  );
  const why = { ...approvalRequest(), state: 'withdrawn' as const, why: verbatimStatement(hostile) };
  applyRecordToKnowledge(knowledge, why);
  const drawn = incidentCard({ knowledge, nowMs: 0 }, incident.id, { clusterId: hostile, tokenOf })!;
  const slack = renderSlackMessage(drawn.message);

  expect(slackErrorOf('chat.postMessage', { channel: 'C0OPS', ...slack })).toBeNull();
  expect(slack.text).not.toMatch(/[<>]/);
  expect(JSON.stringify(slack.blocks)).not.toMatch(/"type":"(mrkdwn|user|link|broadcast)"/);
  expect(JSON.stringify(slack)).not.toMatch(/\u202e|\\u0007/);
});

test('the form carries its token and nothing else', () => {
  const form = renderSlackForm({
    token: 'token-of-approve',
    title: `Approve INC-0001 ${'x'.repeat(40)}`,
    closeLabel: 'Not now',
    submitLabel: 'Approve',
    facts: [{ label: 'Plan', value: ['restart'] }],
    inputs: [{ id: 'number', label: 'Type INC-0001', optional: false }],
  });
  expect(slackErrorOf('views.open', { trigger_id: 't', view: form })).toBeNull();
  expect(form.private_metadata).toBe('token-of-approve');
});
