import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import { parseConfig } from '../../config/config.ts';
import { checkLlm } from '../../daemon/check-llm.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { investigateBuiltInCase } from '../../investigate/incidents/built-in-case.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { createChatLanguageModel } from '../../investigate/llm/chat-model.ts';
import { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import type { InvestigationAnswer } from '../../model/investigation/investigation.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import {
  completion,
  contentsOf,
  type FakeLlmProvider,
  type ReceivedLlmRequest,
  refusal,
  toolCall,
} from '../fixtures/models/model-server.ts';
import { adminQuestion, recordedCaseAgent } from '../investigations/fixture.ts';

/** Directory of the configuration file and of the files that it references. */
export const configDir = mkdtempSync(join(tmpdir(), 'homeostat-providers-'));

export function parseLlmConfig(baseUrl: string, settings: object) {
  const llm = { baseUrl, model: 'm', ...settings };
  const text = JSON.stringify({ version: 1, cluster: { id: 'c' }, integrations: [{ kind: 'sim' }], llm });
  return parseConfig(text, join(configDir, 'homeostat.yaml'), { kinds: builtInIntegrations });
}

/**
 * Builds the plan-ranking client, the investigator and the `doctor` check. Their virtual clock skips waits under `skipsMs`.
 */
export function createLlmClients(baseUrl: string, settings: object = {}, skipsMs = 30_000) {
  const parsed = parseLlmConfig(baseUrl, settings);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const [llm, clock] = [parsed.config.llm!, new SimulationKernel(0)];
  const setAt = (atMs: number, fire: () => void) => {
    if (atMs - clock.nowMs() < skipsMs) setImmediate(() => clock.runUntilMs(atMs));
    return clock.setAt(atMs, fire);
  };
  const time = { clock, timer: { setAt } };
  const [model, investigations] = [
    createChatLanguageModel(llm, time),
    new Investigations(leak, { consultant: new LlmInvestigator(llm, time) }),
  ];
  const replySchema = { type: 'object', properties: { plan: { enum: ['P1'] }, why: { type: 'string', maxLength: 9 } } };
  const request = { system: 'Choose.', user: '{}', replySchema, timeoutMs: 60_000, maxCompletionTokens: 400 };
  return {
    clock,
    investigate: () => investigateBuiltInCase(new LlmInvestigator(llm, time)),
    ask: () => investigations.ask(adminQuestion('why is worker-3 ill?', { follows: false })),
    advise: (more: Partial<LanguageModelRequest> = {}) =>
      new Promise<LanguageModelResponse>((resolve) => model.ask({ ...request, ...more }, resolve)),
    doctor: () => checkLlm({ ...llm, timeoutMs: 120_000 }),
  };
}

const leak = recordedCaseAgent('sim-memory-leak');
export const seriesToolInput = { tool: 'series', entity: 'worker-3', search: 'memory' };
export const validReplyJson = JSON.stringify({
  claims: [{ text: 'It still works.', evidence: ['log:instance/worker-3'] }],
});
export const hasToolResult = (request: ReceivedLlmRequest) => contentsOf(request, 'tool').length > 0;
/** A mock provider that calls one tool if the request offers tools, then answers. */
export const toolCallingProvider = (request: ReceivedLlmRequest) =>
  request.body.tools && !hasToolResult(request)
    ? completion(request, { tool_calls: [toolCall(seriesToolInput)] }, 'tool_calls')
    : completion(request, { content: validReplyJson });
export const rejectingProvider =
  (
    shouldReject: (body: ReceivedLlmRequest['body']) => unknown,
    message: string,
    param?: string | null,
    status?: number,
  ): FakeLlmProvider =>
  (request) =>
    shouldReject(request.body) ? refusal(message, param, status) : toolCallingProvider(request);

export function expectLlmAnswered({ model, claims }: InvestigationAnswer): void {
  expect(model).toEqual({ name: 'm', problem: null });
  expect(claims.filter(({ from }) => from === 'model')).toHaveLength(1);
}
