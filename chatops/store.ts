import { DatabaseSync } from 'node:sqlite';
import { chatStoreFormat, ensurePrivateFile } from '../config/state-files.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import type { DisplayLanguage, Language } from '../model/messages/language.ts';
import type { ButtonKind } from './message.ts';

/** The action that a button or form triggers. */
export interface ChatButtonAction {
  readonly verb: ButtonKind;
  readonly incidentId: IncidentId;
  readonly decisionId: DecisionId | null;
  /** Hash of the plan that was shown when the button was rendered. */
  readonly planHash: string | null;
}

/** The stored state of an incident's chat message. */
export interface StoredIncidentCard {
  readonly incidentId: IncidentId;
  readonly messageId: string | null;
  readonly writtenAtMs: number;
  /** The decision that the chat message last showed. `shownPlanHash` is the hash of its plan. */
  readonly shownDecisionId: DecisionId | null;
  readonly shownPlanHash: string | null;
  readonly severity: number;
  /**
   * Incremented whenever the incident changes. The chat message needs an update while this is greater than `written`.
   */
  readonly version: number;
  readonly written: number;
}

/** A line to post in an incident's thread, or in the channel if it belongs to no incident. */
export interface ThreadNote {
  readonly seq: number;
  readonly incidentId: IncidentId | null;
  readonly text: string;
  readonly alsoInChannel: boolean;
}

/** A plan that was asked for in chat, and whose end has not been reported there yet. */
export interface FollowedRequest {
  readonly decisionId: DecisionId;
  readonly channel: string;
  readonly threadId: string | null;
  readonly language: DisplayLanguage;
  /** The stage that was reported last. */
  readonly stage: string;
}

interface ChatUser {
  readonly name: string | null;
  readonly language: Language | null;
}

