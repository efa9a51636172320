import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { type ConnectionOptions, connect, type DetailedPeerCertificate } from 'node:tls';
import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { dayMs, minuteMs } from '../../../model/time.ts';
import { sanitizeErrorLine } from '../../shared/error-text.ts';
import { type BrokerConnections, brokerHostOf, brokerPortOf } from '../brokers.ts';
import type { KafkaBroker } from '../state.ts';
import { brokerFault, brokerPartFault, clusterFault } from './condition.ts';

/** The certificate of a chain that expires first. */
export interface ListenerCertificate {
  /** Null for the agent's client certificate. */
  readonly broker: number | null;
  readonly subject: string;
  readonly validFromMs: number;
  readonly validToMs: number;
  /** OpenSSL's code for why the chain is rejected. */
  readonly error: string | null;
}

/** Strimzi and cert-manager renew 30 days ahead by default, so a working renewal is never reported. */
const warnsAheadMs = 28 * dayMs;
const handshakeWithinMs = 3_000;

/** Reads each broker's certificate on a new connection, because open connections outlive it. */
export async function readCertificates(
  connections: BrokerConnections,
  brokers: readonly KafkaBroker[],
  nowMs: number,
): Promise<ListenerCertificate[]> {
  const tls = await connections.tlsOptions();
  if (tls === null) return [];
  const served = await Promise.all(
    brokers.filter(({ address }) => address !== '').map((one) => handshake(one, tls, nowMs)),
  );
  const own = tls.cert
    ? [{ ...validityOf(new X509Certificate(tls.cert).toLegacyObject()), broker: null, error: null }]
    : [];
  return [...served.flat(), ...own];
}

function handshake(
  { id, address }: KafkaBroker,
  tls: ConnectionOptions,
  nowMs: number,
): Promise<ListenerCertificate[]> {
  const host = brokerHostOf(address).replace(/^\[|\]$/g, '');
  // A rejected certificate must be read too. No request, password or token is sent on this connection.
  const socket = connect({
    ...tls,
    host,
    port: brokerPortOf(address),
    ...(isIP(host) === 0 && { servername: host }),
    rejectUnauthorized: false,
  });
  const timer = setTimeout(() => socket.destroy(), handshakeWithinMs);
  return new Promise<ListenerCertificate[]>((resolve) => {
    // The probe of the broker reports why it cannot be reached.
    socket.on('error', () => resolve([]));
    socket.on('close', () => {
      clearTimeout(timer);
      resolve([]);
    });
    socket.on('secureConnect', () => {
      const chain = new Set<DetailedPeerCertificate>();
      for (let one = socket.getPeerCertificate(true); one?.valid_to && !chain.has(one); one = one.issuerCertificate)
        chain.add(one);
      const error = socket.authorized ? null : String(socket.authorizationError);
      // An accepted chain may still carry an expired cross-signature.
      const used = [...chain]
        .map(validityOf)
        .filter(({ validToMs }, i) => i === 0 || error !== null || validToMs > nowMs);
      resolve(
        used
          .sort((a, b) => a.validToMs - b.validToMs)
          .slice(0, 1)
          .map((one) => ({ ...one, broker: id, error })),
      );
      socket.end().resume();
    });
  });
}

const validityOf = ({
  subject,
  valid_from,
  valid_to,
}: Pick<DetailedPeerCertificate, 'subject' | 'valid_from' | 'valid_to'>) => ({
  subject: sanitizeErrorLine(`CN=${subject?.CN ?? ''}`, 100),
  validFromMs: Date.parse(valid_from),
  validToMs: Date.parse(valid_to),
});

export function certificateConditions(certificate: ListenerCertificate, nowMs: number): Condition[] {
  const { broker, validFromMs, validToMs, error } = certificate;
  const leftMs = validToMs - nowMs;
  if (error === null && !(leftMs <= warnsAheadMs)) return [];
  const advice =
    broker === null
      ? phrase('Replace the files in `tls.certFile` and `tls.keyFile`.')
      : phrase(
          'Put a valid certificate for the advertised host into ssl.keystore.location, then reload it with kafka-configs.sh or restart the brokers one at a time. A restart before that ends the connections that still work.',
        );
  const details = { summary: summaryOf(certificate, leftMs), reason: error, fix: { text: templated(advice) } };
  const fault = (type: string, more = {}) =>
    broker === null
      ? clusterFault(type, 'client-certificate', { ...details, ...more })
      : brokerPartFault(type, broker, 'certificate', { ...details, ...more });
  if (leftMs <= 0 || error !== null) {
    const type = leftMs <= 0 ? 'broker-certificate-expired' : 'broker-certificate-invalid';
    if (broker === null) return [fault(type)];
    const failed = brokerFault(type, broker, details);
    return [{ ...failed, explains: [...failed.explains, fault(type).entity] }];
  }
  // A short-lived certificate is renewed when a third of its life is left, or earlier.
  const isUrgent = leftMs <= Math.max(15 * minuteMs, Math.min(7 * dayMs, (validToMs - validFromMs) / 4));
  const expiring = fault('broker-certificate-expiring', isUrgent ? { severity: 3 } : { severity: 4, advisory: true });
  return [{ ...expiring, key: `${expiring.key}/${expiring.severity}` }];
}

function summaryOf({ broker, subject, validToMs, error }: ListenerCertificate, leftMs: number): Statement {
  const whose =
    broker === null
      ? templated(phrase('the agent’s client certificate ({0})'), subject)
      : templated(phrase('the TLS certificate of broker {0} ({1})'), broker, subject);
  if (error !== null && !(leftMs <= 0)) return templated(phrase('{0} is rejected: {1}'), whose, error);
  const at = `${new Date(validToMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  return templated(
    leftMs <= 0 ? phrase('{0} expired on {1}, so new connections fail') : phrase('{0} expires on {1}'),
    whose,
    at,
  );
}
