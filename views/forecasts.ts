import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { t } from '../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import type { Unwatched } from '../model/prediction/unwatched.ts';
import type { WhatIfResult } from '../model/simulation/risk.ts';
import { durationText, percentText } from '../model/text.ts';
import {
  type ActiveFailurePrediction,
  type ActiveForecast,
  activeForecastOf,
  activePredictions,
  failureTargetName,
  isForecastActive,
  isInScope,
  type PredictionScope,
} from './breaks-next/active.ts';
import { whatBreaksNext } from './breaks-next/breaks-next.ts';
import { seriesRowId } from './breaks-next/rows.ts';
import type { UpcomingFailure } from './breaks-next/types.ts';
import { type CapacityView, capacityViews } from './capacity.ts';
import { type NodeGroupView, nodeGroupViews } from './node-groups.ts';

/** What breaks next, and the forecasts and failure predictions that still apply, with the nearest limit first. */
export interface ForecastsView {
  readonly breaksNext: readonly UpcomingFailure[];
  /** How far ahead the history lets a failure be predicted. Only a running agent knows it. */
  readonly horizonMs?: number | undefined;
  /** What can run out without a warning. Only a running agent knows it. */
  readonly notWatched?: readonly Rendered<Unwatched>[] | undefined;
  readonly forecasts: readonly ActiveForecast[];
  readonly predictions: readonly ActiveFailurePrediction[];
  /** Absent if no workload has capacity planning. */
  readonly capacity?: readonly Rendered<CapacityView>[];
  readonly nodeGroups?: readonly Rendered<NodeGroupView>[];
  /** What the given load does to the SLOs, if a simulation was asked for. */
  readonly whatIf?: WhatIfResult;
}

export interface ForecastScope extends PredictionScope {
  /** Multiplier on the forecast load, for what-if queries. */
  readonly loadFactor?: number | undefined;
}

/**
 * Lists the current forecasts and failure predictions. Omits those that have expired, or whose entity has since been
 * removed, stopped or restarted.
 */
export function forecastsView(knowledge: Knowledge, scope: ForecastScope): ForecastsView {
  const { nowMs, loadFactor = 1 } = scope;
  const capacity = capacityViews(knowledge, nowMs, loadFactor).filter(({ entity }) => isInScope(scope, entity));
  const nodeGroups = nodeGroupViews(knowledge, nowMs).filter(({ entity }) => isInScope(scope, entity));
  return {
    breaksNext: whatBreaksNext(knowledge, scope),
    ...(nodeGroups.length > 0 && { nodeGroups: renderForDisplay(nodeGroups) }),
    ...(capacity.length > 0 && { capacity: renderForDisplay(capacity) }),
    forecasts: [...knowledge.forecasts.values()]
      .filter((forecast) => isForecastActive(forecast, scope))
      .map((forecast) => activeForecastOf(forecast, nowMs))
      .toSorted((a, b) => msUntilLimit(a) - msUntilLimit(b)),
    predictions: activePredictions(knowledge, scope),
  };
}

/** The forecasts that have no row in "what breaks next". */
export function otherForecasts({ breaksNext, forecasts }: ForecastsView): ActiveForecast[] {
  const listed = new Set(breaksNext.map(({ id }) => id));
  return forecasts.filter(({ entity, metric }) => !listed.has(seriesRowId(entity, metric)));
}

/** One warning for each disk that should be replaced. These open no incident, since nothing has failed yet. */
export function diskWarnings(knowledge: Knowledge, nowMs: number): string[] {
  return [...knowledge.predictions.values()]
    .filter(({ disk, atMs, standsForMs = 0 }) => disk !== undefined && nowMs - atMs < standsForMs)
    .sort((a, b) => b.probability - a.probability)
    .map((one) => {
      const fails = t`disk ${failureTargetName(one)} may fail within ${durationText(one.horizonMs)} (${percentText(one.probability)})`;
      return [fails, ...renderForDisplay(one.reasons)].join('; ');
    });
}

/** Infinity if no limit crossing is forecast. */
function msUntilLimit({ ahead }: ActiveForecast): number {
  return ahead?.crossMsP50 ?? Number.POSITIVE_INFINITY;
}