const schema = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA user_version = ${chatStoreFormat};
  CREATE TABLE IF NOT EXISTS cursor (id INTEGER PRIMARY KEY CHECK (id = 1), seq INTEGER NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS token (
    token TEXT PRIMARY KEY, verb TEXT NOT NULL, incidentId TEXT NOT NULL, decisionId TEXT, planHash TEXT
  ) STRICT;
  CREATE TABLE IF NOT EXISTS card (
    incidentId TEXT PRIMARY KEY, messageId TEXT, writtenAtMs INTEGER NOT NULL, shownDecisionId TEXT, shownPlanHash TEXT,
    severity INTEGER NOT NULL, version INTEGER NOT NULL, written INTEGER NOT NULL
  ) STRICT;
  CREATE TABLE IF NOT EXISTS note (
    seq INTEGER PRIMARY KEY, incidentId TEXT, text TEXT NOT NULL, alsoInChannel INTEGER NOT NULL
  ) STRICT;
  CREATE TABLE IF NOT EXISTS request (
    decisionId TEXT NOT NULL, channel TEXT NOT NULL, threadId TEXT, language TEXT NOT NULL, stage TEXT NOT NULL
  ) STRICT;
  CREATE UNIQUE INDEX IF NOT EXISTS requestPlace ON request (decisionId, channel, coalesce(threadId, ''));
  CREATE TABLE IF NOT EXISTS person (id TEXT PRIMARY KEY, name TEXT, locale TEXT, chosen TEXT) STRICT;
  CREATE TABLE IF NOT EXISTS shared (id INTEGER PRIMARY KEY CHECK (id = 1), untilMs REAL NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS used (signature TEXT PRIMARY KEY, atMs INTEGER NOT NULL) STRICT;
`;

/**
 * The bot's persistent state: incident messages, button actions, the journal cursor and unsent notes. Buttons keep
 * working across a restart.
 */
export class ChatStore {
  readonly #database: DatabaseSync;

  constructor(path: string) {
    this.#database = new DatabaseSync(ensurePrivateFile(path));
    this.#database.exec(schema);
  }

  /** The last journal row processed; null before the first start. */
  cursor(): number | null {
    const row = this.#database.prepare('SELECT seq FROM cursor').get();
    return row === undefined ? null : Number(row.seq);
  }

  /** Applies the changes for one journal row and advances the cursor, in one transaction. */
  commitRow(seq: number, change: () => void): void {
    this.#database.exec('BEGIN IMMEDIATE');
    try {
      change();
      this.#run('INSERT INTO cursor VALUES (1, ?) ON CONFLICT DO UPDATE SET seq = excluded.seq', seq);
      this.#database.exec('COMMIT');
    } catch (error) {
      this.#database.exec('ROLLBACK');
      throw error;
    }
  }

  /**
   * Returns the opaque token that identifies a button's action, creating it on first use. The same action always gets
   * the same token.
   */
  tokenOf({ verb, incidentId, decisionId, planHash }: ChatButtonAction, newToken: () => string): string {
    const known = this.#database
      .prepare('SELECT token FROM token WHERE verb = ? AND incidentId = ? AND decisionId IS ? AND planHash IS ?')
      .get(verb, incidentId, decisionId, planHash);
    if (known !== undefined) return String(known.token);
    const token = newToken();
    this.#run('INSERT INTO token VALUES (?, ?, ?, ?, ?)', token, verb, incidentId, decisionId, planHash);
    return token;
  }

  actionOf(token: string): ChatButtonAction | null {
    const row = this.#database.prepare('SELECT verb, incidentId, decisionId, planHash FROM token WHERE token = ?');
    return (row.get(token) as unknown as ChatButtonAction | undefined) ?? null;
  }

  card(incidentId: IncidentId): StoredIncidentCard | null {
    const row = this.#database.prepare('SELECT * FROM card WHERE incidentId = ?').get(incidentId);
    return (row as unknown as StoredIncidentCard | undefined) ?? null;
  }

  /** The incident whose card begins a thread. */
  incidentOfThread(threadId: string | null): IncidentId | null {
    const row = this.#database.prepare('SELECT incidentId FROM card WHERE messageId = ?').get(threadId);
    return (row?.incidentId as IncidentId | undefined) ?? null;
  }

  /** Until when the chat app counts as shared with another agent. */
  sharedUntilMs(): number {
    return Number(this.#database.prepare('SELECT untilMs FROM shared').get()?.untilMs ?? 0);
  }

  setSharedUntilMs(untilMs: number): void {
    this.#run('INSERT OR REPLACE INTO shared VALUES (1, ?)', untilMs);
  }

  /** Marks an incident's card as needing an update. */
  markChanged(incidentId: IncidentId, severity: number): void {
    this.#run(
      `INSERT INTO card VALUES (?, NULL, 0, NULL, NULL, ?, 1, 0)
       ON CONFLICT DO UPDATE SET version = version + 1, severity = excluded.severity`,
      incidentId,
      severity,
    );
  }

  /** Incident messages that are out of date, least recently updated first. */
  unwritten(): StoredIncidentCard[] {
    const rows = this.#database.prepare('SELECT * FROM card WHERE version > written ORDER BY writtenAtMs, incidentId');
    return rows.all() as unknown as StoredIncidentCard[];
  }

  markWritten(
    card: StoredIncidentCard,
    messageId: string | null,
    atMs: number,
    shown: Pick<StoredIncidentCard, 'shownDecisionId' | 'shownPlanHash'>,
  ): void {
    this.#run(
      `UPDATE card SET messageId = ?, writtenAtMs = ?, shownDecisionId = ?, shownPlanHash = ?, written = ?
       WHERE incidentId = ?`,
      messageId,
      atMs,
      shown.shownDecisionId,
      shown.shownPlanHash,
      card.version,
      card.incidentId,
    );
  }

  /** Records that the message was deleted, so that the next write posts a new one. */
  markDeleted(incidentId: IncidentId): void {
    this.#run('UPDATE card SET messageId = NULL, version = version + 1 WHERE incidentId = ?', incidentId);
  }

  requests(): FollowedRequest[] {
    return this.#database.prepare('SELECT * FROM request').all() as unknown as FollowedRequest[];
  }

  saveRequest({ decisionId, channel, threadId, language, stage }: FollowedRequest): void {
    this.#run('INSERT OR REPLACE INTO request VALUES (?, ?, ?, ?, ?)', decisionId, channel, threadId, language, stage);
  }

  forgetRequest({ decisionId, channel, threadId }: FollowedRequest): void {
    this.#run(
      'DELETE FROM request WHERE decisionId = ? AND channel = ? AND threadId IS ?',
      decisionId,
      channel,
      threadId,
    );
  }

  addNote({ seq, incidentId, text, alsoInChannel }: ThreadNote): void {
    this.#run('INSERT OR IGNORE INTO note VALUES (?, ?, ?, ?)', seq, incidentId, text, alsoInChannel ? 1 : 0);
  }

  notes(): ThreadNote[] {
    const rows = this.#database.prepare('SELECT * FROM note ORDER BY seq').all();
    return rows.map((row) => ({ ...(row as unknown as ThreadNote), alsoInChannel: row.alsoInChannel === 1 }));
  }

  markSent(notes: readonly ThreadNote[]): void {
    for (const { seq } of notes) this.#run('DELETE FROM note WHERE seq = ?', seq);
  }

  /**
   * Whether a request's signature is used for the first time.
   * @param forgetBeforeMs signatures older than this are rejected by age and need not be stored
   */
  isFirstUse(signature: string, atMs: number, forgetBeforeMs: number): boolean {
    this.#run('DELETE FROM used WHERE atMs < ?', forgetBeforeMs);
    return this.#run('INSERT OR IGNORE INTO used VALUES (?, ?)', signature, atMs) === 1;
  }

  /** Stores a user's name and locale from the platform. An unsupported locale is ignored. */
  saveProfile(id: string, name: string | null, locale = ''): void {
    this.#run(
      'INSERT INTO person VALUES (?, ?, ?, NULL) ON CONFLICT DO UPDATE SET name = excluded.name, locale = coalesce(excluded.locale, locale)',
      id,
      name,
      /^(en|ko)\b/.exec(locale)?.[0] ?? null,
    );
  }

  /** Stores a user's chosen language, which takes precedence over their platform locale. */
  setLanguage(id: string, language: Language): void {
    this.#run(
      'INSERT INTO person VALUES (?, NULL, NULL, ?) ON CONFLICT DO UPDATE SET chosen = excluded.chosen',
      id,
      language,
    );
  }

  user(id: string): ChatUser | null {
    const row = this.#database.prepare('SELECT name, coalesce(chosen, locale) AS language FROM person WHERE id = ?');
    return (row.get(id) as unknown as ChatUser | undefined) ?? null;
  }

  close(): void {
    this.#database.close();
  }

  #run(sql: string, ...values: (string | number | null)[]): number {
    return Number(this.#database.prepare(sql).run(...values).changes);
  }
}
