import { entityKey, isSameEntity } from '../../../model/entity.ts';
import { canonicalIpAddress } from '../../../model/security/address.ts';
import type { ConnectionEnd, LoginFailure, LoginSuccess } from '../../../model/security/event.ts';
import { minuteMs } from '../../../model/time.ts';
import { passwordPrompts } from './guessing-rules.ts';
import type { SecurityEventOrigin } from './intrusion-step.ts';
import { RecentMap } from './recent-map.ts';

/** What a failed connection adds to the attempts that were counted for it before. */
export interface FailedConnection {
  readonly origin: SecurityEventOrigin;
  readonly address: string;
  readonly account: string | null;
  readonly exists: boolean;
  readonly attempts: number;
  readonly isFirst: boolean;
  readonly isPassword: boolean;
  readonly ranOutOfTries: boolean;
}

interface Connection {
  /** Of its latest attempt. */
  origin: SecurityEventOrigin;
  /** The line that says most about the account. */
  failure: LoginFailure;
  port: number | null;
  /** By kind of line and PAM module, because each of them reports the same passwords. */
  readonly lines: Map<string, number>;
  counted: number;
  hasLoggedIn: boolean;
}

/** The default `LoginGraceTime`, after which sshd has ended a connection even if no line says so. */
const graceMs = 2 * minuteMs;
/** The next PAM module or key answers within this time. */
const answerMs = 10_000;
const openMax = 2_000;

const isPam = ({ line }: LoginFailure) => line === 'pam' || line === 'pam-more';

/** Passwords that sshd itself says it rejected. It may log a keyboard-interactive one in both ways. */
const rejectedPasswords = ({ lines }: Connection) =>
  (lines.get('attempt') ?? 0) + Math.max(lines.get('challenge') ?? 0, lines.get('challenge-error') ?? 0);

function wrongPasswords(connection: Connection): number {
  const { lines } = connection;
  const byModule = [...lines].flatMap(([kind, count]) => (kind.startsWith('pam ') ? count : []));
  const summed = lines.has('pam-more') ? lines.get('pam-more')! + 1 : 0;
  return rejectedPasswords(connection) || Math.max(summed, ...byModule);
}

/**
 * Groups log lines into connections, and reports those that end without a login. A line alone proves no failure:
 * pam_unix fails before pam_sss succeeds, and a client offers its keys in turn.
 */
export class LoginConnections {
  readonly #byProcess = new RecentMap<Connection>(20_000);
  readonly #latestOfPeer = new RecentMap<Connection>(20_000);
  /** Connections with attempts that are not counted yet, the least recently active first. */
  readonly #open = new Set<Connection>();
  /** Hosts whose log includes sshd's own lines, which give an address where PAM gives only a host name. */
  readonly #withAddresses = new RecentMap<true>(20_000);
  /** All failed attempts, including the typos of connections that then logged in. */
  failed = 0;

