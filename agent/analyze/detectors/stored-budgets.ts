import { z } from 'zod';
import { tryParseJson } from '../../../model/strings/json.ts';
import { dayMs, minuteMs } from '../../../model/time.ts';
import type { SloState } from './slo.ts';

const keyOf = (trust: string) => `slo budgets ${trust}`;
const schema = z.array(z.tuple([z.string(), z.array(z.tuple([z.number(), z.number().nonnegative()]))]));
/** A crash refills a budget by at most this much. */
const saveEveryMs = 15_000;
/** The budget of an SLO that was removed is dropped this long after its last violation. */
const keepMs = 366 * dayMs;

/** The spent error budgets for the model store; null unless more was spent and a save is due. */
export function takeDueSloBudgets(state: SloState, trust: string): { key: string; text: string } | null {
  const { lostMs, lastMs, saved } = state;
  if (lastMs === null || lostMs === saved.lostMs || lastMs - saved.atMs < saveEveryMs) return null;
  state.saved = { lostMs, atMs: lastMs };
  const spent = [...state.byId].filter(([, { bad }]) => bad.length > 0 && lastMs - bad.at(-1)![0] * minuteMs < keepMs);
  return { key: keyOf(trust), text: JSON.stringify(spent.map(([id, { bad }]) => [id, bad])) };
}

/** Restores the spent error budgets after a restart. A damaged entry is ignored. */
export function restoreSloBudgets(state: SloState, trust: string, stored: ReadonlyMap<string, string>): void {
  for (const [id, bad] of schema.safeParse(tryParseJson(stored.get(keyOf(trust)))).data ?? [])
    state.byId.set(id, { bad, badSinceMs: null });
}
