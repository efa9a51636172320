import { closeSync, constants, fdatasyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { FaultEvidence } from '../../agent/analyze/health/health.ts';
import type { Notification } from '../../model/alerts/paging.ts';
import type { TeamDomain } from '../../model/cluster/domain.ts';
import { MemoryAlert, type MemoryAlertPorts } from './memory-alert.ts';

/** The file keeps at least this size and is overwritten in place, so that it can be written on a full disk. */
const reservedBytes = 131_072;

/** The pages of one key that the journal may lack. */
export interface StoredPages {
  readonly id: string;
  readonly key: string;
  /** The entity keys that the incident is about. Empty for a page about the agent, which is only to be journalled. */
  readonly subjects: readonly string[];
  /** What must recover before the page is resolved. Earlier releases did not store it. */
  readonly fault?: FaultEvidence;
  readonly team: TeamDomain | null;
  /** Whether a leader had opened the incident. Only a leader then knows enough to resolve the page. */
  readonly isNumbered: boolean;
  readonly notifications: readonly Notification[];
}

export interface BacklogEntry extends Omit<StoredPages, 'notifications'> {
  readonly alert: MemoryAlert;
  /** For how long its sources have reported, and no incident has matched it. */
  quietSeconds: number;
}

export const storedPagesOf = ({ alert, quietSeconds: _, ...about }: BacklogEntry): StoredPages => ({
  ...about,
  notifications: alert.notifications,
});

/** The pages that wait to be journalled. A file carries them across a restart, if the disk allows. */
export class PageBacklog {
  readonly #entries = new Map<string, BacklogEntry>();
  readonly #path: string;
  readonly #ports: MemoryAlertPorts;
  #fileBytes = 0;
  #copies: readonly StoredPages[] = [];

  constructor(path: string, ports: MemoryAlertPorts) {
    this.#path = path;
    this.#ports = ports;
    this.#attempt(() => {
      const bytes = readFileSync(path);
      this.#fileBytes = bytes.length;
      for (const stored of JSON.parse(String(bytes)) as StoredPages[]) this.#set(stored);
    });
    if (this.#entries.size === 0) this.#save();
  }

  all(): BacklogEntry[] {
    return [...this.#entries.values()];
  }

  get(id: string): BacklogEntry | undefined {
    return this.#entries.get(id);
  }

  put(stored: StoredPages): BacklogEntry {
    this.#set(stored);
    this.#save();
    return this.get(stored.id)!;
  }

  delete(id: string): void {
    if (this.#entries.delete(id)) this.#save();
  }

  /** Pages that are only in the file. The next process finds them as entries, and drops those that its journal has. */
  setCopies(copies: readonly StoredPages[]): void {
    if (isDeepStrictEqual(copies, this.#copies)) return;
    this.#copies = copies;
    this.#save();
  }

  #set({ notifications, ...about }: StoredPages): void {
    const alert = new MemoryAlert(this.#ports, notifications, () => this.#save());
    this.#entries.set(about.id, { ...about, alert, quietSeconds: 0 });
  }

  #save(): void {
    const encode = (entries: BacklogEntry[], copies: readonly StoredPages[] = []) =>
      Buffer.from(JSON.stringify([...copies, ...entries.map(storedPagesOf)]));
    // If the file cannot grow, keep what would otherwise stay open.
    const open = () => this.all().filter(({ subjects, alert }) => subjects.length > 0 && alert.openPage !== null);
    if (!this.#attempt(() => this.#write(encode(this.all(), this.#copies))))
      this.#attempt(() => this.#write(encode(open())));
  }

  #write(json: Buffer): void {
    const file = openSync(this.#path, constants.O_WRONLY | constants.O_CREAT, 0o600);
    try {
      // Grow first, so that a failure leaves the old content whole.
      for (const bytes = Math.max(reservedBytes, json.length); this.#fileBytes < bytes;)
        this.#fileBytes += writeSync(file, ' '.repeat(bytes - this.#fileBytes), this.#fileBytes);
      const padded = Buffer.alloc(this.#fileBytes, ' ');
      json.copy(padded);
      writeSync(file, padded, 0, padded.length, 0);
      fdatasyncSync(file);
    } finally {
      closeSync(file);
    }
  }

  #attempt(work: () => void): boolean {
    try {
      work();
      return true;
    } catch (error) {
      const { code = 'invalid content' } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT')
        this.#ports.logger.warn(`cannot use ${this.#path} (${code}); a restart may leave pages open`);
      return false;
    }
  }
}
