import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { FailurePrediction, Forecast } from '../../model/forecast.ts';
import type { ModelCard } from '../../model/model-card.ts';
import type { ModelOutput, OwnModel, OwnModelRecord } from '../../model/own-model.ts';
import { isPlanned, type Plan } from '../../model/plan.ts';

interface Known {
  readonly ownModels: ReadonlyMap<string, OwnModelRecord>;
  readonly forecasts: ReadonlyMap<string, Forecast>;
  readonly predictions: ReadonlyMap<string, FailurePrediction>;
}

const outputsMax = 8;
/** The capacity plans that choose their node by its failure probability. Parking, for one, does not read it. */
const readsPredictions = /^capacity-(leave|replace|drain)-node$/;

/** The valid predictions and forecasts of own models about what a new plan concerns, each traced to its version. */
export function outputsBehind({ ownModels, forecasts, predictions }: Known, plan: Plan): ModelOutput[] {
  if (ownModels.size === 0) return [];
  const versions = [...ownModels.values()].flatMap(({ loaded, unloaded }) => [...unloaded, ...loaded]);
  const subjects = new Set([plan.cause.entity, ...plan.steps.map(({ action }) => action.target)].map(entityKey));
  // A plan that acts on a node's group names the node in a parameter or in its reason.
  const values = JSON.stringify([plan.summary, plan.steps.map(({ action }) => action.params)]);
  const isSubject = (entity: EntityRef) =>
    subjects.has(entityKey(entity)) || (entity.kind === 'node' && values.includes(JSON.stringify(entity.id)));
  const isBasis = isPlanned(plan) && readsPredictions.test(plan.playbook);
  return [...predictions.values(), ...forecasts.values()]
    .flatMap((output) => {
      const { atMs, entity, standsForMs = 0 } = output;
      if (plan.atMs - atMs >= standsForMs || !isSubject(entity)) return [];
      const version = versions.findLast(({ model }) => model === output.model);
      if (version === undefined) return [];
      const { model, sha256, registry } = version;
      const said =
        output.type === 'forecast'
          ? { metric: output.metric, probability: null, isBasis: false }
          : { metric: null, probability: output.probability, isBasis };
      return { model, sha256, registry, atMs, entity, ...said };
    })
    .slice(0, outputsMax);
}

/** How one own model does over all the series for which it competes. */
export interface ModelScore {
  readonly verdict: 'pending' | 'promoted' | 'pinned' | 'refused' | 'silent';
  readonly series: number;
  readonly serves: number;
  readonly refused: number;
  /** Mean over the series of its error over that of a naive forecast, or of the base rate; null before it has one. */
  readonly skillRatio: number | null;
  /** Of the newest card that lists it; 0 without one. */
  readonly atMs: number;
}

/** Cards are written hourly, so a series whose card is this much older than the newest is gone. */
const goneMs = 3 * 3_600_000;

export function scoreOf(all: ReadonlyMap<string, ModelCard>, task: OwnModel['task'], model: string): ModelScore {
  const ofTask = [...all.values()].filter((card) => card.task === task);
  const newestMs = ofTask.reduce((newest, { atMs }) => Math.max(newest, atMs), 0);
  const entries = ofTask
    .filter(({ atMs }) => newestMs - atMs < goneMs)
    .flatMap((card) => card.contenders.filter((one) => one.model === model).map((one) => ({ ...one, card })));
  const served = entries.filter(({ card }) => card.champion === model);
  const count = (wanted: string) => entries.filter(({ state }) => state === wanted).length;
  const skills = entries.flatMap(({ skillRatio }) => skillRatio ?? []);
  const verdict = (): ModelScore['verdict'] => {
    if (served.length > 0) return served.every(({ card }) => card.pinned) ? 'pinned' : 'promoted';
    if (count('refused') > count('shadows')) return 'refused';
    return count('shadows') === 0 && entries.some(({ state, scored }) => state === 'silent' && scored > 0)
      ? 'silent'
      : 'pending';
  };
  return {
    verdict: verdict(),
    series: entries.length,
    serves: served.length,
    refused: count('refused'),
    skillRatio: skills.length === 0 ? null : skills.reduce((sum, skill) => sum + skill) / skills.length,
    atMs: entries.reduce((newest, { card }) => Math.max(newest, card.atMs), 0),
  };
}
