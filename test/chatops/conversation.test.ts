import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { canRunCommand } from '../../agent/policy/authorization.ts';
import { confirmWithinMs } from '../../chatops/confirmations.ts';
import { Conversation } from '../../chatops/conversation.ts';
import { renderDiscordMessage } from '../../chatops/discord/render.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { messagePlainText } from '../../chatops/message.ts';
import { renderSlackMessage } from '../../chatops/slack/render.ts';
import { type TerminalSession, terminalTurn } from '../../chatops/terminal-turn.ts';
import { cliCommands } from '../../cli/commands/index.ts';
import type { AgentCommand } from '../../model/command.ts';
import type { AgentApi } from '../../views/agent-api.ts';
import { type ApprovalView, approvalsView } from '../../views/approvals.ts';
import { isMuted } from '../../views/commands/hold-back.ts';
import { parseCommandLine } from '../../views/commands/parse.ts';
import { resumeTargets } from '../../views/commands/resume-targets.ts';
import { commandTable } from '../../views/commands/table.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { slackErrorOf } from '../fixtures/slack/rules.ts';
import { type Night, onCall, playNight } from '../views/bad-night.ts';

let night: Night;
let request: ApprovalView;

beforeAll(async () => {
  night = await playNight('outage', 27);
  request = approvalsView(night.api.knowledge(), night.nowMs())[0]!;
});

/** Unless `isLive`, commands are only recorded, so that every message meets the same state. */
function startChat(isLive = false) {
  const chat = { sent: [] as AgentCommand[], laterMs: 0 };
  const submit: AgentApi['submit'] = async (one) => {
    chat.sent.push(one.command);
    return isLive ? night.api.submit(one) : { ok: true, message: 'recorded' };
  };
  const api = { ...night.api, submit };
  const bot = new Conversation(api, { nowMs: () => night.nowMs() + chat.laterMs }, {});
  const say = async (text: string, session: Partial<TerminalSession> = {}) => {
    const replies: string[] = [];
    const print = async (reply: { text: string }) => void replies.push(reply.text);
    await bot.answer(terminalTurn(api, { person: onCall, conversation: 'a', language: 'en', ...session }, print), text);
    return replies.join('\n');
  };
  return Object.assign(chat, { say });
}

const parse = (text: string, inventory = night.api.inventory()) =>
  parseCommandLine(text, { frontEnd: 'chat', knowledge: night.api.knowledge(), inventory, nowMs: night.nowMs() });

test.each([
  ['pause the rollout of worker', 'unknown-name', 'pause because WHY'],
  ['pause worker rollout', 'usage', undefined],
  ['pause database move', 'unknown-name', 'pause because WHY'],
  ['pause for 2h', 'usage', 'pause'],
  ['resume orders', 'ambiguous-name', 'resume replica-group/orders'],
  ['resume move done', 'no-effect', undefined],
  ['resume 2', 'no-effect', undefined],
  ['hold broker-2 for 2h', 'unknown-command', 'pause [ENTITY] [for DURATION] [--now] [because WHY]'],
  ['holds', 'unknown-command', 'status'],
  ['silence 2 2h', 'unknown-command', 'mute INCIDENT for DURATION --repairs [because WHY]'],
  ['unmute 2', 'unknown-command', 'resume [ENTITY|INCIDENT] [because WHY]'],
  ['release broker-2', 'unknown-command', 'resume [ENTITY|INCIDENT] [because WHY]'],
  ['deny 2', 'unknown-command', 'reject INCIDENT|DECISION [because WHY]'],
  ['pause INC-0002', 'unknown-name', 'mute INC-0002 for 1h --repairs'],
  ['agent pause', 'unknown-command', 'pause'],
  ['incident mute 2 2h', 'unknown-command', 'mute 2 2h'],
  ['aprove 1', 'unknown-command', 'approve 1'],
  ['please approve 2', 'unknown-command', 'approve 2'],
  ["don't approve 1", 'unknown-command', 'reject 1'],
  ['approve 1?', 'doubtful', 'approve 1'],
  ['approve 2 if it is safe', 'doubtful', 'approve 2'],
  ['approve 2 and 3', 'doubtful', 'approve 2'],
  ['approve 2\nreject 3', 'doubtful', undefined],
  ['reject 2 would be wrong', 'doubtful', 'reject 2'],
  ['doctor', 'not-here', undefined],
  ['delete worker', 'unknown-command', undefined],
  ['pause broker-2', 'usage', 'pause broker-2 for 1h'],
  ['pause broker-2 for 31d', 'usage', undefined],
  ['pause broker-2 for 1h 30m', 'doubtful', 'pause broker-2 for 1h'],
  ['mute 2 2h nvm', 'doubtful', 'mute 2 2h'],
  ['pause brokr-2 2h', 'unknown-name', 'pause broker-2 2h'],
  ['pause orders 2h', 'ambiguous-name', 'pause replica-group/orders 2h'],
  ['mute 1 2h --repairs', 'no-effect', 'incidents'],
  ['mute 99 2h --repairs', 'unknown-name', 'incidents'],
  ['override 2 30m', 'usage', 'override 2 30m because WHY'],
  ['1번 승인해줘', 'unknown-command', 'approve 1'],
  ['1번 승인하지 마', 'unknown-command', 'reject 1'],
  ['승인 2 하지 마', 'doubtful', 'approve 2'],
  ['worker 롤아웃 멈춰', 'unknown-command', 'moves INC-0003'],
])('%j is refused, and a yes after it changes nothing', async (text, code, meant) => {
  const parsed = parse(text);
  expect(parsed.kind === 'refused' && [parsed.code, parsed.meant[0]]).toEqual([code, meant]);
  const { say, sent } = startChat();
  expect(await say(text)).toContain('Nothing has changed');
  await say('yes');
  expect(sent).toEqual([]);
});

