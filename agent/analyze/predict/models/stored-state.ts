import { z } from 'zod';
import { baselinePeriods } from '../../../../model/incidents/signal-numbers.ts';
import { createForecastScoreboard, scoredForecastMinutesAhead } from './scoreboard.ts';
import { seasonalBaselineKinds } from './season-selection.ts';
import type { SeriesModels } from './series-models.ts';
import { minuteHistoryValues } from './step-history.ts';

/** Format version; a state with a different one is ignored. */
const layout = 1;

const finite = z.number();
const perDistance = z.array(finite).length(scoredForecastMinutesAhead.length);
const board = z.object({
  scored: finite,
  errorSum: perDistance,
  weight: perDistance,
  residuals: z.array(z.array(finite)).length(scoredForecastMinutesAhead.length),
});
const lineage = z.object({
  version: finite,
  fittedAtMs: finite,
  dataFromMs: finite.nullable(),
  dataToMs: finite.nullable(),
  samples: finite,
  parameters: z.record(z.string(), finite),
  backtestRatio: finite.nullable(),
});
const seasonScore = z.object({ ofTurn: finite, ofLate: finite, scored: finite });
const schema = z.object({
  layout: z.literal(layout),
  endStep: finite,
  measuredRatio: finite,
  startedAtMs: finite,
  scatter: finite,
  values: z.array(finite),
  boards: z.record(z.string(), board),
  fits: z.record(
    z.string(),
    z.object({ coefficients: z.array(finite), parameters: z.record(z.string(), finite), lineage }),
  ),
  // States written by earlier versions lack the next three fields.
  gaps: z.array(z.tuple([finite, finite])).default([]),
  observedFromStep: finite.optional(),
  season: z
    .object({ serving: z.enum(baselinePeriods), standings: z.record(z.enum(seasonalBaselineKinds), seasonScore) })
    .optional(),
  bands: z.object({ miss: perDistance, inside: finite, count: finite, errorSum: finite, sizeSum: finite }),
});

/** Serializes what the models of one series have learned. Forecasts that are not yet scored are left out. */
export function serializeForecastModels(models: SeriesModels): string {
  const { history, boards, fits, bands, scatter, startedAtMs } = models;
  const short = (value: number) => Number(value.toPrecision(6));
  const state: z.infer<typeof schema> = {
    layout,
    endStep: history.endStep,
    measuredRatio: history.measuredRatio,
    gaps: history.gaps,
    observedFromStep: history.observedFromStep,
    startedAtMs,
    scatter,
    values: [...minuteHistoryValues(history)].map(short),
    boards: Object.fromEntries(
      [...boards].map(([name, { scored, errorSum, weight, residuals }]) => {
        const stored = { scored, errorSum: [...errorSum], weight: [...weight] };
        return [name, { ...stored, residuals: residuals.map((row) => row.map(short)) }];
      }),
    ),
    fits: Object.fromEntries(
      [...fits].map(([name, { fit, lineage: line }]) => [name, { ...fit, lineage: line } as never]),
    ),
    season: { serving: models.season.serving, standings: models.season.standings },
    bands: {
      miss: [...bands.miss],
      inside: bands.inside,
      count: bands.count,
      errorSum: bands.errorSum,
      sizeSum: bands.sizeSum,
    },
  };
  return JSON.stringify(state);
}

/**
 * Restores what an earlier process had learned. An unreadable state is ignored.
 * @returns whether the state was restored
 */
export function restoreForecastModels(models: SeriesModels, text: string): boolean {
  const state = parsed(text);
  if (state === null) return false;
  const { history } = models;
  history.values = new Float64Array(Math.max(128, 2 * state.values.length));
  history.values.set(state.values);
  history.length = state.values.length;
  history.endStep = state.endStep;
  history.measuredRatio = state.measuredRatio;
  history.gaps = state.gaps;
  history.observedFromStep = state.observedFromStep ?? state.endStep + 1;
  models.scatter = state.scatter;
  if (models.startedAtMs > state.startedAtMs) history.length = 0;
  for (const [name, stored] of Object.entries(state.boards)) {
    const fresh = models.boards.get(name) ?? createForecastScoreboard();
    fresh.scored = stored.scored;
    fresh.errorSum.set(stored.errorSum);
    fresh.weight.set(stored.weight);
    for (const [i, row] of stored.residuals.entries()) fresh.residuals[i] = row;
  }
  for (const [name, { lineage: line, ...fit }] of Object.entries(state.fits))
    models.fits.set(name, { fit, lineage: line });
  if (state.season !== undefined) {
    models.season.serving = state.season.serving;
    for (const name of seasonalBaselineKinds)
      Object.assign(models.season.standings[name], state.season.standings[name]);
  }
  const { miss, ...sums } = state.bands;
  models.bands.miss.set(miss);
  Object.assign(models.bands, sums);
  return true;
}

/**
 * The observed minutes of a stored state: `values` as the models see them, and `measured` with null for filled-in gaps.
 */
export function readStoredMinutes(text: string) {
  const state = parsed(text);
  if (state?.observedFromStep === undefined) return null;
  const firstStep = Math.max(state.observedFromStep, state.endStep + 1 - state.values.length);
  const values = state.values.slice(state.values.length - (state.endStep + 1 - firstStep));
  const measured: (number | null)[] = [...values];
  for (const [from, to] of state.gaps)
    measured.fill(null, Math.max(0, from - firstStep), Math.max(0, to + 1 - firstStep));
  return { firstStep, values, measured };
}

function parsed(text: string): z.infer<typeof schema> | null {
  try {
    const { success, data } = schema.safeParse(JSON.parse(text));
    return success ? data : null;
  } catch {
    return null;
  }
}
