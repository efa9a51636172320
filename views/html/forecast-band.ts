import type { Forecast } from '../../model/prediction/forecast.ts';
import type { ForecastBandPoint } from './line-chart.ts';

/**
 * The points of a forecast's band on a chart. The band starts at the value measured when the forecast was made, and
 * ends where the limit is expected to be reached.
 */
export function forecastBand(value: number, { atMs, limit }: Forecast): ForecastBandPoint[] {
  if (limit === null) return [];
  const { crossMsP10, crossMsP50, crossMsP90 } = limit;
  if (crossMsP10 === null || crossMsP50 === null || crossMsP90 === null) return [];
  const at = (inMs: number): ForecastBandPoint => {
    const reached = (crossMs: number) => value + (limit.value - value) * Math.min(1, inMs / (crossMs || 1));
    return {
      at: atMs + inMs,
      low: reached(Math.max(crossMsP10, crossMsP90)),
      middle: reached(crossMsP50),
      high: reached(Math.min(crossMsP10, crossMsP90)),
    };
  };
  return [0, crossMsP10, crossMsP50, crossMsP90].toSorted((a, b) => a - b).map(at);
}
