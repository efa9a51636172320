import { createHash, randomBytes } from 'node:crypto';
import { ROOT_CONTEXT, type Span, SpanStatusCode, type Tracer, trace } from '@opentelemetry/api';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import type { Config } from '../config/config.ts';
import type { DecisionId } from '../model/entity.ts';
import type { AgentRecord, JournalRow } from '../model/record.ts';
import { outboundAgent } from '../net/connection.ts';
import { OutboundHttp } from '../net/http-client.ts';
import type { AgentApi } from '../views/agent-api.ts';
import type { InvestigationTranscript } from '../views/answers/investigator.ts';
import { investigationTrace } from '../views/answers/spans.ts';
import { decisionTrace, type ExportedTrace } from '../views/trace.ts';
import { traceExporterSettings } from './otel-settings.ts';
import { version } from './version.ts';

export interface AgentTraceExporter {
  /** Exports a trace for each decision that this journal row completes. */
  readonly exportRow: (row: JournalRow) => void;
  readonly exportInvestigation: (transcript: InvestigationTranscript, withContent: boolean) => void;
  /** Flushes the remaining spans. They are dropped if the receiver is unreachable. */
  readonly close: () => Promise<void>;
}

/** Longest wait for the receiver, retries included, ms. */
const exportTimeoutMs = 3_000;

/** Sends one trace per completed decision to an OTLP/HTTP receiver, configured as `http://host:4318`. */
export function exportTraces(
  otel: NonNullable<Config['otel']>,
  clusterId: string,
  agent: AgentApi,
  timeoutMillis = otel.timeout ?? exportTimeoutMs,
): AgentTraceExporter {
  const ids = createIds();
  const { url, ...settings } = traceExporterSettings(otel);
  const exporter = new OTLPTraceExporter({
    url: url.origin + url.pathname,
    timeoutMillis,
    headers: () => new OutboundHttp(settings).headers(url),
    httpAgentOptions: (protocol) => outboundAgent(protocol, settings),
  });
  const provider = new TracerProvider({
    idGenerator: ids,
    resource: resourceFromAttributes({
      'service.name': 'homeostat',
      'service.version': version,
      'homeostat.cluster.id': clusterId,
    }),
    spanProcessors: [new BatchSpanProcessor({ exporter })],
  });
  const tracer = provider.getTracer('homeostat', version);
  const sent = new Set<DecisionId>();

  const send = (id: DecisionId) => {
    const made = sent.has(id) ? null : decisionTrace(agent.knowledge(), id);
    if (made === null) return;
    sent.add(id);
    ids.traceId = decisionTraceId(clusterId, id);
    sendTrace(tracer, `decision ${id}`, made);
  };
  return {
    exportRow: ({ record }) => {
      for (const id of endedBy(record, agent)) send(id);
    },
    exportInvestigation: (transcript, withContent) => {
      const made = investigationTrace(transcript, withContent);
      ids.traceId = randomBytes(16).toString('hex');
      if (made !== null) sendTrace(tracer, 'invoke_agent investigator', made);
    },
    // Ignore the error that the exporter raises if the receiver is unreachable, since the process is shutting down.
    close: () => provider.shutdown().catch(() => {}),
  };
}

function sendTrace(tracer: Tracer, name: string, made: ExportedTrace): void {
  const root = tracer.startSpan(name, { startTime: made.startMs, attributes: made.attributes }, ROOT_CONTEXT);
  const parent = trace.setSpan(ROOT_CONTEXT, root);
  for (const part of made.spans) {
    const child = tracer.startSpan(part.name, { startTime: part.startMs, attributes: part.attributes }, parent);
    end(child, part.endMs, part.failed);
  }
  end(root, made.endMs, made.failed);
}

function end(span: Span, endMs: number, failed: boolean): void {
  if (failed) span.setStatus({ code: SpanStatusCode.ERROR });
  span.end(endMs);
}

/**
 * The decisions that this journal record ends. A decision ends when it gets an outcome, when its approval request
 * closes unapproved, or when its incident is resolved.
 */
function endedBy(record: AgentRecord, agent: AgentApi): readonly DecisionId[] {
  if (record.type === 'outcome') return [record.decisionId];
  if (record.type === 'approval') {
    return record.state === 'requested' || record.state === 'approved' ? [] : [record.id];
  }
  if (record.type !== 'incident' || record.resolvedAtMs === null) return [];
  const { decisions } = agent.knowledge();
  return record.decisionIds.filter((id) => {
    const decision = decisions.get(id);
    return decision !== undefined && (decision.actions.size === 0 || decision.outcome !== null);
  });
}

/** A deterministic trace id for a decision, so that every front end can show it. */
export function decisionTraceId(clusterId: string, id: DecisionId): string {
  return createHash('sha256').update(`${clusterId}/${id}`).digest('hex').slice(0, 32);
}

function createIds() {
  return {
    traceId: '',
    generateTraceId(): string {
      return this.traceId;
    },
    generateSpanId: () => randomBytes(8).toString('hex'),
  };
}
