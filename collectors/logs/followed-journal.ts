import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface, type Interface } from 'node:readline';
import type { JournalFields } from '../security/journal-events.ts';
import { eventStarts } from '../stack-traces.ts';
import { entryFields, type JournalEntry, readEntry } from './journal-entry.ts';

/** Entries taken in one turn; the journal waits for us with the rest. */
const entriesMax = 5_000;

/** Says which journal: that of this machine, or one in a folder. */
export const whichJournal = (folder: string | null): string[] => (folder === null ? [] : [`--directory=${folder}`]);

/** Follows a journal through `journalctl`, which knows its format and every version of it. */
export class FollowedJournal {
  readonly #child: ChildProcess;
  readonly #lines: Interface;
  #entries: JournalEntry[] = [];
  #fields: JournalFields[] = [];
  #isPaused = false;
  /** The last entry that was heard of; the next process goes on after it. */
  cursor: string | null;
  /** Why it ended; null while it runs. */
  ended: string | null = null;

  /** @param cursor where to go on; null: from now on */
  constructor(folder: string | null, cursor: string | null) {
    this.cursor = cursor;
    const from = cursor === null ? '--lines=0' : `--after-cursor=${cursor}`;
    const wanted = ['--follow', '--quiet', '--output=json', `--output-fields=${entryFields.join(',')}`, from];
    const child = spawn('journalctl', [...whichJournal(folder), ...wanted], { stdio: ['ignore', 'pipe', 'pipe'] });
    let complaint = '';
    child.stderr.on('data', (words: Buffer) => {
      complaint = `${complaint}${words}`.slice(0, 500);
    });
    child.on('error', ({ message }) => {
      this.ended ??= message;
    });
    child.on('close', (code) => {
      this.ended ??= complaint.trim() || `journalctl exited with code ${code}`;
    });
    this.#child = child;
    this.#lines = createInterface({ input: child.stdout }).on('line', (line) => this.#hear(line));
  }

  /** What came since the last call, stack traces in one piece. */
  take(): JournalEntry[] {
    const entries = this.#entries;
    this.#entries = [];
    if (this.#isPaused) this.#lines.resume();
    this.#isPaused = false;
    return joinTraces(entries);
  }

  /** The same entries one by one, with their trusted fields. */
  takeFields(): JournalFields[] {
    return this.#fields.splice(0);
  }

  end(): void {
    this.#child.kill();
  }

  #hear(line: string): void {
    const read = readEntry(line);
    if (read === null) return;
    this.cursor = read.cursor;
    this.#entries.push(read.entry);
    this.#fields.push(read.fields);
    if (this.#entries.length < entriesMax || this.#isPaused) return;
    this.#lines.pause();
    this.#isPaused = true;
  }
}

/** Each line that a program writes is an entry of its own, and those of several programs come mixed. */
function joinTraces(entries: readonly JournalEntry[]): JournalEntry[] {
  const events: { readonly entry: JournalEntry; readonly lines: string[] }[] = [];
  const writers = new Map<string, { readonly starts: (line: string) => boolean; lines: string[] }>();
  for (const entry of entries) {
    const who = `${entry.unit} ${entry.pid}`;
    const writer = writers.get(who) ?? { starts: eventStarts(), lines: [] };
    writers.set(who, writer);
    if (writer.starts(entry.text)) {
      writer.lines = [];
      events.push({ entry, lines: writer.lines });
    }
    writer.lines.push(entry.text);
  }
  return events.map(({ entry, lines }) => ({ ...entry, text: lines.join('\n') }));
}
