import { exhaustionModel } from '../../agent/analyze/predict/resources/describe.ts';
import { ConfidenceCalibration } from '../../agent/knowledge/calibration.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { failureCalibrationCase, isMachineFault } from '../../agent/knowledge/predictions.ts';
import { indexInventory, isInInventory } from '../../agent/monitor/inventory-index.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { type Rendered, renderForDisplay } from '../../model/messages/render.ts';
import type { Exhaustion } from '../../model/prediction/exhaustion.ts';
import { type FailurePrediction, type Forecast, limitForecastTtlMs } from '../../model/prediction/forecast.ts';
import { resourceType } from '../../model/prediction/resource.ts';
import { entityDisplayName, escapeForDisplay } from '../../model/text.ts';

export interface ActiveForecast extends Rendered<Forecast> {
  /**
   * The metric's limit and how long from now until it is reached. Null if the metric is no longer expected to reach it.
   */
  readonly ahead: Forecast['limit'];
}

export interface ActiveFailurePrediction extends Rendered<FailurePrediction> {
  /** Remaining time of the prediction horizon, ms. */
  readonly leftMs: number;
  /**
   * Probability that the failure occurs, based on how often similar predictions came true. Null if there is not enough
   * history yet.
   */
  readonly chance: number | null;
}

export interface PredictionScope {
  readonly nowMs: number;
  /** Used to leave out entities that no longer exist. If null, no entity is left out. */
  readonly inventory?: Inventory | null | undefined;
  /** Restricts the view to entities with this name: `kind/id`, an id, or the last segments of an id. */
  readonly about?: string | null;
}

export const isInScope = ({ about = null }: PredictionScope, entity: EntityRef): boolean =>
  about === null || `/${entityKey(entity)}`.endsWith(`/${about}`);

/** Whether a forecast has neither expired nor been withdrawn, and its entity is still the one that it was made for. */
export function isForecastActive(forecast: Forecast, scope: PredictionScope): boolean {
  const { entity, atMs, stepMs, q50, exhaustion, standsForMs = stepMs * q50.length } = forecast;
  const { nowMs, inventory } = scope;
  // A full resource has no future to draw, and is listed all the same.
  const validMs = exhaustion ? standsForMs : Math.min(standsForMs, stepMs * q50.length);
  if (validMs === 0 || nowMs - atMs >= validMs || !isInScope(scope, entity)) return false;
  if (!inventory || entity.kind === 'resource') return true;
  // A disk stays full while its node is down or its instance restarts.
  return exhaustion && !resourceType(exhaustion.resource).isFreedByRestart
    ? isInInventory(entity, inventory)
    : isUnchangedSince(entity, atMs, inventory);
}

/** A forecast for display, with its times counted from now. */
export function activeForecastOf(forecast: Forecast, nowMs: number): ActiveForecast {
  const { exhaustion } = forecast;
  const timeless = exhaustion && { exhaustion: withoutTimeLeft(exhaustion) };
  return { ...renderForDisplay<Forecast>({ ...forecast, ...timeless }), ahead: limitAhead(forecast, nowMs) };
}

/** The failure predictions that still apply, likeliest first. */
export function activePredictions(knowledge: Knowledge, scope: PredictionScope): ActiveFailurePrediction[] {
  const { nowMs, inventory } = scope;
  const active = [...knowledge.predictions.values()].filter(
    ({ entity, atMs, horizonMs, standsForMs = horizonMs }) =>
      isInScope(scope, entity) &&
      nowMs - atMs < Math.min(horizonMs, standsForMs) &&
      (!inventory || entity.kind === 'resource' || isUnchangedSince(entity, atMs, inventory)),
  );
  const calibration = new ConfidenceCalibration();
  if (active.some(isMachineFault)) for (const result of knowledge.predictionsScored) calibration.learn(result);
  // The models of disks and resources state probabilities that are calibrated already.
  const chanceOf = (prediction: FailurePrediction): number | null =>
    isMachineFault(prediction)
      ? calibration.probabilityOf(failureCalibrationCase(prediction)).probability
      : prediction.probability;
  return active
    .map((prediction) => ({
      ...renderForDisplay(prediction),
      leftMs: prediction.atMs + prediction.horizonMs - nowMs,
      chance: chanceOf(prediction),
    }))
    .sort((a, b) => b.probability - a.probability);
}

/** The name of what is predicted to fail: `worker-3`, or `node-1 sda (Z300ABCD)` for a disk. */
export function failureTargetName({ entity, disk }: Pick<FailurePrediction, 'entity' | 'disk'>): string {
  return entityDisplayName(entity) + (disk === undefined ? '' : escapeForDisplay(` ${disk.device} (${disk.serial})`));
}

/** A reason that states the time left would contradict the current one a minute later. */
function withoutTimeLeft(exhaustion: Exhaustion): Exhaustion {
  if (exhaustion.stage === 'full') return exhaustion;
  const reasons = exhaustion.reasons.filter(({ code }) => code !== 'runs-out-in' && code !== 'expires-in');
  return { ...exhaustion, reasons };
}

/** Whether the entity still exists and has not restarted since the prediction was made. */
function isUnchangedSince(entity: EntityRef, predictedAtMs: number, inventory: Inventory): boolean {
  const { instances, nodes } = indexInventory(inventory);
  if (entity.kind === 'node') return nodes.get(entity.id)?.state === 'ready';
  if (entity.kind !== 'instance') return isInInventory(entity, inventory);
  const instance = instances.get(entity.id);
  return instance?.state === 'running' && (instance.startedAtMs ?? 0) <= predictedAtMs;
}

/**
 * Adjusts a forecast's times to its limit so that they count from now. Returns null if the forecast is stale or never
 * reaches the limit.
 */
function limitAhead({ limit, atMs, model, exhaustion }: Forecast, nowMs: number): Forecast['limit'] {
  const ageMs = nowMs - atMs;
  // The predictor of resources, which also watches the bounds of SLOs, says itself how long a forecast stands.
  const isStale = ageMs > limitForecastTtlMs && exhaustion === undefined && model !== exhaustionModel;
  if (limit === null || isStale) return null;
  const { value, crossMsP10, crossMsP50, crossMsP90 } = limit;
  if ((crossMsP50 ?? crossMsP10 ?? crossMsP90) === null) return null;
  const fromNow = (crossMs: number | null) => (crossMs === null ? null : Math.max(0, crossMs - ageMs));
  return {
    value,
    crossMsP10: fromNow(crossMsP10),
    crossMsP50: fromNow(crossMsP50),
    crossMsP90: fromNow(crossMsP90),
  };
}
