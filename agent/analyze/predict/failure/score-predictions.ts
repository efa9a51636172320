import { entityKey } from '../../../../model/entity.ts';
import type { FailurePrediction } from '../../../../model/prediction/forecast.ts';
import { nearLimitRatio } from '../../../../model/prediction/predictor.ts';
import type { Knowledge } from '../../../knowledge/knowledge.ts';
import { failureCalibrationCase } from '../../../knowledge/predictions.ts';
import type { AnalysisContext } from '../../signals/finding.ts';
import { noteOwnResult, type ResourceState, tracksOf } from '../resources/tracks.ts';
import { isNodeDown } from './node-hazard.ts';

/** Failure predictions whose outcome is not yet known. A repeated prediction is stored again only in another grade. */
export type UnscoredPredictions = Map<string, FailurePrediction>;

/**
 * Registers this tick's predictions. A prediction is dropped if the agent or an operator intervened, because its
 * outcome is then unknowable.
 * @returns the predictions that were decided in this tick, each with its outcome
 */
export function scoreFailurePredictions(
  context: AnalysisContext,
  { unscored, resources }: { readonly unscored: UnscoredPredictions; readonly resources: ResourceState },
  predictions: readonly FailurePrediction[],
  knowledge: Pick<Knowledge, 'decisions'>,
): FailurePrediction[] {
  const { nowMs } = context;
  for (const prediction of predictions) {
    const key = `${entityKey(prediction.entity)} ${prediction.metric} ${failureCalibrationCase(prediction).grade}`;
    if (!unscored.has(key) && outcomeOf(context, resources, prediction) === undefined) unscored.set(key, prediction);
  }
  return [...unscored].flatMap(([key, prediction]) => {
    const outcome = outcomeOf(context, resources, prediction);
    if (outcome === undefined && nowMs - prediction.atMs < prediction.horizonMs) return [];
    unscored.delete(key);
    if (!outcome && hasStalledAtLimit(resources, prediction)) return [];
    if (outcome === null || hadIntervention(context, knowledge, prediction)) return [];
    for (const track of tracksOf(resources, prediction.entity, prediction.metric ?? ''))
      if (outcome !== undefined) noteOwnResult(track);
    const came = outcome ?? false;
    return { ...prediction, atMs: nowMs, came, ...(came && { cameInMs: nowMs - prediction.atMs }) };
  });
}

/** Usage that stops just below the limit may have done so because the next write failed. */
function hasStalledAtLimit(resources: ResourceState, { entity, metric = '' }: FailurePrediction): boolean {
  return tracksOf(resources, entity, metric).some(
    ({ predictor: { outlook } }) => outlook?.state === 'predicted' && outlook.used >= nearLimitRatio * outlook.limit,
  );
}

/** Whether the failure came; undefined while it still may, and null if that can no longer be observed. */
function outcomeOf(
  { topology }: AnalysisContext,
  resources: ResourceState,
  { entity, metric, atMs }: FailurePrediction,
): boolean | null | undefined {
  if (metric === undefined) {
    const isDown = isNodeDown(topology.nodes.get(entity.id));
    return isDown === false ? undefined : isDown;
  }
  const tracks = tracksOf(resources, entity, metric);
  const ends = tracks.flatMap(({ ended }) => (ended !== null && ended.atMs > atMs ? [ended.hasRunOut] : []));
  if (ends.includes(true)) return true;
  return tracks.some(({ finding }) => finding !== null) ? undefined : ends.includes(false) ? false : null;
}

function hadIntervention(
  { monitor, topology }: AnalysisContext,
  { decisions }: Pick<Knowledge, 'decisions'>,
  one: FailurePrediction,
): boolean {
  const agentTargets = [...decisions.values()]
    .flatMap(({ actions }) => [...actions.values()])
    .filter(({ spec, atMs }) => spec.name !== 'person.page' && atMs >= one.atMs)
    .map(({ spec }) => spec.target);
  const operatorTargets = monitor.events
    .filter(({ name, observedAtMs }) => name === 'person.acted' && observedAtMs >= one.atMs)
    .map(({ entity }) => entity);
  const workloadId = one.entity.kind === 'instance' ? topology.instances.get(one.entity.id)?.workloadId : undefined;
  return [...agentTargets, ...operatorTargets].some(
    (entity) => entityKey(entity) === entityKey(one.entity) || (entity.kind === 'workload' && entity.id === workloadId),
  );
}
