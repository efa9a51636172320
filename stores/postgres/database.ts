import type { PostgresConfig } from '../../config/store.ts';
import { JournalError } from '../journal-error.ts';
import { Pools } from './pools.ts';

/** One statement. A `bigint` comes as a number. @throws JournalError */
export type Query = <Row>(text: string, values?: readonly unknown[]) => Promise<Row[]>;

export interface Database {
  /** Host, port and name, for people. */
  readonly where: string;
  /** In a transaction of its own. */
  readonly query: Query;
  transaction<Result>(work: (query: Query) => Promise<Result>): Promise<Result>;
  close(): Promise<void>;
}

/**
 * Connects when it is first asked, and anew after every failure.
 * @param timeoutMs for a connection and for each answer: a cut network says nothing
 */
export function openDatabase(config: PostgresConfig, { timeoutMs = 8_000, connections = 2 } = {}): Database {
  const pools = new Pools(config, { timeoutMs, connections });
  const { where } = pools;
  // The server too gives up: on what nobody awaits any more, and on the locks of a process that froze.
  const begin = `BEGIN; SET LOCAL statement_timeout = ${timeoutMs}; SET LOCAL idle_in_transaction_session_timeout = ${timeoutMs}`;
  const named = <Result>(ask: () => Promise<Result>) =>
    Promise.try(ask).catch((error) => Promise.reject(storeErrorOf(error, where)));
  const connected: Database['transaction'] = async (work) => {
    const client = await named(() => pools.connect());
    try {
      const result = await work(async (text, values) => (await named(() => client.query(text, values?.slice()))).rows);
      client.release();
      return result;
    } catch (error) {
      // With the connection ends its transaction, and the next one may lead to a new primary.
      client.release(true);
      throw error;
    }
  };
  const inTransaction = async <Result>(query: Query, work: (query: Query) => Promise<Result>) => {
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

/** Classes of SQLSTATE that time does not mend: a wrong password, no such database or schema, no right. Nor a certificate error. */
const refusals = /^(28|3D|3F|42)|CERT|^UNABLE_TO_|^ERR_(SSL|OSSL)_/;

function storeErrorOf(error: NodeJS.ErrnoException, where: string): JournalError {
  const isRefused =
    refusals.test(error.code ?? '') || error.syscall === 'open' || /^SASL|does not support SSL/.test(error.message);
  const detail = `${where}: ${error.message || error.code}`;
  return new JournalError(isRefused ? 'STORE_REFUSED' : 'STORE_UNREACHABLE', detail, error);
}
