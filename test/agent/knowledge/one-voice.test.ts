import { expect, test } from 'vitest';
import { isAdvice } from '../../../agent/knowledge/briefing/next-step.ts';
import { isRuledOutByModel } from '../../../agent/knowledge/model-answer.ts';
import { blamesOwnRepair, namesOnlySymptom } from '../../../agent/knowledge/unproven-causes.ts';
import type { Incident, RankedCause } from '../../../model/incident.ts';
import { causeTitle } from '../../../model/incidents/cause-title.ts';
import { draftedFaultHint } from '../../../model/logs/error-signatures.ts';
import { inLanguage, translated } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import type { MenuChoice, ModelAdvice } from '../../../model/plans/brief.ts';
import { templated } from '../../../model/statement.ts';

const api = { kind: 'workload', id: 'api' } as const;
const causeOf = (kind: string, more = {}) => ({ kind, entity: api, ...more }) as RankedCause;

test('a service that has only gone quiet is not called the cause', () => {
  expect(namesOnlySymptom(causeOf('unresponsive-service', { suspected: true }))).toBe(true);
  expect(namesOnlySymptom(causeOf('unresponsive-service'))).toBe(false);
});

test('a kill at the memory limit is called a leak only if the usage grew', () => {
  const titleOf = (...ids: string[]) =>
    causeTitle('memory-leak', 'api-1', undefined, { evidenceFor: ids.map((signalId) => ({ signalId, text: '' })) });
  expect(titleOf('killed-for-memory:instance/api-1')).toBe('api-1 ran out of memory');
  expect(titleOf('killed-for-memory:instance/api-1', 'trend-to-limit:instance/api-1')).toBe('api-1 leaked memory');
});

test("a drafted profile's fixed text is no next step, in whichever language it was written", () => {
  for (const language of ['en', 'ko'] as const)
    expect(isAdvice(templated(inLanguage(language, () => translated(draftedFaultHint))))).toBe(false);
  expect(isAdvice(templated('Raise the limit.'))).toBe(true);
});

test("the agent's own restart is not blamed as a deploy, but a person's deploy beside it is", () => {
  const spec = { name: 'workload.restart', target: api, params: {} };
  const restart = {
    plan: { atMs: 100_000, steps: [{ action: spec }] },
    actions: new Map([['A-1', { ok: true, spec }]]),
    outcome: { atMs: 160_000, result: 'failed' },
  };
  const isCleared = (...deploysAtMs: number[]) => {
    const changesMade = new Map(deploysAtMs.map((atMs) => [`${atMs}`, { entity: api, atMs }]));
    const knowledge = { decisions: new Map([['D-1', restart]]), changesMade } as never;
    return blamesOwnRepair(
      knowledge,
      { id: 'INC-0002', openedAtMs: 400_000 } as never as Incident,
      causeOf('bad-deploy'),
    );
  };
  expect([isCleared(110_000), isCleared(50_000, 110_000), isCleared(110_000, 390_000)]).toEqual([true, false, false]);
});

test('a repair is not advised once the model has ruled it out, until the model chooses it', () => {
  const restart: MenuChoice = { action: 'restart', target: api, value: null };
  const choice = { ...restart, target: { kind: 'instance', id: 'api-1' } };
  const plan = { incidentId: 'INC-0001', choice, blastRadius: { workloads: ['api'] } } as never as Plan;
  const isRuledOut = (...replies: Partial<ModelAdvice>[]) => {
    const records = replies.map((reply) => ({ draft: { advice: { choices: [], ruledOut: [], ...reply } } }));
    return isRuledOutByModel({ drafts: new Map([['INC-0001', records]]) } as never, plan);
  };
  expect(isRuledOut({ ruledOut: [restart] }, {})).toBe(true);
  expect(isRuledOut({ ruledOut: [restart] }, { choices: [restart] })).toBe(false);
  expect(isRuledOut({ ruledOut: [{ ...restart, action: 'undo' }] })).toBe(false);
});
