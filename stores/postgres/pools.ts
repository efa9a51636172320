import pg from 'pg';
import { readTextFile } from '../../config/files/text-file.ts';
import { type PostgresUrl, parsePostgresUrl } from '../../config/postgres-url.ts';
import type { PostgresConfig } from '../../config/store.ts';
import { postgresTlsAttempts, postgresTlsOptions } from './tls.ts';

const types = new pg.TypeOverrides();
types.setTypeParser(pg.types.builtins.INT8, Number);

interface Limits {
  readonly timeoutMs: number;
  readonly connections: number;
}

/** Connects as libpq does: to each host in turn, with and without TLS as `sslmode` says, until one is a primary. */
export class PostgresPools {
  /** Hosts, ports and database, for messages. */
  readonly where: string;
  /** The server rejects startup parameters, as PgBouncer does, so timeouts can only be set inside a transaction. */
  isPooler = false;
  readonly #url: PostgresUrl;
  readonly #passwordFile: string | null;
  readonly #limits: Limits;
  /** For each host, one pool per connection attempt (with or without TLS), in the order to try them. */
  readonly #pools: readonly (readonly pg.Pool[])[];
  #working: pg.Pool | null = null;

  constructor({ url, passwordFile }: PostgresConfig, limits: Limits) {
    this.#url = parsePostgresUrl(url)!;
    this.#passwordFile = passwordFile;
    this.#limits = limits;
    const { servers, parameters } = this.#url;
    this.where = `${servers.map(({ host, port }) => (port ? `${host}:${port}` : host))}/${parameters.get('dbname') ?? ''}`;
    this.#pools = servers.map((server) =>
      postgresTlsAttempts(parameters, server.host).map((isTls) => this.#pool(server, isTls)),
    );
  }

  async connect(): Promise<pg.PoolClient> {
    const errors: Error[] = [];
    const first = this.#pools.filter((attempts) => attempts.some((pool) => pool === this.#working));
    for (const attempts of new Set([...first, ...this.#pools])) {
      // Reuse the pool that last connected only while it still has connections. Otherwise try the TLS settings again in
      // order of preference, so that one fallback to plaintext does not become permanent.
      for (const pool of this.#working?.totalCount && attempts.includes(this.#working) ? [this.#working] : attempts) {
        try {
          const client = await this.#connectTo(pool);
          this.#working = pool;
          return client;
        } catch (error) {
          errors.push(error as Error);
          if (!isAboutTls(error as NodeJS.ErrnoException)) break;
        }
      }
    }
    throw errors.find(({ message }) => !message.includes('does not support SSL')) ?? errors[0];
  }

  async end(): Promise<void> {
    await Promise.all(this.#pools.flat().map((pool) => pool.end()));
  }

  async #connectTo(pool: pg.Pool): Promise<pg.PoolClient> {
    const wasPooler = this.isPooler;
    return Promise.try(() => pool.connect()).catch((error: Error) => {
      if (wasPooler || !error.message.includes('unsupported startup parameter')) throw error;
      this.isPooler = true;
      return pool.connect();
    });
  }

  #pool({ host, port }: PostgresUrl['servers'][number], isTls: boolean): pg.Pool {
    const { parameters, servers } = this.#url;
    const { timeoutMs, connections } = this.#limits;
    const passwordFile = this.#passwordFile;
    const settings = (): pg.ClientConfig => ({
      host,
      port: Number(port) || undefined,
      user: parameters.get('user'),
      database: parameters.get('dbname'),
      options: parameters.get('options'),
      application_name: parameters.get('application_name') ?? 'homeostat',
      enableChannelBinding: parameters.get('channel_binding') === 'require',
      ssl: isTls && postgresTlsOptions(parameters, host),
      ...(passwordFile !== null && { password: async () => readTextFile(passwordFile).trim() }),
      ...(!this.isPooler && { statement_timeout: timeoutMs }),
    });
    const pool = new pg.Pool({
      Client: clientWith(settings),
      types,
      max: connections,
      connectionTimeoutMillis: Math.min(timeoutMs, 30_000),
      query_timeout: timeoutMs,
      allowExitOnIdle: true,
      ...(servers.length > 1 && { onConnect: refuseStandby }),
    });
    // Ignore error events from idle connections. The pool drops such a connection, or the next query on it fails.
    return pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
  }
}

/**
 * True if a connection error may be fixed by turning TLS on or off. That includes code 28000, a rejection by
 * pg_hba.conf.
 */
const isAboutTls = ({ code = '', message }: NodeJS.ErrnoException): boolean =>
  /^28000$|CERT|^UNABLE_TO_|^ERR_SSL_/.test(code) || /SSL/.test(message);

async function refuseStandby(client: pg.ClientBase): Promise<void> {
  const { rows } = await client.query('SELECT pg_is_in_recovery() AS standby');
  if (rows[0].standby) throw new Error('the server is a standby');
}

function clientWith(settings: () => pg.ClientConfig): typeof pg.Client {
  return class extends pg.Client {
    constructor(options?: string | pg.ClientConfig) {
      const { config, error } = attempt(settings);
      super({ ...(options as pg.ClientConfig), ...config });
      // Report a settings error through `connect` instead of throwing. The pool creates clients in its own callbacks,
      // where an exception would crash the process.
      if (error) Object.assign(this, { connect: (done: (error: unknown) => void) => setImmediate(done, error) });
      // Fail a commit whose wait for synchronous replication was cancelled. PostgreSQL only warns and reports success,
      // although a failover could still lose the commit.
      this.on(
        'notice',
        ({ routine, message }) => routine === 'SyncRepWaitForLSN' && this.connection.emit('error', new Error(message)),
      );
    }
  };
}

function attempt(settings: () => pg.ClientConfig): { config?: pg.ClientConfig; error?: unknown } {
  try {
    return { config: settings() };
  } catch (error) {
    return { error };
  }
}
