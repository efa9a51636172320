import { type LineKind, lineKindOf, lineTemplateOf } from '../../../model/logs/output-lines.ts';
import { hourMs } from '../../../model/time.ts';
import { type Meter, Tally } from './meter.ts';

/** The lines of one log template that may show work. */
export interface OutputMeter extends Meter {
  readonly kind: Exclude<LineKind, 'error' | 'abandoned' | 'routine'>;
}

export interface Outage {
  readonly fromMs: number;
  toMs: number;
}

/** With these limits a workload takes at most about 50 KB, and usually a third of that. */
const limits = { templates: 16, recentKeys: 64, replicas: 8, outages: 2 };
/** A template gets a meter once it has recurred, so that the lines of a start take none. */
const recurringLinesMin = 3;

const newMeter = (watchedMs = new Tally()): Meter => ({ amount: new Tally(), watchedMs });

/** What all replicas of a workload have written and used, over time. */
export class WorkloadActivity {
  /** The time for which its log was read. Where replicas are read in turns, each adds its share. */
  readonly loggedMs = new Tally();
  readonly templates = new Map<string, OutputMeter>();
  /** All lines that may show work. It also counts those whose words vary too much to form a template. */
  readonly output: OutputMeter = { ...newMeter(this.loggedMs), kind: 'progress' };
  readonly errors = newMeter(this.loggedMs);
  readonly abandoned = newMeter(this.loggedMs);
  /** Microseconds of CPU time. */
  readonly cpu = newMeter();
  /** Network traffic, in bytes. */
  readonly received = newMeter();
  readonly sent = newMeter(this.received.watchedMs);
  /** Bytes read from and written to disks. */
  readonly disk = newMeter(this.received.watchedMs);
  /** The threads of all replicas. Each sample stands for a second, so the rate is their mean number. */
  readonly threads = newMeter();
  /** The `output` of each replica, by instance id; empty if there is only one, or too many. */
  readonly replicas = new Map<string, Meter>();
  /** The newest times in which it could not work, oldest first. They say nothing of what is usual. */
  readonly outages: Outage[] = [];
  /** The newest time in which its steady lines had stopped while demand went on. */
  stall: Outage | undefined;
  /** The templates that have no meter: their kind, and when their first lines were written. */
  readonly #recent = new Map<string, { readonly kind: LineKind; readonly atMs: number[] }>();

  /** Notes that one of `replicaIds` was read between two times. `share` is the part of its containers that was. */
  addLogRead(instanceId: string, replicaIds: readonly string[], fromMs: number, toMs: number, share: number): void {
    this.loggedMs.spread(fromMs, toMs, share / Math.max(1, replicaIds.length));
    if (!this.replicas.has(instanceId) && replicaIds.length > 1 && replicaIds.length <= limits.replicas) {
      for (const id of this.replicas.keys()) if (!replicaIds.includes(id)) this.replicas.delete(id);
      this.replicas.set(instanceId, newMeter());
    }
    this.replicas.get(instanceId)?.watchedMs.spread(fromMs, toMs, share);
  }

  addLine(instanceId: string, text: string, atMs: number): void {
    const { key, kind: ofRequest } = lineTemplateOf(text);
    const template = this.templates.get(key);
    template?.amount.add(atMs, 1);
    const kind = template?.kind ?? (key === '' ? (ofRequest ?? 'routine') : this.#addRare(key, ofRequest, text, atMs));
    if (kind === 'error') this.errors.amount.add(atMs, 1);
    else if (kind === 'abandoned') this.abandoned.amount.add(atMs, 1);
    else if (kind !== 'routine') {
      this.output.amount.add(atMs, 1);
      this.replicas.get(instanceId)?.amount.add(atMs, 1);
    }
  }

  /** Extends the newest outage, or begins one. Only a few are kept, so that a pause which keeps returning is learned. */
  noteOutage(fromMs: number, toMs: number): void {
    const last = this.outages.at(-1);
    if (last !== undefined && fromMs <= last.toMs) last.toMs = Math.max(last.toMs, toMs);
    else if (this.outages.push({ fromMs, toMs }) > limits.outages) this.outages.shift();
  }

  #addRare(key: string, ofRequest: LineKind | undefined, text: string, atMs: number): LineKind {
    let recent = this.#recent.get(key);
    if (recent === undefined) {
      if (this.#recent.size >= limits.recentKeys) this.#recent.delete(this.#recent.keys().next().value ?? '');
      recent = { kind: ofRequest ?? lineKindOf(text), atMs: [] };
      // A part of a string would keep the whole line in memory.
      this.#recent.set(structuredClone(key), recent);
    }
    const { kind } = recent;
    if (kind === 'error' || kind === 'abandoned' || kind === 'routine') return kind;
    if (recent.atMs.push(atMs) < recurringLinesMin) return kind;
    this.#recent.delete(key);
    if (!this.#makeRoom(atMs)) return kind;
    const meter = { ...newMeter(this.loggedMs), kind };
    for (const lineAtMs of recent.atMs) meter.amount.add(lineAtMs, 1);
    this.templates.set(structuredClone(key), meter);
    return kind;
  }

  /** A flood of new templates cannot push out one that is still written, or has only just stopped. */
  #makeRoom(nowMs: number): boolean {
    if (this.templates.size < limits.templates) return true;
    const [stale] = this.templates.entries().find(([, { amount }]) => nowMs - amount.lastAtMs > hourMs) ?? [];
    return stale !== undefined && this.templates.delete(stale);
  }
}
