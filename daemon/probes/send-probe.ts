import type { Clock, Timer } from '../../agent/ports.ts';
import type { ProbeSettings } from '../../config/sli.ts';
import { t } from '../../model/messages/language.ts';
import { resultOfHttpStatus, type WorkResult } from '../../model/telemetry/results.ts';
import { type OutboundError, toOutboundError } from '../../net/error.ts';
import { OutboundHttp } from '../../net/http-client.ts';

export interface ProbeAnswer {
  /** `missing`: nothing answers there, or it has no such path. That is an outage, or else a wrong address. */
  readonly result: 'good' | 'bad' | 'missing' | 'unknown';
  readonly says: string;
  /** The beginning of the body. */
  readonly head?: string;
}

export interface ProbeTime {
  readonly clock: Clock;
  readonly timer: Timer;
}

const bodyBytesMax = 64 * 1_024;
/** As much as browsers accept. Cookies and content security policies can exceed the default of Node.js. */
const headerBytesMax = 256 * 1_024;
/** A deadline that fires this late shows that the agent itself stood still, perhaps with the answer waiting. */
const stalledMs = 1_000;
const localErrorCodes = /^(EMFILE|ENFILE|ENOBUFS|ENOMEM|EADDR\w+|ENETUNREACH|ENETDOWN|EPERM|EACCES|ERR_INVALID\w+)$/;

/** A probe is no user: its own credentials may have expired, and a request that is turned away may be a wrong address. */
const probeResults: Readonly<Record<WorkResult, ProbeAnswer['result']>> = {
  good: 'good',
  bad: 'bad',
  denied: 'unknown',
  missing: 'missing',
  neither: 'missing',
  unknown: 'unknown',
};

/** A redirect is not followed, so it shows no work. */
const resultOfStatus = (status: number): ProbeAnswer['result'] =>
  status >= 300 && status < 400 ? 'missing' : probeResults[resultOfHttpStatus(status)];

function resultOfError({ kind, details: { code = '' } }: OutboundError): ProbeAnswer['result'] {
  const isOfServer =
    ['refused', 'unreachable', 'timeout', 'broken', 'tls'].includes(kind) || code === 'CERT_HAS_EXPIRED';
  return isOfServer && !localErrorCodes.test(code) ? 'missing' : 'unknown';
}

/** Sends one GET, without a proxy or a retry, and follows no redirect. Never throws. */
export async function sendProbe(
  url: URL,
  { timeout, headers, caFile }: Pick<ProbeSettings, 'timeout' | 'headers' | 'caFile'>,
  { clock, timer }: ProbeTime,
  abort = new AbortController(),
): Promise<ProbeAnswer> {
  const { signal } = abort;
  const deadlineAtMs = clock.nowMs() + timeout;
  const cancel = timer.setAt(deadlineAtMs, () => abort.abort());
  try {
    // A kept connection would hide a server that accepts no new one, and would hold one of its workers.
    const request = { signal, headerBytesMax, headers: { connection: 'close', accept: '*/*' } };
    const response = await new OutboundHttp({ proxy: 'none', headers, caFile }).stream(url, request);
    const { 'content-length': length, 'content-type': type } = response.headers;
    // A stream may never end. It works if it still sends in the second half of the time limit; a stalled body does not.
    const isStillSending = () => length === undefined && clock.nowMs() >= deadlineAtMs - timeout / 2;
    let head = '';
    for await (const chunk of response.setEncoding('latin1')) {
      head += chunk;
      if (head.length >= bodyBytesMax || type?.startsWith('text/event-stream') || isStillSending()) break;
    }
    signal.throwIfAborted();
    const { statusCode = 0 } = response;
    return { result: resultOfStatus(statusCode), says: `HTTP ${statusCode}`, head };
  } catch (thrown) {
    if (clock.nowMs() > deadlineAtMs + stalledMs)
      return { result: 'unknown', says: t`the agent was too busy to read the answer` };
    const error = toOutboundError(thrown, url, signal);
    return { result: resultOfError(error), says: error.message };
  } finally {
    cancel();
  }
}
