import { z } from 'zod';
import { type Timeline, valueAt } from './timeline.ts';

/** Totals since the load began. */
export const accountSchema = z.object({
  goodMs: z.number(),
  badMs: z.number(),
  done: z.number(),
  lost: z.number(),
  duplicated: z.number(),
  /** Not a total: the present age of the backlog, if the load has one. */
  backlogMs: z.number().optional(),
});

type Totals = z.output<typeof accountSchema>;
/** The load's own account: the only judge of harm and of cures. */
export type Account = Timeline<Totals>;

export function growth(account: Account, figure: keyof Totals, fromMs: number, toMs: number): number {
  const at = (atMs: number) => (valueAt(account, atMs) ?? account[0]?.[1])?.[figure] ?? 0;
  return at(toMs) - at(fromMs);
}

/** A load that reports nothing, or finishes nothing, is not healthy. */
export const isHealthy = (account: Account, fromMs: number, toMs: number, toleratedMs = 0): boolean =>
  growth(account, 'badMs', fromMs, toMs) <= toleratedMs && growth(account, 'done', fromMs, toMs) > 0;

/** The span over which the present state of the load is judged. */
export const judgedMs = 30_000;

export const isHurting = (account: Account, atMs: number): boolean =>
  growth(account, 'badMs', atMs - judgedMs, atMs) >= judgedMs / 3;
