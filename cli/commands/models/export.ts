import { existsSync } from 'node:fs';
import { setImmediate as drained } from 'node:timers/promises';
import type { Config } from '../../../config/config.ts';
import type { CustomModelEntry } from '../../../config/models.ts';
import { stateFiles } from '../../../config/state-files.ts';
import { t } from '../../../model/messages/language.ts';
import { readKnowledgeFromStateDir } from '../../../stores/journal-file.ts';
import { openSqliteModelStore } from '../../../stores/model-store-sqlite.ts';
import { loadModelStatesFromPostgres } from '../../../stores/postgres/models.ts';
import { recallSince } from '../../../views/agent-api.ts';
import { failureTrainingData, forecastTrainingData, type TrainingCell } from '../../../views/training-data.ts';
import { loadConfig } from '../../config-file.ts';
import { withDatabase } from '../../database.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  textOption,
  usageError,
  wholeNumberOption,
} from '../../io.ts';
import { withJournalFile } from '../../journal.ts';
import { sinceOptionStartMs } from '../../since.ts';

const minutesMax = 10_080;

/** `homeostat models export`: CSV, or one JSON object per line. */
export async function exportTrainingData(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const { task, ...layout } = layoutOf(config, args[0], options);
  const source = {
    sinceMs: sinceOptionStartMs(io, options),
    knowledge: withJournalFile(config, (stateDir) =>
      recallSince(readKnowledgeFromStateDir(stateDir), sinceOptionStartMs(io, options)),
    ),
    learned: await loadModelState(config),
  };
  const { columns, rows } = task === 'forecast' ? forecastTrainingData(source, layout) : failureTrainingData(source);
  let count = 0;
  for (const row of rows) {
    if (count === 0 && !io.json) io.out(columns.join(','));
    io.out(
      io.json
        ? JSON.stringify(Object.fromEntries(columns.map((name, i) => [name, row[i]])))
        : row.map(csvCell).join(','),
    );
    if (++count % 1_000 === 0) await drained();
  }
  if (count > 0) return exitCodes.done;
  const hint =
    task === 'forecast'
      ? t`a series needs over ${layout.minutes} min of history, which is stored every 15 min; see homeostat models ls`
      : t`samples need 30 min of node temperatures, disk errors or network errors`;
  throw notFoundError('models export', t`there is no training data for this selection`, hint);
}

/**
 * Returns the export settings (task, input window, metrics). They come from the named custom model's configuration, or
 * else from the command line.
 */
function layoutOf({ models }: Config, name: string | undefined, options: CliOptions) {
  const entry: CustomModelEntry | undefined = models.find((one) => one.name === name);
  if (name !== undefined && entry === undefined)
    throw notFoundError(
      '[name]',
      t`there is no entry ${name} under \`models\``,
      models.map((one) => one.name).join(', ') || null,
    );
  const refuse = (names: readonly string[], message: string) => {
    const given = names.find((option) => options[option] !== undefined);
    if (given !== undefined) throw usageError(`--${given}`, message, t`remove --${given}`);
  };
  if (entry !== undefined) refuse(['task', 'minutes', 'metric'], t`this is set by the entry under \`models\``);
  const task = entry?.task ?? textOption(options, 'task');
  if (task !== 'forecast' && task !== 'failure')
    throw usageError('--task', t`name an entry of \`models\`, or a task`, '--task forecast | --task failure');
  if (task === 'failure') refuse(['minutes', 'metric', 'series', 'stride'], t`this applies to forecasts only`);
  const inRange = (option: string, fallback: number) => {
    const value = wholeNumberOption(options, option, fallback);
    if (value >= 1 && value <= minutesMax) return value;
    throw usageError(`--${option}`, t`${value} is not between 1 and ${minutesMax}`);
  };
  const metric = textOption(options, 'metric');
  const { minutes, metrics } =
    entry?.task === 'forecast'
      ? entry
      : { minutes: inRange('minutes', 60), metrics: metric === null ? undefined : [metric] };
  return { task, minutes, metrics, series: textOption(options, 'series'), stride: inRange('stride', 1) };
}

async function loadModelState(config: Config): Promise<ReadonlyMap<string, string>> {
  if (config.store) return withDatabase(config, ({ query }, agent) => loadModelStatesFromPostgres(query, agent));
  const { models: file } = stateFiles(config.stateDir);
  if (!existsSync(file)) return new Map();
  const store = openSqliteModelStore(file, (message) => {
    throw new CliError(exitCodes.failed, { code: 'JOURNAL_IO', message, where: file, hint: 'homeostat doctor' });
  });
  try {
    return store.load();
  } finally {
    store.close();
  }
}

function csvCell(cell: TrainingCell): string {
  const text = String(cell ?? '');
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
