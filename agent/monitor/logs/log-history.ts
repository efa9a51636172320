import type { EntityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { parseAccessLine } from '../../../model/logs/access-line.ts';
import { logTemplateOf } from '../../../model/logs/error-lines.ts';
import { lineTemplateOf } from '../../../model/logs/output-lines.ts';
import type { LogLine } from '../../../model/observation.ts';
import { hourMs } from '../../../model/time.ts';
import { indexInventory } from '../inventory-index.ts';
import { LineCounts } from './line-counts.ts';

/** The lines of one workload that differ only in their values. */
export interface LoggedTemplate {
  readonly counts: LineCounts;
  /** A recent line. */
  sample: string;
  /** When each of a few replicas last wrote it, by instance id. */
  readonly writers: Map<string, number>;
}

export interface WorkloadLog {
  /** Templates that have recurred. They have their own room, so that a flood of different lines cannot push them out. */
  readonly recurring: Map<string, LoggedTemplate>;
  /** The others, the oldest first. */
  readonly rare: Map<string, LoggedTemplate>;
  /** Since when its lines are known. */
  sinceMs: number;
  /** Its lines come from tails that are read now and then, and so arrive late. */
  isSampled: boolean;
}

/** A template takes at most about 2 KB, and usually a third of that. The workloads of a large cluster keep fewer. */
const limits = { templatesPerPool: 32, templatesPerPoolMin: 6, templatesInAll: 24_000, workloads: 2_000, writers: 8 };
const recurringLinesMin = 3;
const sampleChars = { start: 300, end: 300 };

// biome-ignore lint/suspicious/noControlCharactersInRegex: colour codes start with ESC
const colours = /\u001b\[[\d;]*m/g;
/** A line of a stack trace, or of another block, that arrived without its first line. */
const fragment = /^(\s{2,}|\t|at \S+ ?\(|File "|[\])}^~]|During handling of|The above exception)/;
const exceptionLine = /^(Caused by: )?[\w.$]*(Error|Exception|\.[A-Z]\w+)\b/;

/** What each workload has logged over time, by template. The brief shows it, and the guard reads it only to forbid a repair. */
export class LogHistory {
  readonly workloads = new Map<EntityKey, WorkloadLog>();

  add(line: LogLine, inventory: Inventory | null, nowMs: number): void {
    const { kind, id } = line.entity;
    const index = inventory && indexInventory(inventory);
    const workloadId = kind === 'instance' ? index?.instances.get(id)?.workloadId : index?.workloads.get(id)?.id;
    const atMs = Math.min(nowMs, line.observedAtMs);
    const log = workloadId === undefined ? undefined : this.#logOf(`workload/${workloadId}`, atMs);
    if (log === undefined) return;
    log.sinceMs = Math.min(log.sinceMs, atMs, line.pastFromMs ?? atMs);
    if (line.pastFromMs === undefined) log.isSampled = line.isSampled === true;
    const text = folded(line.text.includes('\u001b') ? line.text.replace(colours, '') : line.text);
    if (text === null) return;
    const template = this.#templateOf(log, keyOf(text), atMs);
    if (template.counts.add(atMs) && atMs >= template.counts.lastAtMs) template.sample = sampleOf(text);
    if (kind === 'instance') noteWriter(template.writers, id, atMs);
  }

  #logOf(key: EntityKey, sinceMs: number): WorkloadLog | undefined {
    if (!this.workloads.has(key) && this.workloads.size < limits.workloads)
      this.workloads.set(key, { recurring: new Map(), rare: new Map(), sinceMs, isSampled: false });
    return this.workloads.get(key);
  }

  #templateOf({ recurring, rare }: WorkloadLog, key: string, atMs: number): LoggedTemplate {
    const known = recurring.get(key);
    if (known !== undefined) return known;
    const share = Math.floor(limits.templatesInAll / (2 * this.workloads.size));
    const room = Math.min(limits.templatesPerPool, Math.max(limits.templatesPerPoolMin, share));
    let template = rare.get(key);
    if (template === undefined) {
      template = { counts: new LineCounts(), sample: '', writers: new Map() };
      while (rare.size >= room) rare.delete(rare.keys().next().value ?? '');
      // A part of a string would keep the whole line in memory.
      rare.set(structuredClone(key), template);
    } else if (template.counts.total + 1 >= recurringLinesMin) {
      rare.delete(key);
      while (recurring.size >= room) recurring.delete(leastUsedOf(recurring, atMs));
      recurring.set(structuredClone(key), template);
    }
    return template;
  }
}

/** A template that has not been written for hours, or else the one with the fewest lines. */
function leastUsedOf(templates: WorkloadLog['recurring'], nowMs: number): string {
  let least = { key: '', weight: Infinity };
  for (const [key, { counts }] of templates) {
    const weight = nowMs - counts.lastAtMs > 3 * hourMs ? 0 : counts.total;
    if (weight < least.weight) least = { key, weight };
  }
  return least.key;
}

function noteWriter(writers: LoggedTemplate['writers'], id: string, atMs: number): void {
  if (!writers.has(id) && writers.size >= limits.writers) writers.delete(writers.keys().next().value ?? '');
  writers.set(id, Math.max(atMs, writers.get(id) ?? 0));
}

/** A stack trace becomes its first line and its innermost exception. Null for a stray part of one. */
function folded(text: string): string | null {
  if (!text.includes('\n')) return fragment.test(text) && !/^\s+\[?\d/.test(text) ? null : text;
  const [first = '', ...rest] = text.split('\n');
  const exception = rest.findLast((line) => exceptionLine.test(line));
  if (exception === undefined) return [first, ...rest].join(' ');
  return fragment.test(first) ? exception : `${first} … ${exception}`;
}

function keyOf(text: string): string {
  const { key, kind } = lineTemplateOf(text);
  if (key !== '') return key;
  if (kind === 'routine') return 'health check';
  return kind === 'error' ? `status ${parseAccessLine(text.slice(0, 500))?.status}` : logTemplateOf(text.slice(0, 60));
}

function sampleOf(text: string): string {
  if (text.length <= sampleChars.start + sampleChars.end) return structuredClone(text);
  const end = text.slice(Math.max(sampleChars.start, text.length - sampleChars.end));
  return structuredClone(`${text.slice(0, sampleChars.start)} … ${end}`);
}
