import { connect } from 'node:net';
import {
  describeLogDirs,
  expectNoError,
  type Gap,
  negotiate,
  Unavailable,
  type Versions,
  versionsOf,
  withErrors,
} from './apis.ts';
import type { Brokers } from './brokers.ts';
import type { Broker, Voter } from './state.ts';

export interface Probe extends Pick<Broker, 'dirs'> {
  readonly address: string;
  readonly tookMs: number;
  readonly versions: Versions;
  /** Why `dirs` is empty. */
  readonly gap?: Gap;
}

/** A crash shows here at once, and to the controllers after nine seconds. */
export function probeBroker(brokers: Brokers, address: string): Promise<Probe> {
  return brokers.read(address, async (c) => {
    const beganAtMs = performance.now();
    const answered = () => ({ address, versions: versionsOf(c), tookMs: Math.round(performance.now() - beganAtMs) });
    try {
      const { errorCode, results } = await withErrors(describeLogDirs.send(c, []));
      expectNoError(describeLogDirs.name, errorCode);
      // Before version 3 a denial is an empty list.
      if (results.length === 0) throw new Unavailable(describeLogDirs.name, 'denied');
      return { ...answered(), dirs: results };
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
      await negotiate(c);
      return { ...answered(), dirs: [], gap: error.gap };
    }
  });
}

/** `hung`: the kernel accepts the connection, and the process does not read it. */
export type Liveness = 'answers' | 'hung' | 'refuses' | 'unreachable';

/** ApiVersions version 0: the length, key 18, the version, a correlation id and no client id. */
const apiVersionsRequest = Buffer.from('0000000a0012000000000001ffff', 'hex');
const controllerWithinMs = 2_000;

/**
 * A controller listener seldom has the security settings of the clients, so this sends no credentials and reads no response:
 * any byte, a TLS alert included, or an orderly close shows that the process runs.
 */
export function probeController({ host, port }: Pick<Voter, 'host' | 'port'>): Promise<Liveness> {
  if (host === '' || port === undefined) return Promise.resolve('unreachable');
  const socket = connect({ host, port, timeout: controllerWithinMs });
  return new Promise<Liveness>((resolve) => {
    socket.write(apiVersionsRequest);
    socket.on('data', () => resolve('answers')).on('end', () => resolve('answers'));
    socket.on('timeout', () => resolve(socket.connecting ? 'unreachable' : 'hung'));
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code === 'ECONNREFUSED' ? 'refuses' : code === 'ECONNRESET' ? 'answers' : 'unreachable'),
    );
  }).finally(() => socket.destroy());
}
