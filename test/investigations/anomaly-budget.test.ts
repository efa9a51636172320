import { expect, test } from 'vitest';
import { requestOf } from '../../agent/plan/model/request.ts';
import type { LanguageModel, LanguageModelResponse } from '../../agent/ports.ts';
import { loadPrompts } from '../../investigate/prompts.ts';
import { modelLimitTexts, modelUsageText } from '../../views/model-usage.ts';
import { parseLlmConfig } from '../llm/fixture.ts';
import { investigatingRun } from './drafting.ts';

const reply = JSON.stringify({ harmed: false, cause: 'It is quiet.', choices: [] });
const model: LanguageModel = {
  ask: (_, done) => done({ ok: true, reply, model: 'm', promptTokens: 4_900, completionTokens: 100 }),
};

test.each([
  ['tokens', 40_000],
  ['steps', 8],
])('anomalies use at most half of the daily %s, which leaves the rest to faults', async (limit, value) => {
  const parsed = parseLlmConfig('http://127.0.0.1:1/v1', { ask: { perDay: { [limit]: value } } });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { run, investigations } = investigatingRun(parsed.config.llm!);
  const ask = async (about: { isAboutAnomaly?: true }) => {
    const question = {
      incidentId: run.incident(),
      menu: [],
      subjects: [],
      isPredicted: false,
      inspects: false,
      ...about,
    };
    const request = requestOf({ prompts: loadPrompts(), language: 'en' }, question, { user: 'A brief.' });
    const answer = await new Promise<LanguageModelResponse>((resolve) =>
      investigations.withTools(model).ask({ ...request, timeoutMs: 9_000 }, resolve),
    );
    return answer.ok ? 'answered' : answer.code;
  };
  const usage = () => investigations.modelUsage(run.nowMs)!;

  expect(await ask({})).toBe('answered');
  for (let count = 0; count < 4; count++) {
    expect(await ask({ isAboutAnomaly: true })).toBe('answered');
    if (count === 0) expect(modelLimitTexts(usage())).toEqual([]);
  }
  expect(await ask({ isAboutAnomaly: true })).toBe('BUDGET_ANOMALIES');
  expect(modelUsageText(usage())).toMatch(/25,000 of .* 20,000 of those tokens for anomalies/);
  expect(modelLimitTexts(usage())).toEqual([expect.stringContaining('asked only about faults')]);
  expect(await ask({})).toBe('answered');
});
