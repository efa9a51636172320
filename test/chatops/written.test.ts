import { expect, test } from 'vitest';
import { approvalForm, approvalsMessage, unshownTextRefusal } from '../../chatops/approval-message.ts';
import { Conversation } from '../../chatops/conversation.ts';
import { renderDiscordForm, renderDiscordMessage } from '../../chatops/discord/render.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { renderSlackForm, renderSlackMessage } from '../../chatops/slack/render.ts';
import { terminalTurn } from '../../chatops/terminal-turn.ts';
import type { Plan } from '../../model/plan.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { endedBy } from '../agent/knowledge/ended-incident.ts';
import { fakeAgent } from '../api/fixture.ts';
import { slackErrorOf } from '../fixtures/slack/rules.ts';
import { startMs } from '../views/records.ts';
import { commandStep, longPlan, script, writtenHash, writtenPlan, writtenRecords } from '../views/written-records.ts';

const nowMs = startMs + 60_000;
const options = { clusterId: 'lab', tokenOf: ({ planHash }: { planHash: string | null }) => planHash ?? '' };
const sourcesOf = (plan: Plan) => situationSourcesOf(fakeAgent(writtenRecords(plan)), nowMs);
const cardOf = (plan: Plan) => incidentCard(sourcesOf(plan), 'INC-0001', options)!.message;

test('the card and its form hold the command as literal text, and the button has its hash', () => {
  const plan = writtenPlan();
  const card = cardOf(plan);
  const action = { verb: 'approve', incidentId: 'INC-0001', decisionId: 'D-1', planHash: writtenHash } as const;
  const form = approvalForm('token', action, plan, sourcesOf(plan));
  const literal = JSON.stringify({ type: 'rich_text_preformatted', elements: [{ type: 'text', text: script }] });
  for (const sent of [renderSlackMessage(card), renderSlackForm(form)]) expect(JSON.stringify(sent)).toContain(literal);
  for (const sent of [renderDiscordMessage(card), renderDiscordForm(form)])
    expect(JSON.stringify(sent)).toContain(JSON.stringify(`\`\`\`\n${script}\n\`\`\``).slice(1, -1));
  expect(slackErrorOf('chat.postMessage', { channel: 'C1', ...renderSlackMessage(card) })).toBeNull();
  expect(card.buttons[0]).toMatchObject({ verb: 'approve', token: writtenHash });
  expect(unshownTextRefusal(sourcesOf(plan), plan)).toBeNull();
});

test.each([longPlan(), writtenPlan([commandStep('echo ``` filler')])])(
  'a message that cannot hold the text has none of it, and no Approve button',
  (plan) => {
    const card = cardOf(plan);
    expect(JSON.stringify(card)).not.toContain('filler');
    expect(card.buttons.map(({ verb }) => verb)).toEqual(['deny', 'details', 'own']);
    expect(unshownTextRefusal(sourcesOf(plan), plan)).toContain('homeostat why D-1');
  },
);

test('the list of approvals shows no text, so it cannot approve', () => {
  expect(approvalsMessage(sourcesOf(writtenPlan()), options).buttons.map(({ verb }) => verb)).toEqual(['deny']);
});

test.each(['approve 1', 'approve INC-0001', 'approve D-1'])(
  '"%s" shows the text, and waits for a yes',
  async (typed) => {
    const agent = fakeAgent(writtenRecords());
    const conversation = new Conversation(agent, { nowMs: () => nowMs }, {});
    const replies: string[] = [];
    const session = { person: { id: 'token:local', via: 'cli' }, conversation: 'a', language: 'en' } as const;
    const say = (text: string) =>
      conversation.answer(
        terminalTurn(agent, session, async (reply) => void replies.push(reply.text)),
        text,
      );
    await say(typed);
    expect(replies.join()).toContain(`| ${script}\n`);
    expect(agent.submitted).toEqual([]);
    await say('yes');
    expect(agent.submitted).toMatchObject([{ command: { answer: 'approve', planHash: writtenHash } }]);
  },
);

test('the card of an incident that a written repair has ended offers to queue it for review', () => {
  const sources = situationSourcesOf(fakeAgent(endedBy(1, [commandStep()])), nowMs);
  expect(incidentCard(sources, 'INC-0001', options)!.message.buttons.map(({ verb }) => verb)).toContain('keep');
});
