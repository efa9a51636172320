import { randomBytes, X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { Agent, type RequestOptions, request } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { requestMsMax } from '../../model/deadline.ts';
import { t } from '../../model/messages/language.ts';
import type { EngineLatency } from './engine-latency.ts';

/** An error response of the API server: the Kubernetes `Status` object. */
export class KubeApiError extends Error {
  /** HTTP status; 0 if there was no response. */
  readonly status: number;
  /** `Forbidden`, `Conflict`, `Expired`; empty if the server gave none. */
  readonly reason: string;
  /** The `Retry-After` delay in ms; null if the server sent none. */
  readonly retryAfterMs: number | null;

  constructor(status: number, reason: string, message: string, retryAfterMs: number | null = null) {
    super(message);
    this.status = status;
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
  }
}

/** The reason of a stream that the server has accepted, and on which it has then sent nothing for too long. */
export const silentReason = 'Silent';

export interface KubeRequest {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Includes the query string: `/api/v1/pods?limit=500`. */
  readonly path: string;
  /** For a `PATCH`, the operations of RFC 6902. */
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** A client for one API server and one user. Credentials are fetched for every request, because tokens expire. */
export interface KubernetesApi {
  readonly server: string;
  /** The namespace of the kubeconfig context; null if it has none. */
  readonly namespace: string | null;
  /** The name of that context; absent with a pod's service account. */
  readonly context?: string;
  /** Absent if this client does not measure. */
  readonly latency?: EngineLatency;
  /** @throws KubeApiError, or a network error */
  request(request: KubeRequest): Promise<unknown>;
  /** The response as text, for non-JSON endpoints such as logs and metrics. */
  text(request: KubeRequest): Promise<string>;
  /**
   * Streams a response line by line.
   * @param idleMs idle time after which the stream is given up, with `silentReason`
   */
  follow(request: KubeRequest, idleMs: number, onLine: (line: string) => void): Promise<void>;
  /** Opens a WebSocket, and returns the bytes that the server sends on it. */
  webSocket(request: KubeRequest, protocol: string): Promise<Duplex>;
  /**
   * Expiry times in Unix ms of the API server's certificate, the cluster CA and the client certificate, keyed by
   * display name.
   */
  certificates(signal: AbortSignal): Promise<ReadonlyMap<string, number>>;
  /** A client with the same credentials for another server signed by the cluster CA, such as a kubelet. */
  at(server: string): KubernetesApi;
}

/** Adds the trusted CA and the client's credentials to the options of a request. */
export interface KubeRequestSigner {
  (options: RequestOptions): Promise<void>;
  /** Drops cached credentials that the server has rejected. @returns whether new ones are worth a try */
  readonly renew?: () => boolean;
}

/** Response size limit, above the largest list page that a Kubernetes API returns. */
const answerBytesMax = 256 * 1_048_576;
/** An unused connection is closed after this `timeout`, before a load balancer would drop it. */
const agent = new Agent({ keepAlive: true, timeout: 30_000 });

export function kubernetesApi(server: string, sign: KubeRequestSigner, namespace: string | null = null): KubernetesApi {
  const send = async (one: KubeRequest, idleMs: number, through: Agent | false) => {
    const url = new URL(server.replace(/\/$/, '') + one.path);
    const body = one.body === undefined ? undefined : JSON.stringify(one.body);
    const contentType = one.method === 'PATCH' ? 'application/json-patch+json' : 'application/json';
    const options = {
      agent: through,
      method: one.method ?? 'GET',
      headers: {
        accept: 'application/json, text/plain',
        'user-agent': 'homeostat',
        ...one.headers,
        ...(body === undefined ? {} : { 'content-type': contentType, 'content-length': Buffer.byteLength(body) }),
      },
      ...(one.signal ? { signal: one.signal } : {}),
    };
    await sign(options);
    // A kubeconfig brings an agent of its own, which shakes hands for every request. Only that of a proxy is needed.
    if (options.agent && options.agent.constructor === Agent) options.agent = through;
    return responseOf(url, options, body, idleMs);
  };
  const open = async (one: KubeRequest, idleMs: number, through: Agent | false = agent) => {
    const response = await send(one, idleMs, through);
    // After a 401, renew the credentials and retry once. This is safe, because the server does not execute an
    // unauthenticated request.
    if (response.statusCode !== 401 || !sign.renew?.()) return response;
    response.resume();
    return send(one, idleMs, through);
  };
  const text = async (one: KubeRequest): Promise<string> => {
    const response = await open(one, requestMsMax);
    const whole = await readAll(response);
    if ((response.statusCode ?? 0) >= 400) throw toError(response.statusCode!, response.headers['retry-after'], whole);
    return whole;
  };
  return {
    server,
    namespace,
    text,
    request: async (one) => JSON.parse(await text(one)),
    async follow(one, idleMs, onLine) {
      const response = await open(one, idleMs);
      if ((response.statusCode ?? 0) >= 400)
        throw toError(response.statusCode!, response.headers['retry-after'], await readAll(response));
      let isSilent = false;
      response.once('timeout', () => (isSilent = true));
      await eachLine(response, onLine).catch((error) => {
        throw isSilent
          ? new KubeApiError(0, silentReason, t`${new URL(server).host} did not respond for ${idleMs} ms`)
          : error;
      });
    },
    async webSocket(asked, protocol) {
      const response = await open({ ...asked, headers: webSocketHeaders(protocol) }, requestMsMax, false);
      if (response.statusCode !== 101) throw toError(response.statusCode ?? 0, undefined, await readAll(response));
      return response.socket;
    },
    async certificates(signal) {
      // Use a new connection: a resumed TLS session exposes no peer certificate.
      const response = await open({ path: '/version', signal }, requestMsMax, false);
      const served = (response.socket as TLSSocket).getPeerX509Certificate()?.toString();
      response.destroy();
      const own: RequestOptions = { headers: {} };
      await sign(own);
      return expiryTimesOf({ 'the API server': served, 'the cluster CA': own.ca, 'the kubeconfig user': own.cert });
    },
    at: (other) => kubernetesApi(other, sign),
  };
}

function responseOf(
  url: URL,
  options: RequestOptions,
  body: string | undefined,
  idleMs: number,
): Promise<IncomingMessage> {
  return new Promise<IncomingMessage>((resolve, reject) => {
    const sent = request(url, options, resolve);
    sent.setTimeout(idleMs, () =>
      sent.destroy(new KubeApiError(0, 'Timeout', t`${url.host} did not respond for ${idleMs} ms`)),
    );
    sent.on('upgrade', (response, socket, head) => {
      socket.setTimeout(0).unshift(head);
      resolve(response);
    });
    let isAnswered = false;
    sent.on('response', () => {
      isAnswered = true;
    });
    sent.on('error', (error: NodeJS.ErrnoException) => {
      // The server may have closed a kept connection just as it was used again. Only a read can safely be repeated.
      const isStale = !isAnswered && sent.reusedSocket && error.code === 'ECONNRESET' && options.method === 'GET';
      if (isStale) resolve(responseOf(url, options, body, idleMs));
      else reject(error);
    });
    sent.end(body);
  });
}

const webSocketHeaders = (protocol: string) => ({
  // The API server answers 406 to any narrower type.
  accept: '*/*',
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': randomBytes(16).toString('base64'),
  'sec-websocket-protocol': protocol,
});

/**
 * The expiry time of each PEM bundle. If a bundle has several certificates, the latest expiry is used, because old and
 * new CAs overlap during a rotation.
 */
function expiryTimesOf(bundles: Readonly<Record<string, unknown>>): Map<string, number> {
  const ends = Object.entries(bundles).flatMap(([whose, pem]) => {
    const each = String(pem).match(/-+BEGIN CERTIFICATE-+[^-]+-+END CERTIFICATE-+/g) ?? [];
    const atMs = each.map((one) => new X509Certificate(one).validToDate.getTime());
    return atMs.length === 0 ? [] : [[whose, Math.max(...atMs)] as const];
  });
  return new Map(ends);
}

async function readAll(response: AsyncIterable<Buffer>): Promise<string> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of response) {
    bytes += part.length;
    if (bytes > answerBytesMax)
      throw new KubeApiError(0, 'TooLarge', `the response is longer than ${answerBytesMax} bytes`);
    parts.push(part);
  }
  return Buffer.concat(parts).toString('utf8');
}

