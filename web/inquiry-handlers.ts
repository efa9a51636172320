import type { Context } from 'hono';
import { z } from 'zod';
import type { ApiAccessEnv } from '../api/access.ts';
import { readJsonBody, validateBody } from '../api/body.ts';
import { commandFilterOf, readerOf } from '../api/caller-access.ts';
import { ConcurrencyLimiter } from '../api/concurrency-limiter.ts';
import { apiEndpoints, commandBodyBytesMax } from '../api/endpoints.ts';
import { HttpProblem } from '../api/problems.ts';
import { readEntityLogs } from '../api/read-logs.ts';
import { type DisplayLanguage, inLanguage, phrase, t } from '../model/messages/language.ts';
import { inTimeZone } from '../model/text.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { html } from '../views/html/html.ts';
import { logSourcesOf } from '../views/logs.ts';
import { agentReadBy } from '../views/query/reported-values.ts';
import { answerHtml, logsHtml } from './screens/inquiry.ts';
import { typedCommandReply } from './screens/typed-command.ts';

const inquiriesMax = 8;
const askBody = z.strictObject({
  text: apiEndpoints.ask.body.shape.text.or(z.string().trim().length(0)),
  follows: z.literal('on').optional(),
});
const logsBody = apiEndpoints.logs.query.extend({ filter: z.string().max(200).default('') });

/** Answers the forms of `ask` and of the logs with markup. */
export function inquiryHandlers(agent: AgentApi) {
  const running = new ConcurrencyLimiter(phrase('questions'), inquiriesMax);
  return {
    async ask(context: Context<ApiAccessEnv>, language: DisplayLanguage, zone: string): Promise<Response> {
      const { text, follows } = validateBody(askBody, await readJsonBody(context.req.raw, commandBodyBytesMax));
      const localized = <Result>(render: () => Result) => inLanguage(language, () => inTimeZone(zone, render));
      if (text === '')
        return context.json({
          result: localized(() => html`<p class="warning">${t`Type a question or a command.`}</p>`).markup,
        });
      const caller = context.get('caller')!;
      const [reader, mayUse] = [readerOf(agent, caller), commandFilterOf(agent, caller)];
      const reply = localized(() => typedCommandReply({ ...agentReadBy(reader, agent), mayUse }, text));
      if (reply !== null) return context.json(reply);
      const request = {
        text,
        reader,
        mayUse,
        place: 'page',
        follows: follows === 'on',
        signal: context.req.raw.signal,
      };
      const release = running.acquire(caller);
      const answer = await localized(() => agent.investigator.ask(request)).finally(release);
      return context.json({ result: answerHtml(answer).markup });
    },
    async logs(context: Context<ApiAccessEnv>, language: DisplayLanguage): Promise<Response> {
      const { entity, filter } = validateBody(logsBody, await readJsonBody(context.req.raw, commandBodyBytesMax));
      const caller = context.get('caller')!;
      const reader = readerOf(agent, caller);
      const withheld = logSourcesOf(agent.queryContext(), entity).find((one) => !reader.mayRead(one));
      if (withheld !== undefined) {
        throw new HttpProblem(
          403,
          'COMMAND_NOT_ALLOWED',
          () => t`${reader.id} may not read the logs of ${withheld.id}`,
          {
            hint: phrase('this needs the role operator, and membership of the team that owns it'),
          },
        );
      }
      const release = running.acquire(caller);
      const logs = await inLanguage(language, () => readEntityLogs(agent, entity)).finally(release);
      return context.json({ result: inLanguage(language, () => logsHtml(logs, filter)).markup });
    },
  };
}
