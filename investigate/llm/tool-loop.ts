import { type BaseMessage, ToolMessage } from '@langchain/core/messages';
import { createAgent, createMiddleware, tool } from 'langchain';
import type { LlmRequestStep } from '../../model/investigation/investigation.ts';
import { callsPerStepMax } from './budget.ts';
import { langChainModel } from './providers.ts';
import { type LlmConversation, type LlmConversationFailure, LlmConversationRunner } from './turns.ts';

/*
 * Runs LangChain's agent. This file takes 0.5 s and 100 MB to import, so import it only when an LLM is about to be
 * called.
 */

export interface ToolLoopResult {
  readonly reply: { readonly text: string } | LlmConversationFailure;
  readonly steps: readonly LlmRequestStep[];
  /** Set if the limit of a reply was lowered to this many tokens to fit the budget. */
  readonly loweredLimit?: number;
}

const surplusResult = JSON.stringify({ problem: `not run: at most ${callsPerStepMax} calls in a turn` });

/** Lets the LLM call the tool until it answers. Every model or server failure is returned as an error code. */
export async function runToolLoop(conversation: LlmConversation): Promise<ToolLoopResult> {
  const turns = new LlmConversationRunner(conversation);
  const { read, ...definition } = conversation.tool;
  const agentTool = tool((args: unknown) => read(definition.name, args, turns.resultBytesMax), definition);
  const middleware = createMiddleware({
    name: 'Investigation',
    wrapModelCall: (request, send) =>
      turns.next(request.messages, (offersTools) => (model, messages) => {
        return Promise.resolve(send({ ...request, model, messages, tools: offersTools ? [agentTool] : [] }));
      }),
    // Handle tool calls here. LangChain would answer invalid arguments with a stack trace, which reveals local file
    // paths to the model.
    async wrapToolCall({ toolCall: { id = '', name, args } }) {
      const content = turns.surplusCallIds.includes(id) ? surplusResult : await read(name, args, turns.resultBytesMax);
      return new ToolMessage({ tool_call_id: id, name, content });
    },
  });
  const { clock, timer } = conversation.client.time;
  const cancel = timer.setAt(clock.nowMs() + conversation.allowed.timeMs, () => turns.end({ problem: 'BUDGET_TIME' }));
  try {
    // Each request creates its own model. This placeholder only satisfies `createAgent` and cannot send anything.
    const model = await langChainModel(conversation.client.server, turns.dialect.api, () =>
      Promise.reject(new Error('unused')),
    );
    const agent = createAgent({ model, tools: [agentTool], middleware: [middleware] });
    await agent.invoke(
      { messages: [] as BaseMessage[] },
      { signal: turns.signal, recursionLimit: 2 * conversation.allowed.steps + 4 },
    );
    return {
      reply: { text: turns.text },
      steps: turns.steps,
      ...(turns.loweredLimit && { loweredLimit: turns.loweredLimit }),
    };
  } catch {
    const ending = conversation.signal.aborted ? { problem: 'CANCELLED' } : (turns.ending ?? { problem: 'NO_ANSWER' });
    return { reply: ending, steps: turns.steps };
  } finally {
    cancel();
  }
}
