import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { startRelay } from '../../bench/investigate/relay.ts';
import { answerPending, listPending, pendingIds } from '../../bench/investigate/relay-inbox.ts';
import { parseChatCompletion } from '../../investigate/llm/chat-completion.ts';

test('the relay shows each part of a conversation once, returns the replies and records them', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'relay-'));
  using relay = await startRelay(folder.path);
  const messages = [{ role: 'system', content: 'RULES' }];
  const turn = async (content: string, stream: boolean, answer: unknown) => {
    messages.push({ role: 'user', content });
    const body = JSON.stringify({ messages, stream });
    const response = await fetch(`${relay.baseUrl}/chat/completions`, { method: 'POST', body });
    const id = await vi.waitUntil(() => pendingIds(folder.path)[0]);
    const shown = listPending(folder.path, 1_000).match(/[A-Z]{5,}/g);
    expect(() => answerPending(folder.path, { [id]: [{ tool: 'logs' }] })).toThrow();
    expect(answerPending(folder.path, { [id]: answer, gone: 'late' })).toEqual(['gone']);
    return { shown, ...parseChatCompletion(await response.text(), new Set()).choices[0]?.message };
  };
  expect(await turn('FIRST', true, [{ name: 'logs', arguments: {} }])).toMatchObject({
    shown: ['RULES', 'FIRST'],
    tool_calls: [{ function: { name: 'logs', arguments: '{}' } }],
  });
  expect(await turn('SECOND', false, { cause: 1 })).toMatchObject({ shown: ['SECOND'], content: '{"cause":1}' });
  expect(readFileSync(join(folder.path, 'exchanges.jsonl'), 'utf8').match(/"total_tokens":[1-9]/g)).toHaveLength(2);
});
