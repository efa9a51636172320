import type { Contender, ModelCard, ModelChange } from '../../../model/model-card.ts';
import { stated } from '../../../model/statement.ts';
import { createSelection, refuseWorse, reviewChampion, setChampion, takeSelection } from '../models/champion.ts';
import type { Asked } from '../models/own-models.ts';

export const hazardModel = 'node-hazard';
export const nodesSeries = 'nodes';

/** Sums of squared errors of a challenger and of the built-in model, over the looks that both answered. */
interface Duel {
  scored: number;
  squares: number;
  builtInSquares: number;
  /** Moments at which nodes went down: a rack that loses power is one case. */
  outages: number;
  outageAtMs: number;
  answers: boolean;
}

/** Until nodes have failed, whoever says "never" is best. */
const outagesMin = 5;
/** But false alarms need no failure to show: as much error as missing one altogether for half an hour. */
const excessMax = 30;

/** People's own models of failing nodes, against the built-in one. */
export class Challengers {
  readonly selection = createSelection(hazardModel);
  readonly #duels = new Map<string, Duel>();

  constructor(names: readonly string[]) {
    this.replace(names);
  }

  /** A new version starts without a score. @returns whether anything changed */
  replace(names: readonly string[]): boolean {
    const gone = [...this.#duels.keys()].filter((name) => !names.includes(name));
    const added = names.filter((name) => !this.#duels.has(name));
    for (const name of gone) this.#duels.delete(name);
    for (const name of added) {
      this.#duels.set(name, { scored: 0, squares: 0, builtInSquares: 0, outages: 0, outageAtMs: 0, answers: false });
      this.selection.refused.delete(name);
    }
    return gone.length + added.length > 0;
  }

  score({ answers }: Asked, builtIn: number, failed: boolean, nowMs: number): void {
    for (const [name, duel] of this.#duels) {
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

  /** Once a minute, by the same rule as forecasts. */
  review(nowMs: number): ModelChange[] {
    const judged = [...this.#duels]
      .filter(([, duel]) => duel.outages >= outagesMin || duel.squares - duel.builtInSquares >= excessMax)
      .map(([model, duel]) => ({ model, skillRatio: ratioOf(duel) }));
    const standings = [{ model: hazardModel, skillRatio: 1 }, ...judged];
    const { selection } = this;
    const isUnloaded = selection.champion !== hazardModel && !this.#duels.has(selection.champion);
    const best = standings.reduce((least, one) => (one.skillRatio < least.skillRatio ? one : least));
    const changes = isUnloaded ? [setChampion(selection, 'demoted', best.model, stated('model-unloaded'))] : [];
    const change = reviewChampion(selection, standings, hazardModel);
    changes.push(...refuseWorse(selection, standings, [...this.#duels.keys()]));
    if (change !== null) {
      const model = change.to === hazardModel ? change.from! : change.to;
      const why = stated('model-compared', { model, times: ratioOf(this.#duels.get(model)!), other: hazardModel });
      changes.unshift({ ...change, why });
    }
    return changes.map((one) => ({
      type: 'model-change',
      atMs: nowMs,
      task: 'failure',
      series: nodesSeries,
      person: null,
      ...one,
    }));
  }

  /** @param builtInSkill its error over that of the base rate */
  contenders(builtInSkill: number | null): Contender[] {
    const { champion, refused } = this.selection;
    return [...this.#duels].map(([model, duel]) => {
      const { scored, squares, builtInSquares, outages } = duel;
      const standing = model === champion ? 'serves' : refused.has(model) ? 'refused' : 'shadows';
      return {
        model,
        state: duel.answers ? standing : 'silent',
        scored,
        errorRatio: scored === 0 ? null : squares / scored,
        skillRatio: scored === 0 || builtInSkill === null ? null : builtInSkill * ratioOf(duel),
        lineage: null,
        duel: { squares, builtInSquares, outages },
      };
    });
  }

  /** Goes on from the registry's last entry. */
  take(card: ModelCard): void {
    takeSelection(this.selection, card, this.#duels);
    for (const { model, scored, duel, state } of card.contenders) {
      const own = this.#duels.get(model);
      if (own !== undefined) Object.assign(own, { scored, answers: state !== 'silent' }, duel);
    }
  }
}

function ratioOf({ squares, builtInSquares }: Duel): number {
  return (squares + 1e-9) / (builtInSquares + 1e-9);
}
