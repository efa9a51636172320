import { isIP } from 'node:net';
import { AuthenticationError, Connection, TimeoutError } from '@platformatic/kafka';
import type { IntegrationContext } from '../../agent/integration.ts';
import { readTextFile } from '../../config/files/text-file.ts';
import { callBudgetUsedUpMessage, RequestRejected } from '../../net/rest-client.ts';
import { KafkaApiUnavailableError, negotiateApiVersions, responseDespitePartialErrors } from './apis.ts';
import { kafkaSaslOptionsProvider } from './sasl.ts';
import type { KafkaSettings } from './settings.ts';

type Request<Result> = (connection: Connection) => Promise<Result>;

/**
 * Request timeouts by kind of request. Each kind has its own connection to a broker, so that a slow request does not
 * delay the others. The ZooKeeper timeout is long because that request blocks for as long as ZooKeeper is down.
 */
const laneTimeoutsMs = {
  own: 2_000,
  controllers: 2_000,
  groups: 2_000,
  details: 5_000,
  zooKeeper: 3_600_000,
  change: 15_000,
} as const;
type Lane = keyof typeof laneTimeoutsMs;

/** The broker refused the connection or did not answer, as opposed to refusing the credentials or the request. */
export class BrokerUnreachableError extends Error {
  /** The connection was established, and then the request timed out. */
  readonly isTimeout: boolean;

  constructor(message: string, isTimeout: boolean) {
    super(message);
    this.isTimeout = isTimeout;
  }
}

/** Connections to brokers by `HOST:PORT`, opened on demand and closed on failure. */
export class BrokerConnections {
  readonly #settings: KafkaSettings;
  readonly #context: IntegrationContext;
  readonly #sasl: ReturnType<typeof kafkaSaslOptionsProvider>;
  readonly #open = new Map<string, Promise<Connection>>();
  #isClosed = false;

  constructor(settings: KafkaSettings, context: IntegrationContext) {
    this.#settings = settings;
    this.#context = context;
    this.#sasl = kafkaSaslOptionsProvider(settings, context);
  }

  /** Sends a read request. Resolves even if some parts of the response failed; each part has its own `errorCode`. */
  read<Result>(address: string, request: Request<Result>, lane: Exclude<Lane, 'change'> = 'own'): Promise<Result> {
    if (!this.#context.calls.take(1)) return Promise.reject(new Error(callBudgetUsedUpMessage()));
    return this.#send(address, lane, (connection) => responseDespitePartialErrors(request(connection)));
  }

  /** @throws `RequestRejected` if the user is not authorized or the broker does not support the request */
  change<Result>(address: string, request: Request<Result>): Promise<Result> {
    return this.#send(address, 'change', request).catch((error) => {
      throw error instanceof KafkaApiUnavailableError || /authoriz/i.test(error.message)
        ? new RequestRejected(error.message)
        : error;
    });
  }

  /** Null without TLS. */
  async tlsOptions() {
    // MSK offers IAM only over TLS.
    const { mskIam, tls = mskIam && {} } = this.#settings;
    if (tls === undefined) return null;
    const read = (file: string | undefined) => file && readTextFile(this.#context.pathOf(file));
    const [ca, cert, key] = [tls.caFile, tls.certFile, tls.keyFile].map(read);
    return { ca, cert, key };
  }

  close(): void {
    this.#isClosed = true;
    for (const key of this.#open.keys()) this.#drop(key);
  }

  async #send<Result>(address: string, lane: Lane, request: Request<Result>, mayReconnect = true): Promise<Result> {
    const key = `${lane} ${address}`;
    let isConnected = false;
    let used = this.#open.get(key);
    // Requests fail together, and a later one must not close the connection that an earlier one has opened since.
    const dropUsed = () => this.#open.get(key) === used && this.#drop(key);
    try {
      const existing = await used;
      if (existing !== undefined && !/^(connected|reauthenticating)$/.test(existing.status)) dropUsed();
      // A background read must not open a connection that nothing would close.
      if (this.#isClosed) throw new Error('the integration is closed');
      used = this.#open.get(key) ?? this.#connect(address, laneTimeoutsMs[lane]);
      this.#open.set(key, used);
      const connection = await used;
      isConnected = true;
      return await request(connection);
    } catch (error) {
      if (error instanceof KafkaApiUnavailableError)
        throw Object.assign(error, { message: `${address}: ${error.message}` });
      dropUsed();
      // Kafka refuses another principal on an open connection, as after a renewal under EKS Pod Identity. The request
      // was waiting for the re-authentication and has not been sent, so even a change is safe to send now.
      if (isConnected && mayReconnect && (error as Error).cause instanceof AuthenticationError)
        return this.#send(address, lane, request, false);
      const root: NodeJS.ErrnoException = rootOf(error as Error);
      const message = `${address}: ${root.message}`;
      if (root instanceof TimeoutError) throw new BrokerUnreachableError(message, isConnected);
      throw root.syscall === 'connect' ? new BrokerUnreachableError(message, false) : new Error(message);
    }
  }

  async #connect(address: string, requestTimeout: number): Promise<Connection> {
    const tls = await this.tlsOptions();
    const host = brokerHostOf(address).replace(/^\[|\]$/g, '');
    const sasl = await this.#sasl(host);
    const connection = new Connection('homeostat', {
      connectTimeout: sasl === null ? 2_000 : 4_000,
      requestTimeout,
      ...(tls && { tls, tlsServerName: isIP(host) === 0 }),
      ...(sasl && { sasl: { ...sasl, lazyReauthentication: true } }),
    });
    // Safe to ignore: pending requests are rejected with the same error.
    connection.on('error', () => {});
    try {
      await connection.connect(host, brokerPortOf(address));
      await negotiateApiVersions(connection);
      return connection;
    } catch (error) {
      end(connection);
      throw error;
    }
  }

  #drop(key: string): void {
    void this.#open.get(key)?.then(end, () => {});
    this.#open.delete(key);
  }
}

/**
 * Closes a connection at once. `close` is needed to clear the re-authentication timer. The socket is also destroyed,
 * because `close` alone would wait for a hung broker.
 */
function end(connection: Connection): void {
  connection.close(() => {});
  connection.socket?.destroy();
}

export const brokerHostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));
export const brokerPortOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1));

function rootOf(error: Error): Error {
  const below = error instanceof AggregateError ? error.errors[0] : error.cause;
  return below instanceof Error ? rootOf(below) : error;
}
