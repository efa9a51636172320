import { phrase, t, term } from '../../../model/messages/language.ts';
import type { ModelCard, ModelContender } from '../../../model/prediction/model-card.ts';
import { escapeForDisplay, isoTime, percentText } from '../../../model/text.ts';
import { type ModelsView, modelsView } from '../../../views/models.ts';
import { loadConfig } from '../../config-file.ts';
import { sendDaemonCommand } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, notFoundError, printResult, requiredOption } from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

/** `homeostat models ls`: lists the active model of each series, or all candidate models of the given series. */
export async function listModels(io: CliIo, args: readonly string[]): Promise<number> {
  const series = args[0] ?? null;
  const path = `/v1/models${series === null ? '' : `?series=${encodeURIComponent(series)}`}`;
  const view = await readViewFromDaemonOrJournal(io, loadConfig(io), path, (knowledge) =>
    modelsView(knowledge, series),
  );
  if (series !== null && view.models.length === 0) {
    throw notFoundError(
      '<series>',
      t`there are no candidate models for ${series}`,
      t`homeostat models ls names the series`,
    );
  }
  printResult(io, view, (shown) =>
    [series === null ? modelsText(io, shown) : contendersText(io, shown), ...customModelLines(io, shown)].join('\n'),
  );
  return exitCodes.done;
}

/** `homeostat models pin`. The model name `auto` unpins, so that the best model is selected again. */
export function pinModel(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const [series, model] = args as readonly [string, string];
  const why = requiredOption(options, 'why');
  return model === 'auto'
    ? sendAndPrint(io, '/v1/models/unpin', { series, why })
    : sendAndPrint(io, '/v1/models/pin', { series, model, why });
}

export function rollBackModel(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  return sendAndPrint(io, '/v1/models/rollback', { series: args[0]!, why: requiredOption(options, 'why') });
}

async function sendAndPrint(io: CliIo, path: string, body: object): Promise<number> {
  const { message } = await sendDaemonCommand(loadConfig(io), path, body);
  printResult(io, { message }, () => message);
  return exitCodes.done;
}

const changesShown = 20;

function modelsText(io: CliIo, { models, changes }: ModelsView): string {
  if (models.length === 0) return t`the model registry is empty: no model has been active long enough`;
  const table = tableTextWithSelectedColumns(
    io,
    [
      phrase('TASK'),
      phrase('SERIES'),
      phrase('ACTIVE MODEL'),
      phrase('ERROR'),
      phrase('VS NAIVE'),
      phrase('BACK-TEST'),
      phrase('PINNED'),
      phrase('DRIFTS'),
    ],
    models.map(modelRow),
  );
  return [table, ...changeLines(changes)].join('\n');
}

function modelRow(card: ModelCard): (string | number | null)[] {
  const { task, series, champion, pinned, drifts, contenders } = card;
  const serving = contenders.find(({ model }) => model === champion);
  return [term(task), series, champion, ...scoreCells(serving), pinned ? t`yes` : t`no`, drifts];
}

function contendersText(io: CliIo, { models, changes }: ModelsView): string {
  const tables = models.map(({ series, task, champion, pinned, former, contenders }) => {
    const rows = contenders.map((one) => [
      one.model,
      term(one.state),
      one.scored,
      ...scoreCells(one),
      lineageText(one.lineage),
    ]);
    const head = t`${term(task)} ${series}: ${champion}${pinned ? t` (pinned)` : ''}, before it ${former ?? t`none`}`;
    return [
      head,
      tableTextWithSelectedColumns(
        io,
        [
          phrase('MODEL'),
          phrase('STATE'),
          phrase('SCORED'),
          phrase('ERROR'),
          phrase('VS NAIVE'),
          phrase('BACK-TEST'),
          phrase('FITTED'),
        ],
        rows,
      ),
    ].join('\n');
  });
  return [...tables, ...changeLines(changes)].join('\n');
}

/** Lists the source of each loaded version of a custom model. `--columns` applies only to the main table. */
function customModelLines(io: CliIo, { own = [] }: ModelsView): string[] {
  const rows = own.flatMap(({ loaded }) =>
    loaded.map(({ model, sha256, registry, overwrittenBy, score }) => [
      model,
      registry === null ? t`the file` : t`${registry.model} version ${registry.version}`,
      registry?.runId ?? null,
      sha256.slice(0, 16),
      term(score.verdict) + (overwrittenBy ? t` (overwritten in the registry)` : ''),
      `${score.serves}/${score.series}`,
    ]),
  );
  const headings = [
    phrase('MODEL'),
    phrase('SOURCE'),
    phrase('RUN'),
    'SHA-256',
    phrase('VERDICT'),
    phrase('SERIES SERVED'),
  ];
  const invalid = own.flatMap(({ name, invalid: one }) => {
    const source = one?.registry ? t`${one.registry.model} version ${one.registry.version}` : t`the file`;
    return one === null ? [] : `  ${name}: ${t`${source} was not loaded: ${escapeForDisplay(one.detail, 500)}`}`;
  });
  return [
    ...(rows.length === 0 ? [] : ['', tableTextWithSelectedColumns({ ...io, columns: undefined }, headings, rows)]),
    ...invalid,
  ];
}

function scoreCells(one: ModelContender | undefined): (string | null)[] {
  const percent = (ratio: number | null | undefined) => (ratio == null ? null : percentText(ratio));
  return [percent(one?.errorRatio), percent(one?.skillRatio), percent(one?.lineage?.backtestRatio)];
}

function lineageText(lineage: ModelContender['lineage']): string | null {
  if (lineage === null) return null;
  const { version, fittedAtMs, samples, parameters } = lineage;
  const values = Object.entries(parameters).map(([name, value]) => `${name} ${value}`);
  const when = fittedAtMs === null ? t`built in` : t`${isoTime(fittedAtMs)}, ${samples} samples`;
  return `v${version} ${when}${values.length === 0 ? '' : `, ${values.join(' ')}`}`;
}

function changeLines(changes: ModelsView['changes']): string[] {
  return changes.slice(-changesShown).map(({ atMs, series, change, from, to, person, why }) => {
    const by = person === null ? '' : t` by ${person.id}`;
    return `  ${isoTime(atMs)} ${series}: ${term(change)}${by}, ${from ?? t`none`} -> ${to}: ${why}`;
  });
}
