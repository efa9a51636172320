import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { isDeepStrictEqual } from 'node:util';
import type { Config } from '../config/config.ts';

/** The certificate that is served after a reload. */
export interface ServedCertificate {
  readonly validFromMs: number;
  readonly validToMs: number;
  readonly isNew: boolean;
  /** Why the files cannot be used, so that the earlier certificate is still served; otherwise null. */
  readonly problem: string | null;
}

/** Creates an HTTPS server whose certificate, key and client CA can be read again while it runs. */
export function createReloadableTlsServer({ certFile, keyFile, clients }: NonNullable<Config['api']['tls']>) {
  const read = () => ({
    cert: readFileSync(certFile),
    key: readFileSync(keyFile),
    minVersion: 'TLSv1.2' as const,
    ...(clients && { ca: readFileSync(clients.caFile) }),
  });
  let served = read();
  // A client without a certificate from this CA may still authenticate with a token.
  const server = createServer({ ...served, ...(clients && { requestCert: true, rejectUnauthorized: false }) });
  const describe = (isNew: boolean, problem: string | null): ServedCertificate => {
    const { validFromDate, validToDate } = new X509Certificate(served.cert);
    return { validFromMs: validFromDate.getTime(), validToMs: validToDate.getTime(), isNew, problem };
  };
  const reloadTls = (): ServedCertificate => {
    try {
      const found = read();
      if (isDeepStrictEqual(found, served)) return describe(false, null);
      // OpenSSL accepts an empty CA file, and a key of another algorithm than the certificate's.
      if (found.ca) new X509Certificate(found.ca);
      if (!new X509Certificate(found.cert).checkPrivateKey(createPrivateKey(found.key)))
        return describe(false, 'key values mismatch');
      server.setSecureContext(found);
      served = found;
      return describe(true, null);
    } catch (error) {
      return describe(false, (error as Error).message);
    }
  };
  return { server, reloadTls };
}
