import { isIPv6 } from 'node:net';
import type { Transporter } from 'nodemailer';
import type { EmailConfig } from '../config/message-receivers.ts';
import { t } from '../model/messages/language.ts';
import { openOutboundSocket } from '../net/connection.ts';
import { OutboundError, toOutboundError } from '../net/error.ts';
import { OutboundHttp } from '../net/http-client.ts';
import { secureContextOf } from '../net/tls.ts';
import { ReceiverError } from './failure.ts';
import { readReceiverSecret, withoutSecrets } from './secrets.ts';

/** A session has several round trips, and some servers delay their greeting. The outbox waits for 20 s. */
const timeoutMs = 15_000;

/** The server refused a step of the session. */
export class SmtpError extends ReceiverError {
  readonly step: 'login' | 'starttls' | 'other';

  constructor(message: string, step: SmtpError['step'], permanent: boolean) {
    super(message, { permanent });
    this.step = step;
  }
}

/**
 * Connects to the SMTP server, lets `use` work with it, and closes the connection. The socket is ours and not the
 * library's, so that proxies, certificates and errors behave as they do for every other receiver.
 * @throws OutboundError or SmtpError
 */
export async function inSmtpSession<Result>(
  config: EmailConfig,
  use: (transport: Transporter) => Promise<Result>,
): Promise<Result> {
  const { createTransport } = await import('nodemailer');
  const { host, tls = config.port === 465 ? 'implicit' : 'starttls', port = tls === 'implicit' ? 465 : 587 } = config;
  const isImplicit = tls === 'implicit';
  // The scheme only tells `openOutboundSocket` whether to begin with TLS.
  const url = new URL(`${isImplicit ? 'https' : 'http'}://${isIPv6(host) ? `[${host}]` : host}:${port}`);
  const [auth, secureContext] = [await loginOf(config, url), await secureContextOf(config)];
  const deadline = AbortSignal.timeout(config.timeout ?? timeoutMs);
  const connection = await openOutboundSocket(url, { ...config, proxy: config.proxy ?? 'none' }, deadline);
  const close = () => connection.destroy();
  deadline.addEventListener('abort', close);
  const transport = createTransport({
    host,
    port,
    connection,
    secure: isImplicit,
    secured: isImplicit,
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'none',
    ...(secureContext && { tls: { secureContext } }),
    ...(auth && { auth }),
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  try {
    return await use(transport);
  } catch (error) {
    throw sessionErrorOf(error as LibraryError, url, deadline, auth?.pass ?? auth?.accessToken ?? '');
  } finally {
    deadline.removeEventListener('abort', close);
    close();
  }
}

async function loginOf(config: EmailConfig, url: URL) {
  const { user, oauth2, proxy, caFile } = config;
  if (user === undefined) return null;
  if (oauth2 === undefined) return { user, pass: await readReceiverSecret(config, 'password') };
  const { authorization = '' } = await new OutboundHttp({ oauth2, proxy, caFile }).headers(url);
  return { type: 'OAuth2', user, accessToken: authorization.replace('Bearer ', '') };
}

/** Nodemailer puts its own `code` on every error, and keeps that of a socket or of TLS as `originalCode`. */
interface LibraryError extends Error {
  readonly code?: string;
  readonly originalCode?: string;
  readonly response?: string;
  readonly responseCode?: number;
}

function sessionErrorOf(error: LibraryError, url: URL, deadline: AbortSignal, secret: string): Error {
  const { code, originalCode, response, responseCode } = error;
  if (deadline.aborted) return new OutboundError('timeout', t`${url.host} did not answer in time`);
  if (responseCode === undefined) {
    const cause = { code: originalCode ?? code, message: withoutSecrets(error.message, secret) };
    return toOutboundError(cause, url);
  }
  const step = code === 'EAUTH' || responseCode === 530 ? 'login' : code === 'ETLS' ? 'starttls' : 'other';
  const reply = withoutSecrets(response ?? '', secret).replace(/\s+/g, ' ');
  const message = step === 'starttls' ? t`${url.host} refused STARTTLS: ${reply}` : t`${url.host} answered ${reply}`;
  // In SMTP, 4xx asks the client to try again later, and 5xx is final (RFC 5321, section 4.2.1).
  return new SmtpError(message, step, responseCode >= 500);
}
