import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { LogWindow } from '../../agent/monitor/log-window.ts';
import { readBriefReply } from '../../agent/plan/model/reply.ts';
import { validateBody } from '../../api/body.ts';
import { alertmanagerWebhookSchema, alertsObservationOf } from '../../api/ingest/alertmanager.ts';
import { changeObservationOf, parseReportedChange } from '../../api/ingest/changes.ts';
import { HttpProblem } from '../../api/problems.ts';
import { parseLogSeverity, truncateLogText } from '../../collectors/log-text.ts';
import { parseSystemdJournalEntry } from '../../collectors/logs/journal-entry.ts';
import { splitLogEvents } from '../../collectors/logs/split-events.ts';
import {
  decodeOtlpLogs,
  decodeOtlpMetrics,
  decodeOtlpSpans,
  type OtlpDecoder,
  type OtlpEncoding,
} from '../../collectors/otlp/decode.ts';
import { otlpLogLines, otlpMetricSamples, otlpSpanRecords } from '../../collectors/otlp/observations.ts';
import { OtlpSeriesState } from '../../collectors/otlp/series-state.ts';
import { parsePrometheusExposition } from '../../collectors/prometheus/exposition.ts';
import { parseQueryResult } from '../../collectors/prometheus/series.ts';
import { parseWorkerMetrics } from '../../engines/docker/worker-exposition.ts';
import { parseCommandLine } from '../../views/commands/parse.ts';
import { mutateBytes, mutateJson, mutateText } from './mutate.ts';
import * as samples from './parser-samples.ts';

/** A parser of untrusted input. */
export interface FuzzedParser {
  readonly name: string;
  /** Generates a nearly valid input. */
  readonly draw: (next: () => number) => string | Uint8Array;
  /** Must return a value or a validation error. */
  readonly parse: (input: never) => unknown;
  /** Relative share of the inputs; lower for slow parsers of long files. */
  readonly weight: number;
  /** Maximum CPU time for one input, in ms. Defaults to 50. */
  readonly slowMs?: number;
}

const text = (written: readonly string[]) => (next: () => number) => mutateText(next, written);
const json = (...written: readonly object[]) => {
  const texts = written.map((one) => JSON.stringify(one));
  return (next: () => number) => mutateJson(next, texts);
};

/** A request must end in a result or a problem document; any other error is a bug. */
const request = (read: (body: unknown) => unknown) => (body: string) => {
  try {
    return read(JSON.parse(body));
  } catch (error) {
    if (error instanceof HttpProblem || error instanceof SyntaxError) return error;
    throw error;
  }
};

const listener = { clusterId: 'lab', resolveEntity: () => null, seriesState: new OtlpSeriesState() };

/** Decodes an OTLP request from bytes to observations. */
const otlp =
  <Content>(
    decode: OtlpDecoder<Content>,
    observed: (content: Content, by: typeof listener) => unknown,
    encoding: OtlpEncoding,
  ) =>
  (body: string | Uint8Array) => {
    const decoded = decode(typeof body === 'string' ? Buffer.from(body) : body, encoding);
    return decoded.ok ? observed(decoded.content, listener) : decoded.why;
  };

const logs = new LogWindow();
const writer = { kind: 'instance', id: 'worker-1' } as const;
let turn = 0;

/** Processes log text as the agent does: split, truncate, classify and count. */
function ingestLogLines(written: string): void {
  turn += 1;
  for (const event of splitLogEvents(Buffer.from(written), 'abandoned', 1_000)) {
    const line = truncateLogText(event.text);
    const about = { kind: 'log', source: 'logs', observedAtMs: turn, entity: writer } as const;
    logs.observe({ ...about, severity: parseLogSeverity(line), text: line }, turn);
  }
  if (turn % 100 === 0) logs.take();
}

/** The parsers to fuzz, one entry each. */
export const fuzzedParsers: readonly FuzzedParser[] = [
  {
    name: 'exposition text',
    draw: text(samples.exposition),
    parse: (page: string) => parseWorkerMetrics('w', page, 0),
    weight: 400,
  },
  { name: 'Prometheus answer', draw: json(samples.prometheus), parse: request(parseQueryResult), weight: 400 },
  {
    name: 'exposition of a target',
    draw: text(samples.exposition),
    parse: (page: string) => parsePrometheusExposition(page, { isOpenMetrics: true, wanted: () => true, most: 1_000 }),
    weight: 400,
  },
  {
    name: 'OTLP metrics',
    draw: json(samples.otlpMetrics),
    parse: otlp(decodeOtlpMetrics, otlpMetricSamples, 'json'),
    weight: 300,
  },
  {
    name: 'OTLP metrics in protocol buffers',
    draw: (next) => mutateBytes(next, [samples.otlpBytes]),
    parse: otlp(decodeOtlpMetrics, otlpMetricSamples, 'protobuf'),
    weight: 300,
  },
  { name: 'OTLP logs', draw: json(samples.otlpLogs), parse: otlp(decodeOtlpLogs, otlpLogLines, 'json'), weight: 300 },
  {
    name: 'OTLP traces',
    draw: json(samples.otlpTraces),
    parse: otlp(decodeOtlpSpans, otlpSpanRecords, 'json'),
    weight: 300,
  },
  {
    name: 'change',
    draw: json(samples.change),
    parse: request((body) => changeObservationOf(parseReportedChange(body), 0)),
    weight: 300,
  },
  {
    name: 'Alertmanager webhook',
    draw: json(samples.webhook),
    parse: request((body) => alertsObservationOf(validateBody(alertmanagerWebhookSchema, body), 0)),
    weight: 300,
  },
  { name: 'log lines', draw: text(samples.lines), parse: ingestLogLines, weight: 200 },
  { name: 'journal entry', draw: json(samples.journalEntry), parse: parseSystemdJournalEntry, weight: 400 },
  {
    name: 'model reply',
    draw: json(samples.reply),
    parse: (reply: string) => readBriefReply(reply, samples.question),
    weight: 100,
  },
  {
    name: 'chat message',
    draw: text(samples.chatMessages),
    parse: (message: string) =>
      parseCommandLine(message.replace(/^<@\w+>/, ''), {
        frontEnd: 'chat',
        knowledge: createKnowledge(),
        inventory: null,
        nowMs: 0,
      }),
    weight: 400,
  },
  {
    name: 'policy file',
    draw: text(samples.policy),
    parse: (file: string) => parsePolicy(file, 'policy.yaml'),
    weight: 1,
    // The policy is trusted input and is read only once.
    slowMs: 500,
  },
];
