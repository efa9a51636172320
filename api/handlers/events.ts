import { type SSEStreamingApi, streamSSE } from 'hono/streaming';
import { phrase } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import type { JournalRow } from '../../model/record.ts';
import { isoTime } from '../../model/text.ts';
import { serializeKnowledge } from '../../views/agent-api.ts';
import { agentReadBy, rowReadBy } from '../../views/query/reported-values.ts';
import { readerOf } from '../caller-access.ts';
import { ConcurrencyLimiter } from '../concurrency-limiter.ts';
import type { ApiDependencies, ApiHandlers, ValidatedRequest } from '../handler.ts';
import { withRequestLanguage } from '../language.ts';
import { HttpProblem } from '../problems.ts';

/** Heartbeat interval that keeps proxies from closing an idle stream, ms. */
const heartbeatMs = 15_000;
/** Journal rows read per batch. This many block the event loop for only 1 to 2 ms. */
const rowsPerBatch = 64;
/** Maximum event streams per caller. Each screen, bot or script holds one. */
const streamsMax = 16;
/** How often a stream checks that its token has not been revoked, ms. */
const revokedWithinMs = 1_000;

/**
 * Streams the journal as server-sent events, one CloudEvent per row
 * (https://html.spec.whatwg.org/multipage/server-sent-events.html). Only a journal position is kept for each client, so
 * a slow client uses no extra memory and misses no rows.
 */
export function eventStreamHandlers(parts: ApiDependencies): ApiHandlers<'events'> {
  const streams = new ConcurrencyLimiter(phrase('event streams'), streamsMax);
  return {
    events: (request) => {
      const fromSeq = firstSeq(parts, request);
      const release = streams.acquire(request.context.get('caller'));
      return streamSSE(request.context, (stream) => sendRows(parts, stream, fromSeq, request).finally(release));
    },
  };
}

/** The first row to stream: the one after `Last-Event-ID`, else `?from=`, else the next new row. */
function firstSeq({ agent }: ApiDependencies, { context, query }: ValidatedRequest<'events'>): number {
  const lastId = context.req.header('last-event-id');
  if (lastId !== undefined) {
    if (/^\d{1,15}$/.test(lastId)) return Number(lastId) + 1;
    throw new HttpProblem(422, 'EVENT_ID_UNKNOWN', phrase('Last-Event-ID is the number of a journal row'), {
      hint: phrase('send 0 for all'),
    });
  }
  if (query.from !== undefined) return query.from;
  return agent.headSeq() + 1;
}

async function sendRows(
  { agent, config, closing, waitForTurn }: ApiDependencies,
  stream: SSEStreamingApi,
  fromSeq: number,
  { context, query }: ValidatedRequest<'events'>,
): Promise<void> {
  const isStillAllowed = context.get('isStillAllowed');
  const reader = readerOf(agent, context.get('caller'));
  let nextSeq = Math.max(fromSeq, agent.headSeq() + 1 - (query.backlog ?? Number.POSITIVE_INFINITY));
  if (nextSeq > Math.max(1, fromSeq))
    await stream.write(withRequestLanguage(context, () => stateText(agentReadBy(reader, agent))));
  let wake = () => {};
  const isOver = () => stream.aborted || closing.aborted || !isStillAllowed();
  const stopListening = agent.onRow(() => wake());
  const heartbeat = setInterval(() => void stream.write(': still here\n\n'), heartbeatMs);
  const guard = setInterval(() => isOver() && end(), revokedWithinMs);
  const end = () => {
    stopListening();
    clearInterval(heartbeat);
    clearInterval(guard);
    wake();
  };
  stream.onAbort(end);
  closing.addEventListener('abort', end, { once: true });
  while (!isOver()) {
    // Create the wake-up promise before reading the journal, so that a row appended while the batch is being sent is
    // not missed.
    const woken = new Promise<void>((resolve) => {
      wake = resolve;
    });
    await waitForTurn();
    const rows = firstRows(agent.rows(nextSeq)).map((row) => rowReadBy(reader, row));
    nextSeq = (rows.at(-1)?.seq ?? nextSeq - 1) + 1;
    // Send the whole batch in one write, which is much cheaper than one write per row.
    if (rows.length > 0)
      await stream.write(
        withRequestLanguage(context, () => rows.map((row) => eventText(row, config.cluster.id)).join('')),
      );
    else if (!isOver()) await woken;
  }
  end();
  closing.removeEventListener('abort', end);
}

/** Reads one batch, so that no journal cursor stays open while a client is slow. */
function firstRows(rows: Iterable<JournalRow>): JournalRow[] {
  const taken: JournalRow[] = [];
  for (const row of rows) {
    taken.push(row);
    if (taken.length === rowsPerBatch) break;
  }
  return taken;
}

function stateText(agent: ApiDependencies['agent']): string {
  const state = renderForDisplay(JSON.parse(serializeKnowledge(agent.knowledge())));
  return `event: state\ndata: ${JSON.stringify(state)}\nid: ${agent.headSeq()}\n\n`;
}

function eventText(row: JournalRow, clusterId: string): string {
  return `event: homeostat.${row.record.type}\ndata: ${cloudEvent(row, clusterId)}\nid: ${row.seq}\n\n`;
}

/** CloudEvents 1.0 in JSON (https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md). */
function cloudEvent(row: JournalRow, clusterId: string): string {
  const { record } = row;
  return JSON.stringify({
    specversion: '1.0',
    id: String(row.seq),
    source: `homeostat/${encodeURIComponent(clusterId)}`,
    type: `homeostat.${record.type}`,
    subject: subjectOf(record),
    time: isoTime(row.atMs),
    datacontenttype: 'application/json',
    data: renderForDisplay(record),
  });
}

function subjectOf(record: JournalRow['record']): string | undefined {
  if ('decisionId' in record && record.decisionId !== null) return record.decisionId;
  if ('incidentId' in record && record.incidentId !== null) return record.incidentId;
  return 'id' in record ? renderForDisplay(record.id) : undefined;
}
