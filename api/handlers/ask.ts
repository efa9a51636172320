import { streamSSE } from 'hono/streaming';
import type { IncidentId } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { ReadAccess } from '../../views/query/read-access.ts';
import { entitiesToRecord, recordQueryContext } from '../../views/query/recording.ts';
import type { ApiCaller } from '../access.ts';
import { commandFilterOf, readerOf } from '../caller-access.ts';
import { ConcurrencyLimiter } from '../concurrency-limiter.ts';
import type { ApiDependencies, ApiHandlers } from '../handler.ts';
import { HttpProblem } from '../problems.ts';
import { readEntityLogs } from '../read-logs.ts';
import { readAccessOfScopes } from '../tokens.ts';
import { throwNotFound } from './reads.ts';

export const questionsMax = 8;
/**
 * Interval of the heartbeat sent while waiting for the LLM. An answer may take minutes, and clients and proxies close
 * idle streams.
 */
export const heartbeatMs = 15_000;

export function askHandlers({
  agent,
  config,
}: ApiDependencies): ApiHandlers<'ask' | 'look' | 'logs' | 'incidentBrief' | 'recording' | 'incidentRecording'> {
  const questions = new ConcurrencyLimiter(phrase('questions'), questionsMax);
  return {
    ask({ context, body: { text, conversation, follows, model } }) {
      if (![undefined, 'none', config.llm?.model].includes(model))
        throw new HttpProblem(422, 'MODEL_UNKNOWN', phrase('the daemon has no model of this name'), {
          hint: phrase('use none, or the model in llm.model'),
        });
      const caller = context.get('caller');
      const release = questions.acquire(caller);
      const request = {
        text,
        reader: readAccessOfCaller(caller),
        mayUse: commandFilterOf(agent, caller),
        place: conversation,
        follows,
        rulesOnly: model === 'none',
      };
      return streamSSE(context, async (stream) => {
        let written = Promise.resolve();
        const sendProgress = (progress: object) => {
          written = written.then(() => stream.writeSSE({ data: JSON.stringify(progress) }));
        };
        const disconnected = new AbortController();
        stream.onAbort(() => disconnected.abort());
        const heartbeat = setInterval(() => void stream.write(': waiting for the model\n\n'), heartbeatMs);
        await agent.investigator.ask({ ...request, signal: disconnected.signal }, sendProgress).finally(() => {
          clearInterval(heartbeat);
          release();
        });
        await written;
      });
    },
    look: ({ context, query }) => agent.investigator.callTool(query, readAccessOfCaller(context.get('caller'))),
    logs: ({ query }) => readEntityLogs(agent, query.entity),
    incidentBrief: ({ id, context }) =>
      agent.brief(id as IncidentId, readerOf(agent, context.get('caller'))) ?? throwNotFound('incident', id),
    async incidentRecording({ id }) {
      const incident = agent.knowledge().incidents.get(id as IncidentId) ?? throwNotFound('incident', id);
      const recording = await agent.exportIncident?.(incident);
      if (recording) return recording;
      throw new HttpProblem(404, 'RECORDING_GONE', phrase('the observations of this incident are no longer kept'), {
        hint: phrase(
          'export an incident soon after it opens, and before a restart; homeostat replay reads older metrics',
        ),
      });
    },
    async recording() {
      const queries = entitiesToRecord(agent.queryContext()).map(
        async (one) => [one, await agent.describe(one)] as const,
      );
      const answers = await Promise.all(queries);
      return recordQueryContext(agent.queryContext(), answers);
    },
  };
}

const readAccessOfCaller = (caller: ApiCaller | null): ReadAccess =>
  readAccessOfScopes(caller?.personId ?? 'loopback', caller?.scopes ?? []);
