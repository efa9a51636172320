import { once } from 'node:events';
import { Agent, type ClientRequest, type IncomingMessage, request } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import { unescape as percentDecoded } from 'node:querystring';
import { type SecureContext, connect as secureConnect } from 'node:tls';
import { t } from '../model/messages/language.ts';
import { OutboundError, toOutboundError } from './error.ts';
import { bareHostnameOf, effectivePortOf, type ProxyServer, proxyFor } from './proxy.ts';
import type { HttpClientSettings } from './settings.ts';
import { secureContextOf } from './tls.ts';

/** Total timeout for DNS, TCP, the proxy tunnel and TLS. */
const connectTimeoutMs = 10_000;
/** Idle connections are closed after this long. Many servers close theirs after 5 s, so the client closes first. */
const idleMs = 4_000;

export const basicAuthHeader = (user: string, password: string): string =>
  `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;

/** The Basic `Authorization` header for the credentials in a URL, if it has any. */
export function basicAuthFromUrl({ username, password }: URL): string | undefined {
  return username || password ? basicAuthHeader(percentDecoded(username), percentDecoded(password)) : undefined;
}

/**
 * Opens a connection for `http:` or `https:`, through a CONNECT tunnel if a proxy applies.
 * @throws OutboundError
 */
export async function openOutboundSocket(url: URL, settings: HttpClientSettings, given?: AbortSignal): Promise<Socket> {
  const proxy = proxyFor(url, settings);
  const context = url.protocol === 'https:' ? await secureContextOf(settings) : undefined;
  return withConnectTimeout(url, given, async (signal) => {
    const socket = proxy === null ? await connectTcp(url, signal) : await tunnel(url, proxy, settings, signal);
    return url.protocol === 'https:' ? connectTls(socket, url, context, signal) : socket;
  });
}

async function withConnectTimeout(
  url: URL,
  given: AbortSignal | undefined,
  open: (signal: AbortSignal) => Promise<Socket>,
) {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), connectTimeoutMs);
  try {
    return await open(given ? AbortSignal.any([given, timeout.signal]) : timeout.signal);
  } catch (thrown) {
    const error = toOutboundError(thrown, url, given);
    if (error.kind === 'proxy' || !timeout.signal.aborted) throw error;
    throw new OutboundError('unreachable', t`${url.host} is unreachable (${'ETIMEDOUT'})`, { code: 'ETIMEDOUT' });
  } finally {
    clearTimeout(timer);
  }
}

async function waitUntilReady(socket: Socket, event: string, signal: AbortSignal): Promise<Socket> {
  // Without a listener, an error before the caller attaches its own would crash the process.
  socket.on('error', () => {});
  try {
    await once(socket, event, { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function connectTcp(url: URL, signal: AbortSignal): Promise<Socket> {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const options = { host, port: effectivePortOf(url), noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 };
  return waitUntilReady(connect(options), 'connect', signal);
}

function connectTls(socket: Socket, url: URL, secureContext: SecureContext | undefined, signal: AbortSignal) {
  const host = bareHostnameOf(url);
  const options = {
    socket,
    host,
    ...(isIP(host) === 0 && { servername: host }),
    ...(secureContext && { secureContext }),
  };
  return waitUntilReady(secureConnect(options), 'secureConnect', signal);
}

export function proxyError({ url, setting }: ProxyServer, reason: string): OutboundError {
  return new OutboundError('proxy', t`proxy ${url.host} (${setting}): ${reason}`, { setting });
}

/** Connects to the proxy without presenting the client certificate that is meant for the server. */
async function connectToProxy(
  proxy: ProxyServer,
  { caFile = null }: HttpClientSettings,
  signal: AbortSignal,
): Promise<Socket> {
  const isSecure = proxy.url.protocol === 'https:';
  const context = isSecure ? await secureContextOf({ caFile }) : undefined;
  try {
    const socket = await connectTcp(proxy.url, signal);
    return isSecure ? await connectTls(socket, proxy.url, context, signal) : socket;
  } catch (error) {
    throw proxyError(proxy, toOutboundError(error, proxy.url, signal).message);
  }
}

async function tunnel(
  url: URL,
  proxy: ProxyServer,
  settings: HttpClientSettings,
  signal: AbortSignal,
): Promise<Socket> {
  const socket = await connectToProxy(proxy, settings, signal);
  const target = `${url.hostname}:${effectivePortOf(url)}`;
  const authorization = basicAuthFromUrl(proxy.url);
  const headers = {
    host: target,
    connection: 'keep-alive',
    ...(authorization && { 'proxy-authorization': authorization }),
  };
  const connectRequest = request({ method: 'CONNECT', path: target, headers, createConnection: () => socket });
  connectRequest.on('error', () => {}).end();
  const reason = await once(connectRequest, 'connect', { signal }).then(
    (response) => {
      const { statusCode } = response[0] as IncomingMessage;
      // A server that speaks first, as an SMTP server does, may have its greeting arrive with the proxy's answer.
      socket.unshift(response[2]);
      return statusCode === 200 ? null : t`CONNECT to ${target} was answered with ${statusCode}`;
    },
    (error) => toOutboundError(error, proxy.url, signal).message,
  );
  if (reason === null) return socket;
  socket.destroy();
  throw proxyError(proxy, reason);
}

/** Connection options that a request passes to its HTTP agent. */
interface Target {
  readonly host: string;
  readonly port: number;
  /**
   * Aborts the connection attempt. It duplicates the request's `signal`, which Node.js does not pass on to the HTTP
   * agent.
   */
  readonly dialSignal?: AbortSignal;
}

/**
 * Creates an HTTP agent that pools connections and applies the proxy settings. HTTPS is tunnelled with CONNECT. Plain
 * HTTP is forwarded instead, because most proxies allow CONNECT only to port 443.
 */
export function outboundAgent(protocol: string, settings: HttpClientSettings): Agent {
  const agent = new Agent({ keepAlive: true, timeout: idleMs });
  const { addRequest } = agent as unknown as { addRequest(sent: ClientRequest, target: Target): void };
  const urlOf = ({ host, port }: Target) => new URL(`${protocol}//${isIP(host) === 6 ? `[${host}]` : host}:${port}`);
  const forwarderOf = (url: URL) => (protocol === 'http:' ? proxyFor(url, settings) : null);
  return Object.assign(agent, {
    protocol,
    defaultPort: protocol === 'http:' ? 80 : 443,
    addRequest(sent: ClientRequest, target: Target) {
      const url = urlOf(target);
      const proxy = forwarderOf(url);
      if (proxy !== null) sent.path = url.origin + sent.path;
      const authorization = proxy && basicAuthFromUrl(proxy.url);
      if (authorization) sent.setHeader('proxy-authorization', authorization);
      addRequest.call(agent, sent, target);
    },
    createConnection(target: Target, done: (error: Error | null, socket?: Socket) => void) {
      const url = urlOf(target);
      const proxy = forwarderOf(url);
      const opened =
        proxy === null
          ? openOutboundSocket(url, settings, target.dialSignal)
          : withConnectTimeout(url, target.dialSignal, (signal) => connectToProxy(proxy, settings, signal));
      opened.then((socket) => done(null, socket), done);
    },
  });
}

const pools = new Map<string, { readonly context: SecureContext | undefined; readonly agent: Agent }>();

/**
 * Returns the connection pool for a request. Requests share a pool only if they use the same protocol, proxy and
 * certificates.
 */
export async function connectionPoolFor(
  url: URL,
  settings: HttpClientSettings,
  proxy: ProxyServer | null,
): Promise<Agent> {
  const { caFile, certFile, keyFile, isIntegration } = settings;
  const context = url.protocol === 'https:' ? await secureContextOf(settings) : undefined;
  const id = [url.protocol, settings.proxy, proxy?.url, caFile, certFile, keyFile, isIntegration].join('\n');
  const known = pools.get(id);
  if (known !== undefined && known.context === context) return known.agent;
  // The old pool needs no cleanup: its connections finish their requests and then close when idle.
  const agent = outboundAgent(url.protocol, settings);
  pools.set(id, { context, agent });
  return agent;
}