async function eachLine(response: AsyncIterable<Buffer>, onLine: (line: string) => void): Promise<void> {
  let rest: Buffer[] = [];
  let bytes = 0;
  for await (const part of response) {
    let from = 0;
    for (let end = part.indexOf(10); end !== -1; end = part.indexOf(10, from)) {
      onLine(Buffer.concat([...rest, part.subarray(from, end)]).toString('utf8'));
      rest = [];
      bytes = 0;
      from = end + 1;
    }
    rest.push(part.subarray(from));
    bytes += part.length - from;
    if (bytes > answerBytesMax)
      throw new KubeApiError(0, 'TooLarge', `a watch event is longer than ${answerBytesMax} bytes`);
  }
}

/**
 * Converts an error response to a `KubeApiError`. If the body is not JSON, such as a proxy's HTML page, only its first
 * line is kept.
 */
function toError(status: number, retryAfter: string | undefined, body: string): KubeApiError {
  const waitMs = Number(retryAfter) >= 0 ? 1_000 * Number(retryAfter) : null;
  try {
    const { reason = '', message = '' } = JSON.parse(body) as { reason?: string; message?: string };
    return new KubeApiError(status, reason, message || `HTTP ${status}`, waitMs);
  } catch {
    return new KubeApiError(status, '', `HTTP ${status}: ${body.trim().split('\n', 1)[0]?.slice(0, 200)}`, waitMs);
  }
}