  fail(failure: LoginFailure, origin: SecurityEventOrigin): FailedConnection[] {
    const { address, port, line, module = '', count } = failure;
    const host = entityKey(origin.place);
    if (port !== null) this.#withAddresses.set(host, true);
    this.#dropPamHelper(failure, origin);
    const known = this.#find(failure, origin);
    // PAM sums up its failures when the session closes, also after a login.
    if (line === 'pam-more' && this.#byProcess.get(keyOf(failure, origin))?.hasLoggedIn) return [];
    // Without a port, only the repeat of a line that each connection logs once shows a new connection.
    const isNew = known === undefined || (port === null && line === 'connection' && known.lines.has(line));
    const connection = isNew ? { origin, failure, port, lines: new Map(), counted: 0, hasLoggedIn: false } : known;
    const before = wrongPasswords(connection);
    const kind = line === 'pam' ? `pam ${module}` : line;
    connection.lines.set(kind, (connection.lines.get(kind) ?? 0) + count);
    connection.port ??= port;
    if (wrongPasswords(connection) > before) connection.origin = origin;
    if (!isPam(failure) && (port !== null || connection.failure.port === null)) connection.failure = failure;
    this.#byProcess.set(keyOf(failure, origin), connection);
    this.#open.delete(connection);
    this.#open.add(connection);
    if (isPam(failure)) return [];
    const previous = this.#latestOfPeer.get(`${host} ${address}`);
    this.#latestOfPeer.set(`${host} ${address}`, connection);
    // A client that connects again has given up. This also stops it from hiding guesses in open connections.
    const abandoned = previous && previous !== connection && rejectedPasswords(previous) > 0 ? [previous] : [];
    return this.#count([...abandoned, ...(hasFailed(connection, failure) ? [connection] : [])]);
  }

  end(event: ConnectionEnd, origin: SecurityEventOrigin): FailedConnection[] {
    const connection = this.#find(event, origin);
    return connection === undefined ? [] : this.#count([connection]);
  }

  /** Drops the failures of this connection, and returns those of the address's other connections. */
  succeed(event: LoginSuccess, origin: SecurityEventOrigin): FailedConnection[] {
    this.#withAddresses.set(entityKey(origin.place), true);
    this.#dropPamHelper(event, origin);
    const own = this.#find(event, origin);
    if (own !== undefined) {
      own.hasLoggedIn = true;
      this.#open.delete(own);
      this.failed += Math.max(0, rejectedPasswords(own) - own.counted);
    }
    const isOver = (one: Connection) => rejectedPasswords(one) > 0 || origin.atMs - one.origin.atMs > answerMs;
    return this.#count([...this.#open].filter((one) => one.failure.address === event.address && isOver(one)));
  }

  /** Ends the connections whose last line is missing. */
  expire(nowMs: number): FailedConnection[] {
    const over: Connection[] = [];
    for (const one of this.#open) {
      if (nowMs - one.origin.atMs <= graceMs && this.#open.size - over.length <= openMax) break;
      over.push(one);
    }
    return this.#count(over);
  }

  /** For keyboard-interactive, PAM logs from a child process. sshd's own line about that password replaces PAM's. */
  #dropPamHelper(event: LoginFailure | LoginSuccess, { place }: SecurityEventOrigin): void {
    const isInteractive = 'line' in event ? event.line.startsWith('challenge') : event.method.startsWith('keyboard-');
    if (!isInteractive) return;
    for (const one of this.#open)
      if (isPam(one.failure) && one.failure.address === event.address && isSameEntity(one.origin.place, place))
        this.#open.delete(one);
  }

  #find(event: Peer, origin: SecurityEventOrigin): Connection | undefined {
    const known = this.#byProcess.get(keyOf(event, origin));
    if (known === undefined || known.hasLoggedIn || Math.abs(origin.atMs - known.origin.atMs) > 5 * graceMs) return;
    return event.port === null || known.port === null || event.port === known.port ? known : undefined;
  }

  #count(connections: readonly Connection[]): FailedConnection[] {
    return connections.flatMap((connection) => {
      const { origin, failure, counted, lines } = connection;
      const { address, account, accountExists: exists } = failure;
      const passwords = wrongPasswords(connection);
      const attempts = Math.max(1, passwords) - counted;
      if (!this.#open.delete(connection) || attempts <= 0) return [];
      const isAlias = failure.port === null && canonicalIpAddress(address) === null;
      if (isAlias && this.#withAddresses.get(entityKey(origin.place))) return [];
      connection.counted += attempts;
      this.failed += attempts;
      const how = { isFirst: counted === 0, isPassword: passwords > 0, ranOutOfTries: lines.has('exhausted') };
      return { origin, address, account, exists, attempts, ...how };
    });
  }
}

type Peer = Pick<LoginFailure, 'address' | 'port' | 'pid'>;

const keyOf = ({ pid, address }: Peer, { place }: SecurityEventOrigin) => `${entityKey(place)} ${pid} ${address}`;

function hasFailed(connection: Connection, failure: LoginFailure): boolean {
  if (failure.line === 'connection' || failure.line === 'exhausted') return true;
  return !failure.accountExists || rejectedPasswords(connection) > passwordPrompts;
}
