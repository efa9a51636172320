import { createParser } from 'eventsource-parser';
import { z } from 'zod';
import { tryParseJson } from '../../model/strings/json.ts';
import { LlmFailure, parseLlmErrorBody } from './failure.ts';

/*
 * Parses a chat completion, streamed or not, into one message with all its fields. LangChain's parser is not used,
 * because it drops unknown fields (such as Gemini's thought signatures) and double-counts repeated usage.
 */

const callShape = z.looseObject({
  index: z.number().nullish(),
  id: z.string().nullish(),
  function: z.object({ name: z.string().nullish(), arguments: z.unknown().optional() }).nullish(),
});
const partShape = z.looseObject({ tool_calls: z.array(callShape).nullish() });
const chunkShape = z.object({
  choices: z
    .array(z.object({ delta: partShape.nullish(), message: partShape.nullish(), finish_reason: z.string().nullish() }))
    .nullish(),
  usage: z.looseObject({}).nullish(),
  error: z.unknown().optional(),
});

interface ToolCall {
  id: string;
  readonly type: 'function';
  readonly function: { name: string; arguments: string };
}

/** The assistant's message as the server sent it. */
export type RawAssistantMessage = Readonly<Record<string, unknown>>;

/**
 * @param usedIds ids of earlier tool calls: some servers send no id, or the same id in every turn
 * @throws LlmFailure if the body is not a chat completion
 */
export function parseChatCompletion(body: string, usedIds: ReadonlySet<string>) {
  const chunks = eventsOf(body).map(chunkOf);
  const choices = chunks.flatMap((chunk) => chunk.choices?.[0] ?? []);
  if (choices.length === 0) throw notACompletion();
  const parts = choices.map(({ delta, message }) => delta ?? message ?? {});
  const fields: Record<string, unknown> = {};
  for (const { role: _role, tool_calls: _calls, ...part } of parts) append(fields, part);
  const calls = callsOf(
    parts.flatMap(({ tool_calls }) => tool_calls ?? []),
    usedIds,
  );
  const message: RawAssistantMessage = {
    role: 'assistant',
    content: null,
    ...fields,
    ...(calls.length > 0 && { tool_calls: calls }),
  };
  const finish_reason = choices.findLast((choice) => choice.finish_reason)?.finish_reason;
  return { choices: [{ index: 0, message, finish_reason }], usage: chunks.findLast(({ usage }) => usage)?.usage };
}

function eventsOf(body: string): string[] {
  if (body.trimStart().startsWith('{')) return [body];
  const events: string[] = [];
  createParser({ onEvent: ({ data }) => events.push(data) }).feed(`${body}\n\n`);
  return events.filter((data) => data !== '[DONE]' && data !== '');
}

function chunkOf(data: string): z.output<typeof chunkShape> {
  const chunk = chunkShape.safeParse(tryParseJson(data)).data;
  if (chunk === undefined) throw notACompletion();
  if (chunk.error != null) throw new LlmFailure('NO_ANSWER', parseLlmErrorBody(data).reason, true);
  return chunk;
}

function notACompletion(): LlmFailure {
  return new LlmFailure('NO_ANSWER', 'the response is not a chat completion', true);
}

/** Merges a streamed delta: strings and arrays are concatenated, other values are replaced. */
function append(fields: Record<string, unknown>, part: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(part)) {
    const before = fields[name];
    if (value == null || name === '__proto__' || (Array.isArray(value) && value.length === 0)) continue;
    if (typeof before === 'string' && typeof value === 'string') fields[name] = before + value;
    else fields[name] = Array.isArray(before) && Array.isArray(value) ? [...before, ...value] : value;
  }
}

function callsOf(pieces: readonly z.output<typeof callShape>[], usedIds: ReadonlySet<string>): ToolCall[] {
  const calls: ToolCall[] = [];
  const byIndex = new Map<number, ToolCall>();
  for (const { index, id, type: _type, function: called, ...state } of pieces) {
    let call = byIndex.get(index ?? 0);
    // Start a new tool call when the id changes, or when a name arrives without an id. The index is not enough: Gemini
    // omits or repeats it for parallel calls.
    if (call === undefined || (id ? call.id !== '' && id !== call.id : called?.name && call.id === '')) {
      call = { id: '', type: 'function', function: { name: '', arguments: '' } };
      calls.push(call);
      byIndex.set(index ?? 0, call);
    }
    call.id ||= id ?? '';
    call.function.name ||= called?.name ?? '';
    const piece = called?.arguments ?? '';
    call.function.arguments += typeof piece === 'string' ? piece : JSON.stringify(piece);
    Object.assign(call, Object.fromEntries(Object.entries(state).filter(([, value]) => value != null)));
  }
  const taken = new Set(usedIds);
  for (const call of calls) {
    if (call.id === '' || taken.has(call.id)) call.id = `${call.id || 'call'}_${taken.size}`;
    taken.add(call.id);
    call.function.arguments ||= '{}';
  }
  // Drop malformed tool calls: they would get no result, and servers reject a conversation with an unanswered call.
  return calls.filter((call) => call.function.name !== '' && tryParseJson(call.function.arguments) !== undefined);
}
