import type { ModelCard, ModelChange } from '../../../../model/prediction/model-card.ts';
import { type Statement, statement } from '../../../../model/statement.ts';

/** A model's error on one series, divided by the error of simply repeating the last value; null while unknown. */
export interface RelativeModelError {
  readonly model: string;
  readonly skillRatio: number | null;
}

/** Which model is in use for one series (the champion), and which competing model may replace it. */
export interface ModelSelection {
  champion: string;
  former: string | null;
  pinned: boolean;
  /**
   * The model that currently beats the one in use; null if none does. `ledSteps` counts for how many minutes in a row.
   */
  leader: string | null;
  ledSteps: number;
  /** User-supplied models that were less accurate than the model in use, and have not been used since. */
  readonly refused: Set<string>;
}

/**
 * To replace the model in use, another must have at most this share of its error for ten minutes in a row. This keeps
 * the choice from flapping.
 */
const betterRatio = 0.9;
const stepsToLead = 10;
/** A champion is demoted if its error is 20 % higher than that of simply repeating the last value. */
const worstRatio = 1.2;

export function createModelSelection(champion: string): ModelSelection {
  return { champion, former: null, pinned: false, leader: null, ledSteps: 0, refused: new Set() };
}

/**
 * Restores from the journal which model was in use, and whether an operator had pinned it. Both are skipped if that
 * model is no longer loaded.
 */
export function restoreModelSelection(
  selection: ModelSelection,
  card: ModelCard,
  competing: ReadonlyMap<string, unknown>,
): void {
  selection.former = card.former;
  for (const { model, state } of card.contenders) if (state === 'refused') selection.refused.add(model);
  if (!competing.has(card.champion)) return;
  selection.champion = card.champion;
  selection.pinned = card.pinned;
}

type ChampionChange = Pick<ModelChange, 'change' | 'from' | 'to' | 'why'>;

/**
 * Switches to another model if it has been clearly more accurate for a while. Switches to `fallback` if the model in
 * use is clearly worse than the naive prediction. Does nothing while an operator has pinned a model.
 */
export function reviewActiveModel(
  selection: ModelSelection,
  scores: readonly RelativeModelError[],
  fallback: string,
): ChampionChange | null {
  if (selection.pinned) return null;
  const known = scores.flatMap(({ model, skillRatio }) => (skillRatio === null ? [] : [{ model, skillRatio }]));
  const serving = known.find(({ model }) => model === selection.champion);
  if (serving === undefined) return null;
  const best = known.reduce((least, one) => (one.skillRatio < least.skillRatio ? one : least));
  if (best.skillRatio < betterRatio * serving.skillRatio) {
    selection.ledSteps = selection.leader === best.model ? selection.ledSteps + 1 : 1;
    selection.leader = best.model;
    if (selection.ledSteps < stepsToLead) return null;
    const numbers = { errorRatio: best.skillRatio, champion: selection.champion, championRatio: serving.skillRatio };
    const why = statement('model-better', numbers);
    return setActiveModel(selection, best.model === fallback ? 'demoted' : 'promoted', best.model, why);
  }
  selection.leader = null;
  selection.ledSteps = 0;
  if (selection.champion === fallback || serving.skillRatio < worstRatio) return null;
  return setActiveModel(selection, 'demoted', fallback, statement('model-worse', { errorRatio: serving.skillRatio }));
}

/**
 * Marks the models that are less accurate than the one in use as refused, and returns a record for each newly marked
 * one. A refused model is still scored and may be chosen later.
 */
export function rejectWorseChallengers(
  { champion, refused }: ModelSelection,
  scores: readonly RelativeModelError[],
  challengers: readonly string[],
): ChampionChange[] {
  const skillOf = (name: string) => scores.find(({ model }) => model === name)?.skillRatio ?? Number.NaN;
  return challengers.flatMap((model) => {
    const times = skillOf(model) / Math.max(1e-6, skillOf(champion));
    if (refused.has(model) || !(times > 1)) return [];
    refused.add(model);
    return {
      change: 'refused',
      from: champion,
      to: champion,
      why: statement('model-compared', { model, times, other: champion }),
    };
  });
}

/** Makes a model the one in use (the champion), whether chosen by its accuracy or by an operator. */
export function setActiveModel(
  selection: ModelSelection,
  change: ModelChange['change'],
  to: string,
  why: Statement,
): ChampionChange {
  const from = selection.champion;
  if (from !== to) selection.former = from;
  selection.champion = to;
  selection.refused.delete(to);
  selection.leader = null;
  selection.ledSteps = 0;
  return { change, from, to, why };
}
