import { loadFactorSchema } from '../../../config/units.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { durationText, entityDisplayName, percentText } from '../../../model/text.ts';
import type { ActiveForecast } from '../../../views/breaks-next/active.ts';
import { breaksNextLines } from '../../../views/breaks-next/text.ts';
import { type ForecastsView, forecastsView, otherForecasts } from '../../../views/forecasts.ts';
import { hanging } from '../../../views/plain-text.ts';
import { limitCrossingRangeText } from '../../../views/record-line.ts';
import { whatIfTexts } from '../../../views/risks/sentences.ts';
import { loadConfig } from '../../config-file.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  textLayoutOf,
  textOption,
  usageError,
} from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';
import { capacityPlanText } from './capacity-text.ts';
import { nodeGroupText } from './node-group-text.ts';

const rowsMax = 20;
const simulationTimeoutMs = 60_000;

export async function forecastCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const entity = args[0] ?? null;
  const load = textOption(options, 'load');
  const { data: factor } = loadFactorSchema.safeParse(load ?? '1x');
  if (factor === undefined) throw usageError('--load', t`"${load}" is not a factor`, t`such as 2x or 0.5x`);
  const query = new URLSearchParams({
    ...(entity !== null && { entity }),
    ...(load !== null && { load: String(factor), simulate: 'true' }),
  });
  const path = `/v1/forecasts${query.size === 0 ? '' : `?${query}`}`;
  const view = await readViewFromDaemonOrJournal(
    io,
    loadConfig(io),
    path,
    (knowledge) => forecastsView(knowledge, { nowMs: io.nowMs(), inventory: null, about: entity, loadFactor: factor }),
    load === null ? undefined : simulationTimeoutMs,
  );
  if (load !== null && view.capacity === undefined && view.whatIf === undefined)
    throw notFoundError(
      '--load',
      t`no capacity is planned for ${entity ?? t`anything`}`,
      t`start the agent, or play a captured cluster with homeostat chaos risks FILE`,
    );
  // `--load` asks about a hypothetical load, so omit the forecasts and failure predictions that were made for the
  // actual load.
  if (load !== null)
    printResult(io, { ...view, breaksNext: [], forecasts: [], predictions: [] }, (shown) =>
      [...whatIfParagraphs(shown, textLayoutOf(io).width), ...capacityTexts(shown)].join('\n\n'),
    );
  else
    printResult(io, view, (shown) =>
      forecastsText(shown, { columns: io.columns, width: textLayoutOf(io).width, isAll: options.all === true }),
    );
  return exitCodes.done;
}

function whatIfParagraphs({ whatIf }: ForecastsView, width: number): string[] {
  if (whatIf === undefined) return [];
  const { answer, details } = whatIfTexts(whatIf);
  return [answer, ...details].map((text) => hanging('', text, width).join('\n'));
}

interface ForecastLayout extends Pick<CliIo, 'columns'> {
  readonly width?: number;
  readonly isAll?: boolean;
}

/** What breaks next, then the forecast series and the capacity plans. */
export function forecastsText(view: ForecastsView, layout: ForecastLayout = {}): string {
  const { columns, width = Number.POSITIVE_INFINITY, isAll = false } = layout;
  // Scripts select columns of the table.
  if (columns !== undefined) return [seriesTable(view.forecasts, layout), ...capacityTexts(view)].join('\n\n');
  const shown = { width, rowsMax: isAll ? Number.POSITIVE_INFINITY : rowsMax, commandForAll: 'forecast --all' };
  const others = otherForecasts(view).length;
  const summary = t`Other series, forecast 1 h ahead: ${others}. List them with homeostat forecast --all`;
  return [
    breaksNextLines(view.breaksNext, shown, view.horizonMs).join('\n'),
    ...notWatchedTexts(view, width),
    ...(isAll && view.forecasts.length > 0 ? [seriesTable(view.forecasts, layout)] : []),
    ...(!isAll && others > 0 ? [hanging('', summary, width).join('\n')] : []),
    ...capacityTexts(view),
  ].join('\n\n');
}

function notWatchedTexts({ notWatched = [] }: ForecastsView, width: number): string[] {
  if (notWatched.length === 0) return [];
  return [[t`NOT WATCHED`, ...notWatched.flatMap(({ text }) => hanging('· ', text, width))].join('\n')];
}

function capacityTexts({ capacity = [], nodeGroups = [] }: ForecastsView): string[] {
  return [...capacity.map(capacityPlanText), ...nodeGroups.map(nodeGroupText)];
}

function seriesTable(forecasts: readonly ActiveForecast[], layout: ForecastLayout): string {
  if (forecasts.length === 0) return t`nothing is forecast now`;
  const head = [
    phrase('RESOURCE'),
    phrase('LIMIT IN'),
    phrase('80% BAND'),
    phrase('PAST ERROR'),
    phrase('COVERAGE'),
    phrase('MODEL'),
  ];
  return tableTextWithSelectedColumns(layout, head, forecasts.map(seriesRow));
}

function seriesRow(forecast: ActiveForecast): (string | null)[] {
  const { entity, metric, limit, ahead, stepMs, q50, pastErrorRatio, pastCoverageRatio, model } = forecast;
  const meets = ahead?.crossMsP50 == null ? t`later` : durationText(ahead.crossMsP50);
  const ratio = (value: number | null) => (value === null ? null : percentText(value));
  return [
    `${entityDisplayName(entity)} ${metric}`,
    limit === null ? t`no limit` : ahead === null ? t`not within ${durationText(stepMs * q50.length)}` : meets,
    ahead === null ? null : limitCrossingRangeText(ahead),
    ratio(pastErrorRatio),
    ratio(pastCoverageRatio),
    model,
  ];
}
