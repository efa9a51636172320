import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { type Reply, startWithModel } from '../agent/plan/model/fixture.ts';
import { command, writtenEngine } from '../agent/plan/model/written-engine.ts';
import { breakApi, never, nobodyAnswers } from '../agent/plan/moves-fixture.ts';
import { presetPolicy } from '../fixtures/task-stack/night.ts';
import type { StackSetup } from '../fixtures/task-stack/watch.ts';

const cure = 'rm /data/tax.lock';

function play(setup: StackSetup, options: object = {}) {
  const { extendsEngine } = writtenEngine((text, { stack }) => {
    if (text === cure) stack.isApiBroken = false;
    return undefined;
  });
  const reply = { choices: ['STEPS'], steps: [command(cure)] } as Reply;
  const stack = { policy: presetPolicy('ask@2'), extendsEngine, ...setup };
  const { watched } = startWithModel([reply], stack, { writesRepairs: true, ...options });
  breakApi(watched, never);
  watched.run(420);
  return watched;
}

test('a repair that is written after the page is paged too, and once', () => {
  const { pages } = play(nobodyAnswers, { replyMs: 240_000, ask: { perQuestion: { timeMs: 300_000 } } });
  const sent = pages.map(({ kind, text }) => `${kind} ${text.includes(`| ${cure}\n`)}`);
  expect(sent[0]).toBe('page false');
  expect(sent.filter((one) => one.endsWith('true'))).toEqual(['page true']);
});

test('after counted work has confirmed it, the card in chat offers to keep it', () => {
  const watched = play({});
  const knowledge = createKnowledge();
  for (const record of watched.records) applyRecordToKnowledge(knowledge, record);
  const sources = { knowledge, nowMs: watched.kernel.nowMs() };
  const { message } = incidentCard(sources, 'INC-0001', { clusterId: 'lab', tokenOf: ({ verb }) => verb })!;
  expect(message.buttons.map(({ verb }) => verb)).toEqual(['keep']);
  expect(JSON.stringify(message.facts)).toContain('homeostat keep INC-0001');
});
