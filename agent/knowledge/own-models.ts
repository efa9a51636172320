import { type EntityRef, entityKey } from '../../model/entity.ts';
import { isCapacityPlan, type Plan } from '../../model/plan.ts';
import type { FailurePrediction, Forecast } from '../../model/prediction/forecast.ts';
import type { ModelCard } from '../../model/prediction/model-card.ts';
import type { ModelOutput, OwnModel, OwnModelRecord } from '../../model/prediction/own-model.ts';

interface ModelKnowledge {
  readonly ownModels: ReadonlyMap<string, OwnModelRecord>;
  readonly forecasts: ReadonlyMap<string, Forecast>;
  readonly predictions: ReadonlyMap<string, FailurePrediction>;
}

const outputsMax = 8;
/** Matches the capacity playbooks that choose their node by its predicted failure probability. */
const readsPredictions = /^capacity-(leave|replace|drain)-node$/;

/**
 * Returns the current predictions and forecasts that user-supplied models made about a plan's entities. Each includes
 * the model's version.
 */
export function modelOutputsForPlan({ ownModels, forecasts, predictions }: ModelKnowledge, plan: Plan): ModelOutput[] {
  if (ownModels.size === 0) return [];
  const versions = [...ownModels.values()].flatMap(({ loaded, unloaded }) => [...unloaded, ...loaded]);
  const subjects = new Set([plan.cause.entity, ...plan.steps.map(({ action }) => action.target)].map(entityKey));
  // A plan that targets a node group names the node only in its parameters or summary, so search those too.
  const values = JSON.stringify([plan.summary, plan.steps.map(({ action }) => action.params)]);
  const isSubject = (entity: EntityRef) =>
    subjects.has(entityKey(entity)) || (entity.kind === 'node' && values.includes(JSON.stringify(entity.id)));
  const isBasis = isCapacityPlan(plan) && readsPredictions.test(plan.playbook);
  return [...predictions.values(), ...forecasts.values()]
    .flatMap((output) => {
      const { atMs, entity, standsForMs = 0 } = output;
      if (plan.atMs - atMs >= standsForMs || !isSubject(entity)) return [];
      const version = versions.findLast(({ model }) => model === output.model);
      if (version === undefined) return [];
      const { model, sha256, registry } = version;
      const details =
        output.type === 'forecast'
          ? { metric: output.metric, probability: null, isBasis: false }
          : { metric: null, probability: output.probability, isBasis };
      return { model, sha256, registry, atMs, entity, ...details };
    })
    .slice(0, outputsMax);
}

/** How well a user-supplied model performs against the other models, across all series on which it runs. */
export interface CustomModelScore {
  readonly verdict: 'pending' | 'promoted' | 'pinned' | 'refused' | 'silent';
  readonly series: number;
  readonly serves: number;
  readonly refused: number;
  /** Mean ratio of the model's error to that of a naive forecast or the base rate. Null until it has been scored. */
  readonly skillRatio: number | null;
  /** When the model's performance was last recorded, or 0 if never. */
  readonly atMs: number;
}

/**
 * Each series' model status is written hourly. A status that is this much older than the newest one belongs to a series
 * that no longer exists.
 */
const staleCardMs = 3 * 3_600_000;

export function scoreCustomModel(
  all: ReadonlyMap<string, ModelCard>,
  task: OwnModel['task'],
  model: string,
): CustomModelScore {
  const ofTask = [...all.values()].filter((card) => card.task === task);
  const newestMs = ofTask.reduce((newest, { atMs }) => Math.max(newest, atMs), 0);
  const entries = ofTask
    .filter(({ atMs }) => newestMs - atMs < staleCardMs)
    .flatMap((card) => card.contenders.filter((one) => one.model === model).map((one) => ({ ...one, card })));
  const served = entries.filter(({ card }) => card.champion === model);
  const count = (wanted: string) => entries.filter(({ state }) => state === wanted).length;
  const skills = entries.flatMap(({ skillRatio }) => skillRatio ?? []);
  const verdict = (): CustomModelScore['verdict'] => {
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
