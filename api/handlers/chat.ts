import { streamSSE } from 'hono/streaming';
import { Conversation } from '../../chatops/conversation.ts';
import { terminalTurn } from '../../chatops/terminal-turn.ts';
import { currentDisplayLanguage, phrase } from '../../model/messages/language.ts';
import { ConcurrencyLimiter } from '../concurrency-limiter.ts';
import type { ApiDependencies, ApiHandlers } from '../handler.ts';
import { heartbeatMs, questionsMax } from './ask.ts';
import { authenticatedUserOf } from './commands.ts';

export function chatHandlers({ agent, clock, config }: ApiDependencies): ApiHandlers<'chat'> {
  const bot = new Conversation(agent, clock, { pageUrl: config.chatPageUrl });
  const messages = new ConcurrencyLimiter(phrase('questions'), questionsMax);
  return {
    chat({ context, body: { text, ...place } }) {
      const caller = context.get('caller');
      const session = {
        ...place,
        person: authenticatedUserOf(context),
        liveGroups: caller?.liveGroups,
        language: currentDisplayLanguage(),
      };
      const release = messages.acquire(caller);
      return streamSSE(context, async (stream) => {
        const disconnected = new AbortController();
        stream.onAbort(() => disconnected.abort());
        const heartbeat = setInterval(() => void stream.write(': waiting\n\n'), heartbeatMs);
        const turn = terminalTurn(agent, session, (reply) => stream.writeSSE({ data: JSON.stringify(reply) }));
        await bot.answer({ ...turn, signal: disconnected.signal }, text).finally(() => {
          clearInterval(heartbeat);
          release();
        });
      });
    },
  };
}