test.each([
  'why is orders late?',
  'is it safe to restart broker-1?',
  'should I approve 2',
  'cause of the backlog',
  'status of orders',
  'broker-1 재시작해도 돼?',
  '누가 승인했어',
])('%j is a question', (text) => expect(parse(text).kind).toBe('question'));

test('no text changes anything unless it parses wholly as that command', async () => {
  const { id, incidentId } = request;
  // Written by hand, so that the parser is not its own oracle.
  const meanings: readonly (readonly [string, object])[] = [
    [`approve ${id}`, { type: 'answer', decisionId: id, answer: 'approve' }],
    [`reject ${id}`, { type: 'answer', decisionId: id, answer: 'deny' }],
    ['pause broker-2 for 2h', { type: 'hold', entity: { id: 'broker-2' }, forMs: 7_200_000 }],
    [`mute ${incidentId} 30m --repairs`, { type: 'silence', incidentId, forMs: 1_800_000 }],
    [`mute ${incidentId} 2 hours`, { type: 'mute', incidentId, forMs: 7_200_000 }],
    [`ack ${incidentId}`, { type: 'own', incidentId }],
    ['accept 1', { type: 'accept', incidentId: 'INC-0001' }],
    ['resume', { type: 'resume' }],
  ];
  const prefix = fc.oneof(
    fc.constantFrom("don't ", 'never ', '> ', '~', 'he said ', '/', '안 '),
    fc.stringMatching(/^[qxz가-힣]{1,6} ?$/),
  );
  const doubt = fc.constantFrom(
    '?',
    ' ?',
    '？',
    'x',
    ' if you can',
    ' and 3',
    ' 3',
    ', no',
    ' not',
    ' tomorrow',
    '\nno',
    ' 하지 마',
    ' --dry-run',
  );
  const optional = (text: fc.Arbitrary<string>) => fc.oneof(fc.constant(''), text);
  const reason = fc.string().map((text) => ` because ${text}`);
  await fc.assert(
    fc.property(
      fc.constantFrom(...meanings),
      optional(prefix),
      optional(doubt),
      optional(reason),
      async ([line, meaning], before, after, why) => {
        const { say, sent } = startChat();
        expect(await say(before + line + after + why)).not.toBe('');
        expect(sent).toMatchObject(before + after === '' ? [meaning] : []);
      },
    ),
    { numRuns: 400, seed: 1 },
  );
});

test.each([
  ['pause --now because the cure does harm', 'the cure does harm', false],
  ['pause --now database is on fire', 'database is on fire', true],
  ['pause broker-2 for 99d --now', 'broker-2', true],
  ['pause --now --bogus', '--bogus', false],
  ['pause --NOW', 'from chat', false],
])('%j stops everything at once', async (line, why, warns) => {
  const { say, sent } = startChat();
  expect((await say(line)).includes('stops the whole agent')).toBe(warns);
  expect(sent).toEqual([{ type: 'pause', now: true, why }]);
});

test('whatever else follows "pause", it never runs unasked, and neither does an approval with unknown words', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), async (text) => {
      const { say, sent } = startChat();
      for (const line of [`pause ${text}`, `approve ${request.id} nicht ${text}`]) expect(await say(line)).not.toBe('');
      expect(sent).toEqual([]);
    }),
    { numRuns: 200, seed: 1 },
  );
});

test.each([
  ['at the last moment', confirmWithinMs, ['yes', 'yes'], {}, 1],
  ['too late', confirmWithinMs + 1, ['yes'], {}, 0],
  ['after a no', 0, ['no', 'yes'], {}, 0],
  ['after another message', 0, ['status', 'yes'], {}, 0],
  ['for another command', 0, ['confirm resume'], {}, 0],
  ['elsewhere', 0, ['yes'], { conversation: 'b' }, 0],
  ['by someone else', 0, ['yes'], { person: { id: 'token:ci', via: 'cli' } }, 0],
] as const)('a pause that is confirmed %s', async (_name, laterMs, lines, session, count) => {
  const chat = startChat();
  await chat.say('pause because database move');
  chat.laterMs = laterMs;
  for (const line of lines) await chat.say(line, session);
  expect(chat.sent).toEqual(Array(count).fill({ type: 'pause', why: 'database move', now: false }));
});

