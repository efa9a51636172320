import { join } from 'node:path';
import { type Context, ROOT_CONTEXT, SpanKind, SpanStatusCode, type Tracer, trace } from '@opentelemetry/api';
import { OTLPLogExporter as JsonLogs } from '@opentelemetry/exporter-logs-otlp-http';
import { OTLPLogExporter as ProtobufLogs } from '@opentelemetry/exporter-logs-otlp-proto';
import { OTLPTraceExporter as JsonTraces } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufTraces } from '@opentelemetry/exporter-trace-otlp-proto';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';
import { BatchSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { createAgentState } from '../../agent/agent-state.ts';
import { workloadRef } from '../../agent/analyze/services/service-graph.ts';
import type { CoreRequest } from '../../agent/core.ts';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { step } from '../../agent/loop.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { type ActionName, actionCatalogue } from '../../model/actions.ts';
import type { Observation } from '../../model/observation.ts';
import type { AgentRecord } from '../../model/record.ts';
import { noonMs, testCluster } from '../agent/guard/fixture.ts';
import type { ServedApi } from './fixture.ts';

const files = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
if (!files.ok) throw new Error(JSON.stringify(files.problems));
const { policy, playbooks } = files.files;

/** The database's latency and failures, and other conditions of the simulated shop. */
interface Conditions {
  readonly ms: number;
  readonly fails?: boolean;
  /** Network latency between `web` and `orders`. */
  readonly lostMs?: number;
  /** Extra processing time in `orders`, above its baseline. */
  readonly ownMs?: number;
  readonly ordersLogLines?: readonly string[];
  /** CPU use of `orders`. If set, the engine also reports an `orders` instance. */
  readonly cpuRatio?: number;
  /** Latency of `cache`, a dependency of `orders` that only the engine's edges and metrics show. */
  readonly cacheMs?: number;
}

type Service = 'web' | 'orders' | 'carts';

/** Interval between agent steps and between exports, in ms. */
const strideMs = 10_000;

/**
 * A shop whose services send traces to the API through the official exporters, with the agent loop behind it in virtual
 * time. `web` calls `orders` and `carts`; `orders` queries a database that sends no telemetry and that no engine
 * manages.
 */
export class TracedShop {
  readonly records: AgentRecord[] = [];
  readonly actionRequests: CoreRequest[] = [];
  nowMs = noonMs;
  readonly #api: ServedApi;
  readonly #providers: Readonly<Record<Service, TracerProvider>>;
  readonly #logs: LoggerProvider;
  readonly #events: Observation[] = [];
  readonly agent = createAgentState(
    {
      clusterId: 'test',
      slos: [],
      playbooks,
      integrations: [
        { name: 'engine', trust: 'engine', owns: [], actions: Object.keys(actionCatalogue) as ActionName[] },
      ],
      someoneCanAnswer: true,
      rehearses: false,
      advice: null,
    },
    policy,
    createKnowledge(),
  );

  constructor(api: ServedApi, logsAs: 'json' | 'protobuf' = 'json') {
    this.#api = api;
    const target = { url: `${api.url}/v1/otlp/v1/traces`, headers: { authorization: `Bearer ${api.token.secret}` } };
    const provider = (service: Service, exporter: JsonTraces | ProtobufTraces) =>
      new TracerProvider({
        resource: resourceFromAttributes({ 'service.name': service }),
        spanProcessors: [new BatchSpanProcessor({ exporter })],
      });
    const exporter = new (logsAs === 'json' ? JsonLogs : ProtobufLogs)({
      ...target,
      url: `${api.url}/v1/otlp/v1/logs`,
    });
    this.#logs = new LoggerProvider({
      resource: resourceFromAttributes({ 'service.name': 'orders' }),
      processors: [new BatchLogRecordProcessor({ exporter })],
    });
    this.#providers = {
      web: provider('web', new JsonTraces(target)),
      orders: provider('orders', new ProtobufTraces(target)),
      carts: provider('carts', new ProtobufTraces(target)),
    };
  }

  /** Queues a change event, which the engine reports in the next step. */
  change(id: Service, name: 'workload.deployed' | 'config.changed'): void {
    const entity = { kind: 'workload', id } as const;
    this.#events.push({ kind: 'event', source: 'engine', observedAtMs: this.nowMs, entity, name, attributes: {} });
  }

  async watch(seconds: number, conditions: Conditions): Promise<this> {
    for (const endMs = this.nowMs + seconds * 1_000; this.nowMs < endMs;) {
      for (let page = 0; page < 15; page += 1) this.#tracePageView(this.nowMs + page * 600, conditions);
      await Promise.all(Object.values(this.#providers).map((provider) => provider.forceFlush()));
      await this.#logs.forceFlush();
      this.nowMs += strideMs;
      this.#step(
        this.#api.agent.observed.splice(0).flatMap(({ observations }) => observations),
        conditions,
      );
    }
    return this;
  }

  #step(pushed: readonly Observation[], { cpuRatio, cacheMs }: Conditions): void {
    const { clusterId: _, version: __, observedAtMs: ___, ...plain } = testCluster();
    const instance = { ...plain.instances[0]!, id: 'orders-1', workloadId: 'orders' };
    const part = cpuRatio === undefined ? plain : { ...plain, instances: [...plain.instances, instance] };
    const cpu = { kind: 'metric', source: 'engine', name: 'cpu.utilization', unit: '1', type: 'gauge' } as const;
    const samples: Observation[] =
      cpuRatio === undefined
        ? []
        : [{ ...cpu, observedAtMs: this.nowMs, entity: { kind: 'instance', id: instance.id }, value: cpuRatio }];
    if (cacheMs !== undefined) {
      const [from, to] = [workloadRef('orders'), workloadRef('cache')];
      const added = [from, to].flatMap(({ id }) =>
        plain.workloads.slice(0, 1).map((model) => ({ ...model, id, desired: 1 })),
      );
      part.workloads = [...plain.workloads, ...added];
      part.instances = [...plain.instances, instance, { ...instance, id: 'cache-1', workloadId: to.id }];
      part.edges = [...plain.edges, { kind: 'depends-on', from, to }];
      samples.push({ ...cpu, name: 'call.duration', unit: 'ms', observedAtMs: this.nowMs, entity: to, value: cacheMs });
    }
    const inventoryUpdate: Observation = { kind: 'inventory', source: 'engine', observedAtMs: this.nowMs, part };
    const { records, requests } = step(this.agent, this.nowMs, [
      { type: 'lease', grant: { epoch: 1, expiresAtMs: this.nowMs + 30_000 } },
      {
        type: 'observed',
        source: 'engine',
        trust: 'engine',
        observations: [inventoryUpdate, ...samples, ...this.#events.splice(0)],
      },
      { type: 'observed', source: 'otlp', trust: 'pushed', observations: pushed },
    ]);
    this.records.push(...records);
    this.actionRequests.push(...requests.filter(({ type }) => type === 'act'));
  }

  /** Emits the spans of one page view, as each service's instrumentation would. */
  #tracePageView(atMs: number, { ms, fails = false, lostMs = 0, ownMs = 0, ordersLogLines = [] }: Conditions): void {
    const tracerOf = (service: Service) => this.#providers[service].getTracer('shop');
    const wobble = 1 + 0.2 * Math.sin(atMs / 700);
    const status = fails ? SpanStatusCode.ERROR : SpanStatusCode.UNSET;
    const page = begin(tracerOf('web'), 'GET /', SpanKind.SERVER, atMs);
    const toCarts = begin(tracerOf('web'), 'GET', SpanKind.CLIENT, atMs + 1, page.inside);
    const cart = begin(tracerOf('carts'), 'GET /carts', SpanKind.SERVER, atMs + 2, toCarts.inside);
    cart.end(8 * wobble);
    toCarts.end(10 * wobble);
    const ordersMs = atMs + 15;
    const toOrders = begin(tracerOf('web'), 'GET', SpanKind.CLIENT, ordersMs, page.inside);
    const order = begin(tracerOf('orders'), 'GET /orders', SpanKind.SERVER, ordersMs, toOrders.inside);
    const query = begin(tracerOf('orders'), 'SELECT', SpanKind.CLIENT, ordersMs, order.inside, {
      'db.system.name': 'postgresql',
      'server.address': 'orders-db',
    });
    for (const body of ordersLogLines)
      this.#logs.getLogger('shop').emit({ body, timestamp: new Date(ordersMs), context: order.inside });
    query.end(ms * wobble, status);
    order.end((ms + ownMs + 12) * wobble, status);
    toOrders.end((ms + ownMs + lostMs + 13) * wobble, status);
    page.end((ms + ownMs + lostMs + 30) * wobble, status);
  }

  ofType<Type extends AgentRecord['type']>(type: Type) {
    return this.records.filter((record): record is Extract<AgentRecord, { type: Type }> => record.type === type);
  }

  async close(): Promise<void> {
    await Promise.all(Object.values(this.#providers).map((provider) => provider.shutdown()));
    await this.#logs.shutdown();
  }
}

interface OpenSpan {
  readonly inside: Context;
  end(afterMs: number, code?: SpanStatusCode): void;
}

function begin(
  tracer: Tracer,
  name: string,
  kind: SpanKind,
  startTime: number,
  within = ROOT_CONTEXT,
  attributes: Record<string, string> = {},
): OpenSpan {
  const span = tracer.startSpan(name, { kind, startTime, attributes }, within);
  return {
    inside: trace.setSpan(within, span),
    end(afterMs, code = SpanStatusCode.UNSET) {
      if (code !== SpanStatusCode.UNSET) span.setStatus({ code });
      span.end(startTime + afterMs);
    },
  };
}
