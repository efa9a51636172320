import { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { connect } from 'node:tls';
import type { ConfigFile } from '../../model/investigation/container-setup.ts';
import type { Measurement } from '../../model/prediction/limit.ts';
import { tlsPorts } from '../../model/prediction/unwatched.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { wordsOfSetting } from './guess-limits.ts';
import type { Setting } from './settings.ts';

/** Where a workload's certificates can be seen. */
export interface CertificatePlaces {
  readonly ports: readonly number[];
  readonly paths: readonly string[];
}

const placesMax = 4;
const handshakeTimeoutMs = 3_000;
/** Keys are never read, and the authorities that a program trusts are not its own certificates. */
const otherFile = /key|priv|(^|[^a-z])(ca|cacerts?|roots?)([^a-z]|$)|trust|dh/i;

/** @param declared the ports on which the container says that it listens */
export function certificatePlacesOf(settings: readonly Setting[], declared: readonly number[]): CertificatePlaces {
  const ofSettings = settings.flatMap(({ name, value }) => {
    const words = wordsOfSetting(name);
    if (/\b(https|ssl|tls) port$/.test(words)) return Number(value);
    const port = /^(listen|bind)$/.test(words) ? Number(/\d+$/.exec(value)) : Number.NaN;
    return tlsPorts.includes(port) ? port : [];
  });
  const ports = [...declared.filter((port) => tlsPorts.includes(port)), ...ofSettings];
  const paths = settings
    .filter(({ name, value }) => /^\/[\w./-]+\.(crt|cer|cert|pem)$/.test(value) && !otherFile.test(name))
    .filter(
      ({ name, value }) => /cert|crt/i.test(name) && name !== 'SSL_CERT_FILE' && !otherFile.test(posix.basename(value)),
    )
    .map(({ value }) => value);
  return {
    ports: [...new Set(ports.filter((port) => Number.isInteger(port) && port > 0 && port < 2 ** 16))].slice(
      0,
      placesMax,
    ),
    paths: [...new Set(paths)].slice(0, placesMax),
  };
}

/** The certificate that a server presents, whether it is trusted or not. Nothing is sent after the handshake. */
export function servedCertificate(host: string, port: number): Promise<X509Certificate | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false }, () => {
      resolve(socket.getPeerX509Certificate() ?? null);
      socket.end();
    });
    const timeout = setTimeout(() => socket.destroy(), handshakeTimeoutMs).unref();
    socket.on('error', () => {});
    socket.on('close', () => {
      clearTimeout(timeout);
      resolve(null);
    });
  });
}

/** The first certificate of a file, which is the server's own. */
export function certificateIn({ text }: ConfigFile): X509Certificate | null {
  const [pem] = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/.exec(text) ?? [];
  try {
    return pem === undefined ? null : new X509Certificate(pem);
  } catch {
    // A file that is being rewritten is read again later.
    return null;
  }
}

/** Each certificate once. ACME clients and cert-manager renew after two thirds of the lifetime. */
export function expiriesOf(found: readonly (readonly [place: string, X509Certificate])[]): Measurement[] {
  const distinct = found.filter(([, own], index) =>
    found.slice(0, index).every(([, other]) => other.fingerprint256 !== own.fingerprint256),
  );
  return distinct.map(([place, { validFromDate, validToDate }]) => {
    const [fromMs, toMs] = [validFromDate.getTime(), validToDate.getTime()];
    return { resource: 'certificate', part: sanitizeText(place), used: toMs, limit: toMs - (toMs - fromMs) / 3 };
  });
}
