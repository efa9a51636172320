import type { PostgresConfig } from '../../config/store.ts';
import { t } from '../../model/messages/language.ts';
import { JournalError } from '../journal-error.ts';
import { PostgresPools } from './pools.ts';

/**
 * Runs one SQL statement. A `bigint` is returned as a number.
 * @throws JournalError
 */
export type SqlQuery = <Row>(text: string, values?: readonly unknown[]) => Promise<Row[]>;

export interface PostgresDatabase {
  /** Host, port and database name, for messages. */
  readonly where: string;
  /** Runs one statement in its own transaction. */
  readonly query: SqlQuery;
  transaction<Result>(work: (query: SqlQuery) => Promise<Result>): Promise<Result>;
  close(): Promise<void>;
}

/**
 * Opens a PostgreSQL database. It connects on first use, and reconnects after every failure.
 * @param timeoutMs timeout for connecting and for each response; without it, a network partition would hang the call
 */
export function openPostgresDatabase(
  config: PostgresConfig,
  { timeoutMs = 8_000, connections = 2 } = {},
): PostgresDatabase {
  const pools = new PostgresPools(config, { timeoutMs, connections });
  const { where } = pools;
  // Server-side timeouts end abandoned statements and release the locks of a frozen process.
  const begin = `BEGIN; SET LOCAL statement_timeout = ${timeoutMs}; SET LOCAL idle_in_transaction_session_timeout = ${timeoutMs}`;
  const withStoreErrors = <Result>(ask: () => Promise<Result>) =>
    Promise.try(ask).catch((error) => Promise.reject(storeErrorOf(error, where)));
  const connected: PostgresDatabase['transaction'] = async (work) => {
    const client = await withStoreErrors(() => pools.connect());
    try {
      const result = await work(
        async (text, values) => (await withStoreErrors(() => client.query(text, values?.slice()))).rows,
      );
      client.release();
      return result;
    } catch (error) {
      // Destroy the connection: that aborts its transaction, and the next one may reach a new primary.
      client.release(true);
      throw error;
    }
  };
  const inTransaction = async <Result>(query: SqlQuery, work: (query: SqlQuery) => Promise<Result>) => {
    await query(begin);
    const result = await work(query);
    await query('COMMIT');
    return result;
  };
  return {
    where,
    query: (text, values) =>
      connected((query) => (pools.isPooler ? inTransaction(query, () => query(text, values)) : query(text, values))),
    transaction: (work) => connected((query) => inTransaction(query, work)),
    close: () => pools.end(),
  };
}

/**
 * Errors that a retry cannot fix: a wrong password, a missing database or schema, missing privileges, or a TLS
 * error.
 */
const permanentErrors = /^(28|3D|3F|42)|^ERR_(SSL|OSSL)_/;

function storeErrorOf(error: NodeJS.ErrnoException, where: string): JournalError {
  const isUnverified = /CERT|^UNABLE_TO_/.test(error.code ?? '') || error.message.includes('does not support SSL');
  const isRefused =
    isUnverified || permanentErrors.test(error.code ?? '') || error.syscall === 'open' || /^SASL/.test(error.message);
  const advice = isUnverified
    ? t`; give the server a certificate for this host name and add sslrootcert=FILE to url, or add sslmode=prefer if you trust the network`
    : '';
  const detail = `${where}: ${error.message || error.code}${advice}`;
  return new JournalError(isRefused ? 'STORE_REFUSED' : 'STORE_UNREACHABLE', detail, error);
}
