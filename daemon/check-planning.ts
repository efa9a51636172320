import type { IntegrationCheckFinding } from '../agent/integration.ts';
import { defaultPlanTimeoutMs } from '../agent/plan/model/reply.ts';
import type { Clock, LanguageModel } from '../agent/ports.ts';
import type { LlmConfig } from '../config/config.ts';
import { scoreBuiltInBriefs } from '../investigate/incidents/built-in-briefs.ts';
import { phrase, t, translated } from '../model/messages/language.ts';
import { sum } from '../model/statistics.ts';

/** For `homeostat doctor`: how many of the built-in briefs the model gets right, in what time and with how many tokens. */
export async function checkPlanning(
  { planTimeoutMs: timeoutMs = defaultPlanTimeoutMs, ask }: Pick<LlmConfig, 'planTimeoutMs' | 'ask'>,
  model: LanguageModel,
  clock: Clock,
): Promise<IntegrationCheckFinding> {
  const scores = await scoreBuiltInBriefs(model, { timeoutMs, tokensMax: ask.perQuestion.tokens }, clock);
  const missed = scores.filter(({ result }) => result === 'wrong');
  const slowestSeconds = Math.ceil(Math.max(...scores.map(({ timeMs }) => timeMs)) / 1_000);
  const tokens = sum(scores.map((score) => score.tokens));
  const summary = t`the model got ${scores.length - missed.length} of ${scores.length} built-in briefs right (slowest reply: ${slowestSeconds} s, tokens in all: ${tokens})`;
  if (missed.length === 0) return { result: 'ok', what: phrase('llm'), says: summary, fix: null };
  const misses = missed.map(({ title, problem, isHarmful }) => {
    const how = problem ?? (isHarmful ? t`it chose a wrong action` : t`it missed the culprit or the cure`);
    return `${translated(title)}: ${how}`;
  });
  const fix = nextStepAfter(missed.flatMap(({ problem }) => problem ?? []));
  return { result: 'WARN', what: phrase('llm'), says: [summary, ...misses].join('; '), fix };
}

function nextStepAfter(problems: readonly string[]): string {
  if (problems.includes('TIMEOUT')) return t`raise llm.planTimeout, or lower llm.reasoningEffort`;
  if (problems.some((problem) => /^(HTTP_|NO_ANSWER)/.test(problem)))
    return t`the server did not answer, which says nothing about the model; check its quota and its log, and try again`;
  return t`choose a more capable model, or remove llm.plans so that the rules plan`;
}
