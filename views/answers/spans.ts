import type { ExportedTrace } from '../trace.ts';
import type { InvestigationTranscript } from './investigator.ts';

/**
 * An investigation as a trace, following https://opentelemetry.io/docs/specs/semconv/gen-ai/gen-ai-agent-spans/; null
 * if no LLM was called.
 */
export function investigationTrace(
  { atMs, question, looks: toolResults, steps, answer }: InvestigationTranscript,
  withContent: boolean,
): ExportedTrace | null {
  if (answer.model === null) return null;
  const { name, problem } = answer.model;
  const model = { 'gen_ai.provider.name': 'openai', 'gen_ai.request.model': name };
  const message = (role: string, content: string) => JSON.stringify([{ role, parts: [{ type: 'text', content }] }]);
  const chats = steps.map((step) => ({
    ...step,
    name: `chat ${name}`,
    failed: step.problem !== null,
    attributes: {
      ...model,
      'gen_ai.operation.name': 'chat',
      'gen_ai.usage.input_tokens': step.inputTokens,
      'gen_ai.usage.output_tokens': step.outputTokens,
      ...(step.cacheReadTokens !== undefined && {
        'gen_ai.usage.cache_read.input_tokens': step.cacheReadTokens,
        'gen_ai.usage.cache_creation.input_tokens': step.cacheWriteTokens ?? 0,
      }),
      ...(step.problem !== null && { 'error.type': step.problem }),
    },
  }));
  const tools = toolResults.map(({ tool, startMs, endMs, about, facts, problem: refused }) => ({
    name: `execute_tool ${tool}`,
    startMs,
    endMs,
    failed: refused !== null,
    attributes: {
      'gen_ai.operation.name': 'execute_tool',
      'gen_ai.tool.name': tool,
      ...(withContent && { 'gen_ai.tool.call.arguments': about, 'gen_ai.tool.call.result': JSON.stringify(facts) }),
    },
  }));
  const spans = [...tools, ...chats];
  const output = [answer.answer, ...answer.claims.map(({ text }) => text)].join('\n');
  return {
    startMs: atMs,
    endMs: Math.max(atMs, ...spans.map(({ endMs }) => endMs)),
    failed: problem !== null,
    attributes: {
      ...model,
      'gen_ai.operation.name': 'invoke_agent',
      'gen_ai.agent.name': 'investigator',
      'homeostat.question.id': answer.id ?? '',
      ...(problem !== null && { 'error.type': problem }),
      ...(withContent && {
        'gen_ai.input.messages': message('user', question),
        'gen_ai.output.messages': message('assistant', output),
      }),
    },
    spans,
  };
}
