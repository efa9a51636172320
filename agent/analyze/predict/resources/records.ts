import { gradeOf } from '../../../../model/prediction/calibration.ts';
import type { FailurePrediction, Forecast } from '../../../../model/prediction/forecast.ts';
import { minuteMs } from '../../../../model/time.ts';
import { renewEveryMs } from './describe.ts';
import { forecastKey, leadingTrack, type ResourceState, type ResourceTrack, tracksOf } from './tracks.ts';

/** Returns the forecasts that are new, due, changed or withdrawn, and a prediction for each that has an incident. */
export function takeResourceRecords(
  state: ResourceState,
  nowMs: number,
): { forecasts: Forecast[]; predictions: FailurePrediction[] } {
  const forecasts: Forecast[] = [];
  const predictions: FailurePrediction[] = [];
  for (const changed of state.changed) {
    const key = forecastKey(changed);
    const before = state.written.get(key);
    const track = leadingTrack(tracksOf(state, changed.entity, changed.metric));
    // The seasonal models forecast an SLO's indicator until it nears the bound.
    const forecast = track?.role === 'bound' && track.finding === null ? null : (track?.forecast ?? null);
    if (track === undefined || forecast === null) {
      if (before !== undefined) forecasts.push({ ...before, atMs: nowMs, standsForMs: 0 });
      state.written.delete(key);
    } else if (before === undefined || isDue(before, forecast)) {
      state.written.set(key, forecast);
      forecasts.push(forecast);
      predictions.push(...predictionOf(track, forecast));
    }
  }
  state.changed.clear();
  return { forecasts, predictions };
}

function isDue(before: Forecast, forecast: Forecast): boolean {
  const [was, is] = [before.exhaustion, forecast.exhaustion];
  if (was?.stage !== is?.stage || was?.doubt !== is?.doubt || before.trust !== forecast.trust) return true;
  const ageMs = Math.abs(forecast.atMs - before.atMs);
  const leftMs = forecast.limit?.crossMsP50 ?? 0;
  const expectedMs = (before.limit?.crossMsP50 ?? 0) - ageMs;
  const hasMoved = leftMs < 0.6 * expectedMs || leftMs > 1.6 * expectedMs + minuteMs;
  return ageMs >= renewEveryMs(Math.min(leftMs, expectedMs + ageMs)) || (hasMoved && ageMs >= minuteMs / 2);
}

function failureOf({ type, entity }: ResourceTrack): string {
  if (type.name === 'memory') return entity.kind === 'node' ? 'node out of memory' : 'killed at its memory limit';
  return type.name === 'disk' ? 'disk full' : 'resource exhausted';
}

function predictionOf(track: ResourceTrack, forecast: Forecast): FailurePrediction[] {
  const { exhaustion, limit, atMs, entity, metric, model, trust, standsForMs } = forecast;
  const { outlook } = track.predictor;
  if (outlook?.state !== 'predicted' || exhaustion?.probability == null || limit === null) return [];
  const expectedInMs = [limit.crossMsP10 ?? 0, limit.crossMsP50 ?? 0, limit.crossMsP90 ?? 0] as const;
  return [
    {
      type: 'failure-prediction',
      ...(trust && { trust }),
      atMs,
      entity,
      how: failureOf(track),
      metric,
      // Beyond the band, so that a failure that comes late widens it.
      horizonMs: Math.max(5 * minuteMs, 2 * expectedInMs[2]),
      probability: exhaustion.probability,
      grade: gradeOf(outlook),
      expectedInMs,
      model,
      reasons: exhaustion.reasons,
      ...(standsForMs !== undefined && { standsForMs }),
    },
  ];
}
