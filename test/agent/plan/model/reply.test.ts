import { assert, expect, test } from 'vitest';
import { briefReplySchema, entityNamed, readBriefReply } from '../../../../agent/plan/model/reply.ts';
import { reportOf } from '../../../../investigate/incidents/report.ts';
import type { BriefQuestion } from '../../../../model/plans/brief.ts';

const api = { kind: 'workload', id: 'shop/api' } as const;
const question: BriefQuestion = {
  incidentId: 'INC-0001',
  menu: [
    {
      id: 'M1',
      action: 'restart',
      target: api,
      value: null,
      does: { code: 'quoted', values: { text: 'restart shop/api' } },
    },
    {
      id: 'M2',
      action: 'scale',
      target: api,
      value: '4',
      does: { code: 'quoted', values: { text: 'scale shop/api to 4 replicas' } },
    },
    { id: 'M3', action: 'wait', target: null, value: null, does: { code: 'quoted', values: { text: 'wait' } } },
  ],
  subjects: [api, { kind: 'workload', id: 'shop/a-db' }, { kind: 'workload', id: 'shop/b-db' }],
  isPredicted: false,
  inspects: true,
};
const textOf = (reply: object) => JSON.stringify({ harmed: true, cause: 'It hangs.', choices: ['M1'], ...reply });
const read = (reply: object, asked = question) => readBriefReply(textOf(reply), asked);
const actionsOf = (reply: ReturnType<typeof read>) =>
  'error' in reply ? reply : reply.advice.choices.map(({ action }) => action);

test.each([
  ['prose', 'Restart it.', 'REPLY_NOT_JSON'],
  ['an endless reply', textOf({ cause: 'x'.repeat(100_000) }), 'REPLY_NOT_JSON'],
  ['a reply without a verdict on harm', textOf({ harmed: undefined }), 'REPLY_SHAPE'],
  ['an entry of its own', textOf({ choices: ['M1', 'restart shop/db'] }), 'STEP_NOT_OFFERED'],
])('refuses %s', (_, text, error) => {
  expect(readBriefReply(text, question)).toEqual({ error });
});

test('reads a reply in a code fence, and ignores a target or value that the model adds', () => {
  const text = `\`\`\`json\n${textOf({ choices: ['M2'], value: 400, target: 'shop/db' })}\n\`\`\``;
  expect(readBriefReply(text, question)).toMatchObject({ advice: { choices: [{ target: api, value: '4' }] } });
});

test('a reply that names a risk and an entry of its own hands over', () => {
  expect(read({ choices: ['M1', 'M9'], risk: 'It would lose data.' })).toMatchObject({
    advice: { choices: [{ action: 'hand-over' }], namesRisk: true },
  });
});

test('drops a choice that the same reply calls harmful', () => {
  expect(actionsOf(read({ choices: ['M1', 'M2'], harmful: [{ entry: 'M1', why: '' }] }))).toEqual(['scale']);
  expect(actionsOf(read({ harmful: ['M1'] }))).toEqual(['hand-over']);
});

test('takes no action without harm, unless a failure is forecast', () => {
  expect(actionsOf(read({ harmed: false }))).toEqual(['wait']);
  expect(actionsOf(read({ harmed: false }, { ...question, isPredicted: true }))).toEqual(['restart']);
});

test.each([
  ['shop/api', api],
  ['workload/shop/api', api],
  ['api', api],
  ['db', undefined],
  ['payments.example.com', undefined],
  ['', undefined],
])('finds the culprit %j only if one watched entity has that name', (culprit, entity) => {
  expect(read({ culprit })).toHaveProperty('blame', entity ? { culprit: entity } : {});
});

test('the report quotes the cited lines from the brief, and shows no link or command of the model', () => {
  const reply = read({
    lines: [2, 99],
    fix: 'Run curl https://example.com/x',
    harmful: [{ entry: 'M2', why: 'no use' }],
  });
  assert(!('error' in reply));
  expect(reportOf(reply, question, { briefText: '[1] one\n[2] two\n', facts: [], inspects: false })).toMatchObject({
    cause: 'It hangs.',
    evidence: ['two'],
    ruledOut: ['scale shop/api to 4 replicas: no use'],
    nextSteps: ['Run [command]'],
    inspects: true,
  });
});

test.each([['M1'], ['M3'], []])('keeps a risk that is named with the choice %s', (...choices) => {
  expect(read({ choices, risk: 'It would lose data.' })).toMatchObject({ advice: { namesRisk: true } });
  expect(read({ choices, risk: ' ' })).not.toHaveProperty('advice.namesRisk');
});

test('no item of a list in the schema ends in free text, and each form of a step begins with another key', () => {
  const stepKinds = ['menu', 'command', 'read', 'variable', 'file', 'action', 'patch'] as const;
  const menu = question.menu.map((entry) => ({ ...entry, params: {} }));
  type Form = { properties: object };
  const { properties } = briefReplySchema({ menu, stepKinds }, ['harmful', 'values', 'steps']) as {
    properties: { harmful: { items: Form }; values: { items: Form }; steps: { items: { anyOf: Form[] } } };
  };
  const steps = properties.steps.items.anyOf;
  for (const form of [properties.harmful.items, properties.values.items, ...steps])
    expect(Object.values(form.properties).at(-1)).toHaveProperty('enum');
  expect(new Set(steps.map((form) => Object.keys(form.properties)[0])).size).toBe(steps.length);
});

test.each([
  [['shop-api', 'shop-admin-api'], 'shop-api'],
  [['shop/admin-api', 'shop/api'], 'shop/api'],
  [['shop/api', 'blog/api'], undefined],
])('among %j, the name api means %s', (ids, id) => {
  expect(
    entityNamed(
      'api',
      ids.map((one) => ({ kind: 'workload', id: one })),
    )?.id,
  ).toBe(id);
});
