import type { EntityKey, EntityRef } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';
import { plainLogLine } from '../../model/logs/plain-line.ts';
import type { LogLine } from '../../model/observation.ts';
import { hourMs } from '../../model/time.ts';
import { isSuspectedPromptInjection } from './logs/prompt-injection.ts';
import { defaultTemplateMinerSettings, TemplateMiner } from './logs/template-miner.ts';

/** Line counts for one entity and log template since the last `take`. */
export interface LogTally {
  readonly entity: EntityRef;
  /**
   * Id of the log template when the lines were counted. Templates can merge later; `LogWindow.templateOf` returns the
   * current id.
   */
  readonly handle: number;
  lines: number;
  /** Lines logged at error level or above. */
  errors: number;
  /** Lines that look like prompt injection. */
  orders: number;
  /** The first error among these lines, or else the first line. It is for display only. */
  example: string;
}

export interface LogWindowOptions {
  /**
   * Maximum number of distinct line patterns (lines with their variable values masked). When it is reached, all
   * templates are relearned.
   */
  readonly maxForms: number;
  /** New line patterns that one entity may add per hour. Further lines are counted under one catch-all template. */
  readonly maxFormsPerHour: number;
  /** Maximum entity and template pairs between two calls of `take`; further lines are dropped. */
  readonly maxTallies: number;
  /** Limit on the CPU spent parsing unfamiliar log lines per tick of the control loop, in characters processed. */
  readonly maxWork: number;
}

// With the default `maxWork`, parsing takes at most about 0.2 s per tick.
const defaults: LogWindowOptions = { maxForms: 5_000, maxFormsPerHour: 200, maxTallies: 5_000, maxWork: 2_000_000 };

const maxEntities = 20_000;
// Lines are truncated to this length, which bounds their parsing cost and memory.
const maxLineLength = 1_000;
// Approximate number of masking rules applied to each line; used to estimate the parsing cost.
const maskRuleCount = 10;

// Number of recent lines per entity that are shown to operators.
const lastLinesMax = 5;
const lastLineLength = 200;

/**
 * Reduces log lines to templates and counts, and keeps each entity's last lines verbatim for display only. Memory and
 * CPU use are bounded whatever is logged.
 */
export class LogWindow {
  /** Incremented when templates are relearned, which invalidates earlier handles. */
  generation = 0;
  readonly #options: LogWindowOptions;
  #miner: TemplateMiner;
  #tallies = new Map<string, LogTally>();
  #work = 0;
  readonly #learned = new Map<EntityKey, { hour: number; forms: number }>();
  readonly #last = new Map<EntityKey, string[]>();

  constructor(options: Partial<LogWindowOptions> = {}) {
    this.#options = { ...defaults, ...options };
    this.#miner = new TemplateMiner({ ...defaultTemplateMinerSettings, maxForms: this.#options.maxForms });
  }

  /** @returns false if the line was dropped because a limit was reached since the last `take` */
  observe(line: LogLine, nowMs: number): boolean {
    const owner = entityKey(line.entity);
    const text = line.text.slice(0, maxLineLength);
    this.#keepLast(owner, text);
    const handle = this.#mine(text, owner, nowMs);
    if (handle === null) return false;
    const key = `${owner} ${handle}`;
    const known = this.#tallies.get(key);
    if (known === undefined && this.#tallies.size >= this.#options.maxTallies) return false;
    const tally = known ?? { entity: line.entity, handle, lines: 0, errors: 0, orders: 0, example: text };
    tally.lines += 1;
    if (line.severity === 'error' || line.severity === 'fatal') {
      if (tally.errors === 0) tally.example = text;
      tally.errors += 1;
    }
    if (isSuspectedPromptInjection(text)) tally.orders += 1;
    this.#tallies.set(key, tally);
    return true;
  }

  /** An entity's last lines, oldest first. They are untrusted: shown to operators, never used for decisions. */
  lastLines(entity: EntityRef): readonly string[] {
    return this.#last.get(entityKey(entity))?.map((line) => plainLogLine(line).slice(0, lastLineLength)) ?? [];
  }

  /** What is remembered of each entity, so that it can expire with the entity. */
  get byEntity(): readonly Map<EntityKey, unknown>[] {
    return [this.#last, this.#learned];
  }

  #keepLast(owner: EntityKey, text: string): void {
    if (this.#last.size >= maxEntities && !this.#last.has(owner)) this.#last.clear();
    const lines = this.#last.get(owner) ?? [];
    this.#last.set(owner, lines);
    lines.push(text.slice(0, 2 * lastLineLength));
    if (lines.length > lastLinesMax) lines.shift();
  }

  /** Returns and resets the counts since the last call. */
  take(): readonly LogTally[] {
    this.#work = 0;
    if (this.#tallies.size === 0) return [];
    const taken = [...this.#tallies.values()];
    this.#tallies = new Map();
    if (this.#miner.forms >= this.#options.maxForms) {
      this.#miner = new TemplateMiner({ ...defaultTemplateMinerSettings, maxForms: this.#options.maxForms });
      this.generation += 1;
      return [];
    }
    return taken;
  }

  /** Number of the template that a handle belongs to: templates merge as more lines are seen. */
  templateOf(handle: number): number {
    return this.#miner.clusterOf(handle);
  }

  /** Returns the template id for a log line; null if the line is unfamiliar and the parsing budget is used up. */
  #mine(text: string, owner: EntityKey, nowMs: number): number | null {
    const recalled = this.#miner.recall(text);
    if (recalled >= 0) return recalled;
    if (this.#work >= this.#options.maxWork) return null;
    const hour = Math.floor(nowMs / hourMs);
    let learned = this.#learned.get(owner);
    if (learned === undefined || learned.hour !== hour) {
      if (this.#learned.size >= maxEntities) this.#learned.clear();
      learned = { hour, forms: 0 };
      this.#learned.set(owner, learned);
    }
    const before = this.#miner.forms;
    const handle = this.#miner.add(text, learned.forms < this.#options.maxFormsPerHour);
    this.#work += maskRuleCount * text.length;
    if (this.#miner.forms > before) {
      learned.forms += 1;
      this.#work += text.length * text.split(' ').length;
    }
    return handle;
  }
}
