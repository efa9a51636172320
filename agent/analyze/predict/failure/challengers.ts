import type { ModelCard, ModelChange, ModelContender } from '../../../../model/prediction/model-card.ts';
import { statement } from '../../../../model/statement.ts';
import {
  createModelSelection,
  rejectWorseChallengers,
  restoreModelSelection,
  reviewActiveModel,
  setActiveModel,
} from '../models/champion.ts';
import type { PendingInference } from '../models/custom-models.ts';

export const builtInNodeFailureModelName = 'node-hazard';
export const nodeFailureSeriesName = 'nodes';

/** Sums of squared errors of a challenger and of the built-in model, over the predictions that both made. */
interface Comparison {
  scored: number;
  squares: number;
  builtInSquares: number;
  /** Number of distinct times at which nodes went down; a rack that loses power counts once. */
  outages: number;
  outageAtMs: number;
  answers: boolean;
}

/** Outages needed before models are compared. Without failures, a model that always predicts "never" scores best. */
const outagesMin = 5;
/**
 * A user-supplied model is rated early if its squared error exceeds the built-in model's by this much. This rejects a
 * model that raises false alarms, without waiting for real outages.
 */
const excessMax = 30;

/** User-supplied node failure models that compete with the built-in one. */
export class NodeFailureChallengers {
  readonly selection = createModelSelection(builtInNodeFailureModelName);
  readonly #comparisons = new Map<string, Comparison>();

  constructor(names: readonly string[]) {
    this.replace(names);
  }

  /**
   * Sets the list of challengers. A new model or version starts without a score.
   * @returns whether the list changed
   */
  replace(names: readonly string[]): boolean {
    const gone = [...this.#comparisons.keys()].filter((name) => !names.includes(name));
    const added = names.filter((name) => !this.#comparisons.has(name));
    for (const name of gone) this.#comparisons.delete(name);
    for (const name of added) {
      this.#comparisons.set(name, {
        scored: 0,
        squares: 0,
        builtInSquares: 0,
        outages: 0,
        outageAtMs: 0,
        answers: false,
      });
      this.selection.refused.delete(name);
    }
    return gone.length + added.length > 0;
  }

  score({ answers }: PendingInference, builtIn: number, failed: boolean, nowMs: number): void {
    for (const [name, duel] of this.#comparisons) {
      const probability = answers.get(name)?.[0];
      duel.answers = probability !== undefined;
      if (probability === undefined) continue;
      duel.scored += 1;
      duel.squares += (Number(failed) - probability) ** 2;
      duel.builtInSquares += (Number(failed) - builtIn) ** 2;
      if (!failed || duel.outageAtMs === nowMs) continue;
      duel.outages += 1;
      duel.outageAtMs = nowMs;
    }
  }

  /** Decides which node failure model to use, based on each model's accuracy so far. Called once a minute. */
  review(nowMs: number): ModelChange[] {
    const eligible = [...this.#comparisons]
      .filter(([, duel]) => duel.outages >= outagesMin || duel.squares - duel.builtInSquares >= excessMax)
      .map(([model, duel]) => ({ model, skillRatio: ratioOf(duel) }));
    const scores = [{ model: builtInNodeFailureModelName, skillRatio: 1 }, ...eligible];
    const { selection } = this;
    const isUnloaded = selection.champion !== builtInNodeFailureModelName && !this.#comparisons.has(selection.champion);
    const best = scores.reduce((least, one) => (one.skillRatio < least.skillRatio ? one : least));
    const changes = isUnloaded ? [setActiveModel(selection, 'demoted', best.model, statement('model-unloaded'))] : [];
    const change = reviewActiveModel(selection, scores, builtInNodeFailureModelName);
    changes.push(...rejectWorseChallengers(selection, scores, [...this.#comparisons.keys()]));
    if (change !== null) {
      const model = change.to === builtInNodeFailureModelName ? change.from! : change.to;
      const why = statement('model-compared', {
        model,
        times: ratioOf(this.#comparisons.get(model)!),
        other: builtInNodeFailureModelName,
      });
      changes.unshift({ ...change, why });
    }
    return changes.map((one) => ({
      type: 'model-change',
      atMs: nowMs,
      task: 'failure',
      series: nodeFailureSeriesName,
      person: null,
      ...one,
    }));
  }

  /**
   * Lists the user-supplied models with their status and accuracy.
   * @param builtInSkill the built-in model's error, relative to always predicting the average failure rate
   */
  contenders(builtInSkill: number | null): ModelContender[] {
    const { champion, refused } = this.selection;
    return [...this.#comparisons].map(([model, duel]) => {
      const { scored, squares, builtInSquares, outages } = duel;
      const status = model === champion ? 'serves' : refused.has(model) ? 'refused' : 'shadows';
      return {
        model,
        state: duel.answers ? status : 'silent',
        scored,
        errorRatio: scored === 0 ? null : squares / scored,
        skillRatio: scored === 0 || builtInSkill === null ? null : builtInSkill * ratioOf(duel),
        lineage: null,
        duel: { squares, builtInSquares, outages },
      };
    });
  }

  /** Restores the state from the registry's last model card. */
  restore(card: ModelCard): void {
    restoreModelSelection(this.selection, card, this.#comparisons);
    for (const { model, scored, duel, state } of card.contenders) {
      const own = this.#comparisons.get(model);
      if (own !== undefined) Object.assign(own, { scored, answers: state !== 'silent' }, duel);
    }
  }
}

function ratioOf({ squares, builtInSquares }: Comparison): number {
  return (squares + 1e-9) / (builtInSquares + 1e-9);
}
