import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { LogLine, Trust } from '../../model/observation.ts';
import type { UserCause } from '../../model/user-cause.ts';
import { indexInventory } from './inventory-index.ts';

/** The lines of one workload, or other entity, that match one signature. */
export interface LogMatch {
  readonly cause: UserCause;
  readonly entity: EntityRef;
  /** Of the last `atLeast` lines, oldest first. */
  readonly atMs: number[];
  last: LogLine;
  /** Once there were enough lines, it holds until none has come for the signature's window. */
  isMet: boolean;
}

const matchesMax = 1_000;
const lineCharsMax = 2_000;

/** The causes of the configuration, and the log lines that have matched their signatures. */
export class UserCauses {
  readonly all: readonly UserCause[];
  readonly #signatures: readonly { readonly cause: UserCause; readonly texts: readonly string[] }[];
  /** What is pushed is kept apart, so that it cannot crowd out the lines that the agent reads itself. */
  readonly #matches = { read: new Map<string, LogMatch>(), pushed: new Map<string, LogMatch>() };

  constructor(all: readonly UserCause[] = []) {
    this.all = all;
    this.#signatures = all.flatMap((cause) =>
      cause.log === undefined ? [] : { cause, texts: cause.log.contains.map((text) => text.toLowerCase()) },
    );
  }

  observe(line: LogLine, trust: Trust, inventory: Inventory | null, nowMs: number): void {
    if (this.#signatures.length === 0) return;
    const text = line.text.slice(0, lineCharsMax);
    const lower = text.toLowerCase();
    const isPushed = trust === 'pushed';
    const matches = this.#matches[isPushed ? 'pushed' : 'read'];
    for (const { cause } of this.#signatures.filter(({ texts }) => texts.every((one) => lower.includes(one)))) {
      const { atLeast, withinMs } = cause.log!;
      // Old lines are handed over again after a restart.
      if (nowMs - line.observedAtMs > withinMs) continue;
      const entity = ownerOf(line.entity, inventory);
      const key = `${cause.id} ${entityKey(entity)}`;
      if (!matches.has(key) && matches.size >= matchesMax) continue;
      const match = matches.get(key) ?? { cause, entity, atMs: [], last: line, isMet: false };
      matches.set(key, match);
      match.last = { ...line, text };
      if (match.atMs.push(Math.min(line.observedAtMs, nowMs)) > atLeast) match.atMs.shift();
      match.isMet ||= match.atMs.length === atLeast && nowMs - match.atMs[0]! <= withinMs;
    }
  }

  /** The signatures that are met now; forgets those whose lines have stopped. */
  met(isPushed: boolean, nowMs: number): LogMatch[] {
    const matches = this.#matches[isPushed ? 'pushed' : 'read'];
    for (const [key, { cause, atMs }] of matches)
      if (Math.abs(nowMs - atMs.at(-1)!) > cause.log!.withinMs) matches.delete(key);
    return [...matches.values()].filter(({ isMet }) => isMet);
  }
}

function ownerOf(entity: EntityRef, inventory: Inventory | null): EntityRef {
  const id = entity.kind === 'instance' && inventory && indexInventory(inventory).instances.get(entity.id)?.workloadId;
  return id ? { kind: 'workload', id } : entity;
}
