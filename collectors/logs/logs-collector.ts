import type { Clock, Collector, IntegrationStateStore, Timer } from '../../agent/ports.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { LogLine, SecurityObservation } from '../../model/observation.ts';
import { isWaiting } from '../../model/time.ts';
import { parseLogSeverity, requestBeforeCut, truncateLogText } from '../log-text.ts';
import { journalSecurityEvents } from '../security/journal-events.ts';
import type { LogFilePattern } from './file-pattern.ts';
import { LogFilesTailer, type StoredFilePositions } from './followed-files.ts';
import { SystemdJournalTailer } from './followed-journal.ts';
import type { SystemdJournalEntry } from './journal-entry.ts';
import { tailingCollector } from './tailing-collector.ts';

export interface LogSources {
  readonly files: readonly LogFilePattern[];
  readonly journal: {
    /** Journal directory; null for this host's journal. */
    readonly folder: string | null;
    /** Maps a systemd unit to the entity that its lines belong to. */
    readonly writers: ReadonlyMap<string, EntityRef>;
  } | null;
  /** This host. Lines that belong to no other entity are attributed to it. */
  readonly here: EntityRef;
}

export interface LogsCollectorOptions extends LogSources {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly store: IntegrationStateStore;
  /** Poll interval, ms. Default 1,000. */
  readonly intervalMs?: number;
}

/** Read positions, saved so that no line is duplicated or missed after a restart. */
interface LogCheckpoint {
  readonly files: StoredFilePositions;
  readonly cursor: string | null;
}

const source = 'logs';
/**
 * How often read positions are saved; they are also saved on shutdown. After a crash, the lines since the last save are
 * read again.
 */
const checkpointIntervalMs = 10_000;
/** Delay before retrying a systemd journal that could not be read. */
const journalRetryMs = 30_000;

/** Collects log lines from files and from the systemd journal. */
export function logsCollector(options: LogsCollectorOptions): Collector {
  return tailingCollector(source, options, (report) => new LogReader(options, report));
}

class LogReader {
  readonly #options: LogsCollectorOptions;
  readonly #report: (problem: string) => void;
  readonly #files: LogFilesTailer;
  #journal: SystemdJournalTailer | null = null;
  #cursor: string | null = null;
  #journalRetryAtMs = 0;
  #checkpoint: LogCheckpoint | null = null;
  #savedJson = '';
  #savedAtMs = 0;
  #isResumed = false;

  constructor(options: LogsCollectorOptions, report: (problem: string) => void) {
    this.#options = options;
    this.#report = report;
    this.#files = new LogFilesTailer(options.files, options.here, report);
  }

  async readNew(): Promise<(LogLine | SecurityObservation)[]> {
    if (!this.#isResumed) {
      const stored = this.#options.store.read() as LogCheckpoint | null;
      this.#cursor = stored?.cursor ?? null;
      if (stored !== null) await this.#files.resume(stored.files);
      this.#isResumed = true;
    }
    const nowMs = this.#options.clock.nowMs();
    const written = await this.#files.readNew();
    const lines = written.map(({ entity, text, writtenAtMs }) => lineOf(entity, text, Math.min(nowMs, writtenAtMs)));
    return [...lines, ...this.#readJournal(nowMs)].filter((one) => one.kind !== 'log' || one.text !== '');
  }

  /**
   * Records the current read positions, and saves them if a save is due. Call this only after the lines read so far
   * have been emitted.
   */
  markDelivered(): void {
    this.#checkpoint = { files: this.#files.storedPositions, cursor: this.#cursor };
    if (Math.abs(this.#options.clock.nowMs() - this.#savedAtMs) >= checkpointIntervalMs) this.saveCheckpoint();
  }

  /** Saves the position up to which lines have been emitted. */
  saveCheckpoint(): void {
    const text = JSON.stringify(this.#checkpoint);
    if (this.#checkpoint !== null && text !== this.#savedJson) this.#options.store.write(this.#checkpoint);
    this.#savedJson = text;
    this.#savedAtMs = this.#options.clock.nowMs();
  }

  close(): void {
    this.saveCheckpoint();
    this.#journal?.end();
    void this.#files.close();
  }

  #readJournal(nowMs: number): (LogLine | SecurityObservation)[] {
    const { journal, here } = this.#options;
    if (journal === null || isWaiting(this.#journalRetryAtMs, nowMs, journalRetryMs)) return [];
    this.#journal ??= new SystemdJournalTailer(journal.folder, this.#cursor);
    const entries = this.#journal.take();
    const events = this.#journal
      .takeFields()
      .flatMap((fields) => journalSecurityEvents(fields, { source, entity: here }));
    this.#cursor = this.#journal.cursor;
    if (this.#journal.exitReason !== null) {
      this.#report(`cannot continue reading the systemd journal: ${this.#journal.exitReason}`);
      // If `journalctl` rejected the cursor, forget the cursor. Otherwise every retry would fail too.
      if (/cursor/i.test(this.#journal.exitReason)) this.#cursor = null;
      this.#journal = null;
      this.#journalRetryAtMs = nowMs + journalRetryMs;
    }
    const lines = entries.map((entry) => {
      const { unit, text, writtenAtMs } = entry;
      const line = lineOf(journal.writers.get(unit) ?? here, text, Math.min(nowMs, writtenAtMs));
      return { ...line, severity: severityFromPriority(entry) ?? line.severity };
    });
    return [...lines, ...events];
  }
}

function lineOf(entity: EntityRef, written: string, observedAtMs: number): LogLine {
  const text = truncateLogText(written);
  return {
    kind: 'log',
    source,
    observedAtMs,
    entity,
    severity: parseLogSeverity(text),
    text,
    ...requestBeforeCut(written),
  };
}

/**
 * Maps a syslog priority to a severity. Returns null for info (the default) and notice; the caller then detects the
 * severity from the text.
 */
function severityFromPriority({ priority }: SystemdJournalEntry): LogLine['severity'] | null {
  if (priority <= 2) return 'fatal';
  if (priority === 3) return 'error';
  if (priority === 4) return 'warn';
  return priority === 7 ? 'debug' : null;
}
