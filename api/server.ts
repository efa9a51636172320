import { once } from 'node:events';
import { createServer as createPlainServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import type { Config } from '../config/config.ts';
import type { AgentApi, Clock } from '../views/agent-api.ts';
import { removeAddressFile, writeAddressFile } from './address.ts';
import { createApiApp, type WebUiRouteFactory } from './app.ts';
import { createEventLoopQueue } from './event-loop-turns.ts';
import { createAgentMetrics } from './metrics.ts';
import { createReloadableTlsServer, type ServedCertificate } from './tls-files.ts';
import { watchApiTokens } from './tokens.ts';
import type { AgentTraceExporter } from './traces.ts';
import { version, versionHeader } from './version.ts';

export interface ApiServerOptions {
  readonly config: Config;
  readonly agent: AgentApi;
  readonly clock: Clock;
  readonly webUi: WebUiRouteFactory;
}

export interface RunningApi {
  readonly port: number;
  /** Writes the address file, so that the CLI finds this process as the active one. */
  announce(): void;
  /** Reads the TLS files again, for new connections. Null without TLS. */
  reloadTls(): ServedCertificate | null;
  /** Ends streams, refuses new requests and returns when all are done. */
  close(): Promise<void>;
}

/** Maximum concurrent connections; each event stream holds one. */
const connectionsMax = 512;
/**
 * Keep-alive timeout. It exceeds the 60 s idle timeout of most load balancers, so that a load balancer never reuses a
 * connection that the server is closing.
 */
const keepAliveMs = 65_000;
/** Connections are closed by force after this time, since an open web UI keeps its connection busy indefinitely. */
const shutdownGraceMs = 2_000;

/** Serves the API on the configured address. Rejects if it cannot listen there. */
export async function startApi({ config, agent, clock, webUi }: ApiServerOptions): Promise<RunningApi> {
  const metrics = createAgentMetrics(agent);
  const closing = new AbortController();
  const stopCounting = agent.onRow(metrics.count);
  const traces = config.otel === null ? null : await traceTo(config.otel, config, agent);
  const stopTracing = agent.onRow((row) => traces?.exportRow(row));
  const stopFollowing = agent.investigator.onTranscript((transcript) => {
    metrics.countQuestion(transcript);
    traces?.exportInvestigation(transcript, config.llm?.ask.traceContent ?? false);
  });
  const parts = { config, agent, clock, metrics, closing: closing.signal, waitForTurn: createEventLoopQueue() };
  const app = createApiApp(parts, watchApiTokens(config.stateDir), webUi);
  const secure = config.api.tls && createReloadableTlsServer(config.api.tls);
  const server: Server = secure?.server ?? createPlainServer();
  server.on('request', (_request, response) => response.setHeader(versionHeader, version));
  server.on('request', getRequestListener(app.fetch, { overrideGlobalObjects: false }));
  server.maxConnections = connectionsMax;
  server.keepAliveTimeout = keepAliveMs;
  await once(server.listen(config.api.port, config.api.host), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    port,
    announce: () => writeAddressFile(config, port),
    reloadTls: () => secure?.reloadTls() ?? null,
    async close() {
      stopCounting();
      stopTracing();
      stopFollowing();
      await traces?.close();
      closing.abort();
      removeAddressFile(config, port);
      const cut = setTimeout(() => server.closeAllConnections(), shutdownGraceMs);
      await new Promise((resolve) => server.close(resolve));
      clearTimeout(cut);
    },
  };
}

/**
 * Starts exporting traces. The OpenTelemetry SDK is large, so it is imported only here, when an OTLP receiver is
 * configured.
 */
async function traceTo(
  otel: NonNullable<Config['otel']>,
  config: Config,
  agent: AgentApi,
): Promise<AgentTraceExporter> {
  const { exportTraces } = await import('./traces.ts');
  return exportTraces(otel, config.cluster.id, agent);
}