test.each([
  'accept ID',
  'accept ID because it is safe',
  'accept 1 plan',
  'pause broker-2 2h scratch that',
  'mute ID 1h --repairs hmm',
])('%j stops repairs only after a yes', async (text) => {
  const { say, sent } = startChat();
  await say(text.replace('ID', request.incidentId));
  expect(sent).toEqual([]);
  await say('yes');
  expect(sent).toMatchObject([{ type: { accept: 'accept', pause: 'hold', mute: 'silence' }[text.split(' ')[0]!] }]);
});

test.each(['*pause broker-2 2h because disk*', 'pause broker-2 —for 2h —why “disk”'])(
  '%j is read as it was typed',
  (text) =>
    expect(parse(text)).toMatchObject({ confirm: null, command: { type: 'hold', forMs: 7_200_000, why: 'disk' } }),
);

test('every command of the CLI is in the table or is refused by name', () => {
  const names = cliCommands.map(({ name }) => name);
  for (const { cli } of commandTable)
    if (cli)
      expect(
        names.some((name) => name.startsWith(cli)),
        cli,
      ).toBe(true);
  const isLost = (name: string) => {
    const parsed = parse(name);
    return parsed.kind === 'question' || (parsed.kind === 'refused' && parsed.code === 'unknown-command');
  };
  expect(names.filter(isLost)).toEqual([]);
});

test('a card has five answers, a chart and a link on both platforms', async () => {
  const options = { clusterId: 'shop', tokenOf: () => 't', pageUrl: 'https://homeostat.example.com' };
  const { message } = incidentCard(situationSourcesOf(night.api), request.incidentId, options)!;
  expect(message.facts.map(({ label }) => label)).toEqual([
    'Danger',
    'Impact',
    'Cause',
    'Changed',
    'Evidence',
    'To do',
    'Asked',
    'Needs',
  ]);
  expect(slackErrorOf('chat.postMessage', { channel: 'C0OPS', ...renderSlackMessage(message) })).toBeNull();
  for (const drawn of [renderSlackMessage(message).blocks, renderDiscordMessage(message)])
    for (const part of ['rejects all writes', 'Restart broker-1', '█', `"url":"${options.pageUrl}/stories/INC-`])
      expect(JSON.stringify(drawn)).toContain(part);
  expect(messagePlainText(message)).toContain('broker-1 hung');
  expect(await startChat().say('status')).toMatch(/rejects all writes.*broker-1 hung.*Restart broker-1.*approve D-/s);
});

test('the command that a reply names ends what was begun, and a viewer begins nothing', async () => {
  const { say } = startChat(true);
  const lastEvent = () => night.api.knowledge().controls.findLast(({ person }) => person !== null);
  for (const [line, begun, ended] of [
    ['일시정지 broker-2 2시간', 'held', 'released'],
    ['homeostat mute 2 --for 2h --why "known?"', 'muted', 'unmuted'],
    ['mute 2 2h --repairs', 'silenced', 'silenced'],
  ] as const) {
    const before = lastEvent();
    await say(line, { person: { id: 'token:guest', via: 'cli' } });
    expect(lastEvent()).toBe(before);
    const reply = await say(line);
    expect(lastEvent()!.event).toBe(begun);
    await say(/`(.+)`/.exec(reply)![1]!);
    expect(lastEvent()!.event).toBe(ended);
    expect(lastEvent()!.untilMs ?? 0).toBeLessThanOrEqual(night.nowMs() + 1);
  }
});

test('resume ends only what it names, and each effect needs its own role', async () => {
  const { say } = startChat(true);
  const state = () => {
    const knowledge = night.api.knowledge();
    return [knowledge.paused !== null, knowledge.holds.size > 0, isMuted(knowledge, 'INC-0002', night.nowMs() + 1)];
  };
  const restrictions = ['pause', 'yes', 'pause broker-2 2h because disk swap', 'mute 2 2h', 'mute 2 1h --repairs'];
  for (const line of restrictions) await say(line);
  expect(state()).toEqual([true, true, true]);
  expect(await say('status')).toMatch(/On hold.*broker-2.*disk swap/s);
  await say('resume');
  expect(state()).toEqual([false, true, true]);
  for (const line of ['pause', 'yes', 'resume 2']) await say(line);
  expect(state()).toEqual([true, true, false]);
  expect(night.api.knowledge().controls.slice(-2)).toMatchObject([{ event: 'unmuted' }, { event: 'silenced' }]);
  await say('resume broker-2');
  expect(state()).toEqual([true, false, false]);
  await say('resume');
  const types = ['pause', 'hold', 'mute', 'silence', 'resume-incident', 'release', 'resume'] as const;
  expect(types.filter((type) => !canRunCommand('operator', type))).toEqual(['release', 'resume']);
});

test('a number that names both an incident and a held entity resumes neither', () => {
  const namesFor = (isOpen: boolean) =>
    resumeTargets('2', { heldKeys: ['instance/kafka/2'], inventory: null, isOpen: () => isOpen }).map(
      ({ name }) => name,
    );
  expect([namesFor(true), namesFor(false)]).toEqual([['instance/kafka/2', 'INC-0002'], ['instance/kafka/2']]);
});
