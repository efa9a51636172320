import {
  addTallies,
  type CapacityRecord,
  type CapacityStatus,
  capacityToldEveryMs,
  coverName,
  type NodeGroupStatus,
  type Tally,
  type Usage,
} from '../../model/capacity.ts';
import type { Cost } from '../../model/cost.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Statement } from '../../model/statement.ts';
import { membersFull } from './members-for.ts';
import { type Count, Scaler, type Situation } from './scaler.ts';
import type { Sight } from './sight.ts';
import { SupposedMembers } from './supposed-members.ts';

/** How many members there are, and whether they are too few. */
export interface Standing {
  readonly members: number;
  readonly isShort: boolean;
}

export const isShort = (serving: number, { load, sizing }: Situation): boolean =>
  serving < membersFull(load ?? 0, sizing);

/** Beside the policy's own, so that a report can say what more could be had at which risk. */
const coversTried = [0.5, 0.8, 0.99];

/** The same scaler on paper, with the count in its own hands. */
export class Trials {
  readonly #byCover = new Map<number, { readonly scaler: Scaler; readonly supposed: SupposedMembers }>();

  /** By the name of the cover. @param members where a new trial begins */
  play(own: number, members: number, situation: Situation): Record<string, Count & Standing> {
    const played = [...new Set([own, ...coversTried])].map((cover) => {
      const trial = this.#byCover.get(cover) ?? { scaler: new Scaler(), supposed: new SupposedMembers(members) };
      this.#byCover.set(cover, trial);
      const { scaler, supposed } = trial;
      const wasShort = isShort(supposed.serving(situation.nowMs), situation);
      const count = scaler.decide(supposed.count, cover, { ...situation, hasAutoscaler: false });
      supposed.scale(count.members, situation.nowMs + situation.startUpMs);
      return [coverName(cover), { ...count, isShort: wasShort }];
    });
    return Object.fromEntries(played);
  }
}

interface Entry extends Pick<Tally, 'serverless'> {
  readonly entity: EntityRef;
  readonly status: CapacityStatus | null;
  readonly nodeGroup?: NodeGroupStatus;
  readonly had: Standing;
  readonly would: Readonly<Record<string, Standing>>;
  readonly missesSlo: boolean;
  readonly memberHour: Cost;
}

/** Adds up look after look, and makes a record whenever there is news or it is time. */
export class Ledger {
  #lookedAtMs: number | null = null;
  #open: Tally | null = null;
  #told: string | null = null;

  enter({ nowMs, policy }: Sight, entry: Entry): CapacityRecord[] {
    const { entity, status, nodeGroup, had, would, missesSlo, ...more } = entry;
    // Time in which nobody looked is not counted.
    const forMs = Math.max(0, Math.min(2 * policy.period, nowMs - (this.#lookedAtMs ?? nowMs)));
    this.#lookedAtMs = nowMs;
    const usage = (one: Standing): Usage => ({ memberMs: one.members * forMs, shortMs: one.isShort ? forMs : 0 });
    const look: Tally = {
      fromMs: nowMs - forMs,
      forMs,
      had: usage(had),
      would: Object.fromEntries(Object.entries(would).map(([cover, one]) => [cover, usage(one)])),
      membersMax: had.members,
      sloLostMs: missesSlo ? forMs : 0,
      ...more,
    };
    const tally = this.#open === null ? look : addTallies(this.#open, look);
    const gist = JSON.stringify([
      had.members,
      status && [status.acts, status.planned, status.hasAutoscaler, codesOf(status.why)],
      nodeGroup && [nodeGroup.acts, nodeGroup.planned, nodeGroup.starting, nodeGroup.heldBy, nodeGroup.unused],
    ]);
    const isDue = gist !== this.#told || tally.forMs >= capacityToldEveryMs;
    this.#told = gist;
    this.#open = isDue ? null : tally;
    return isDue ? [{ type: 'capacity', atMs: nowMs, entity, status, ...(nodeGroup && { nodeGroup }), tally }] : [];
  }
}

/** A reason without its numbers. */
const codesOf = (why: Statement): string => JSON.stringify(why, ['code', 'values', 'why', 'all']);
