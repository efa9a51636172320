import type { UserCause } from '../../model/conditions/user-cause.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { LogLine, TrustLevel } from '../../model/observation.ts';
import { withoutColourCodes } from '../../model/strings/colour-codes.ts';
import { indexInventory } from './inventory-index.ts';

/** Tracks the log lines of one entity that match the log pattern of a user-defined cause. */
export interface LogSignatureMatch {
  readonly cause: UserCause;
  readonly entity: EntityRef;
  /** Times of the last `atLeast` lines, oldest first. */
  readonly atMs: number[];
  last: LogLine;
  /** True once enough lines have matched. It stays true until no line has matched for the signature's time window. */
  isMet: boolean;
}

const matchesMax = 1_000;
const lineCharsMax = 2_000;

/** The user-defined causes from the configuration, and the log lines that matched their signatures. */
export class UserCauses {
  readonly all: readonly UserCause[];
  readonly #signatures: readonly { readonly cause: UserCause; readonly texts: readonly string[] }[];
  /** Pushed lines are tracked separately, so that they cannot crowd out the lines that the agent reads itself. */
  readonly #matches = { read: new Map<string, LogSignatureMatch>(), pushed: new Map<string, LogSignatureMatch>() };

  constructor(all: readonly UserCause[] = []) {
    this.all = all;
    this.#signatures = all.flatMap((cause) =>
      cause.log === undefined ? [] : { cause, texts: cause.log.contains.map((text) => text.toLowerCase()) },
    );
  }

  /** @param written the line's text before redaction, since a signature may quote what redaction hides */
  observe(line: LogLine, trust: TrustLevel, inventory: Inventory | null, nowMs: number, written = line.text): void {
    if (this.#signatures.length === 0) return;
    const text = line.text.slice(0, lineCharsMax);
    const lower = withoutColourCodes(written).slice(0, lineCharsMax).toLowerCase();
    const isPushed = trust === 'pushed';
    const matches = this.#matches[isPushed ? 'pushed' : 'read'];
    for (const { cause } of this.#signatures.filter(({ texts }) => texts.every((one) => lower.includes(one)))) {
      const { atLeast, withinMs } = cause.log!;
      // Skip old lines, which are delivered again after a restart.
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

  /** Returns the signatures that currently match, and drops those whose lines have stopped. */
  met(isPushed: boolean, nowMs: number): LogSignatureMatch[] {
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
