import path from 'node:path';
import * as z from 'zod';
import { backtestDiagnose } from '../../agent/analyze/backtest/diagnose.ts';
import { callFlowRankingSettings } from '../../agent/analyze/diagnose/traces/call-flow.ts';
import { isTopSuspectCorrect, readRootCauseLabels, writeSuspects } from './fault-types.ts';
import { chooseLeaveOneOut } from './folds.ts';
import { cellToNumber, readCsvRows, readJsonInput } from './input.ts';
import { type AccuracyTask, UnusableInputError } from './task.ts';

/** PetShop: finds the node of a call graph that caused the alert, if any. */
export const task: AccuracyTask = {
  name: 'petshop',
  async run(rootDir, outDir) {
    const write = (file: string, visible: VisibleMetrics) =>
      writeSuspects(
        path.join(outDir, file),
        readCases(rootDir, visible).map(({ name, blame }) => [name, blame(callFlowRankingSettings)]),
      );
    return [write('petshop.json', 'alerted'), write('petshop-all-metrics.json', 'all')];
  },
  async heldOut({ dataDir, predictionsDir }) {
    const labels = readRootCauseLabels(dataDir, 'petshop');
    const cases = readCases(dataDir, 'alerted');
    const rightOf = (settings: typeof callFlowRankingSettings, some: readonly string[]) =>
      cases.filter(
        ({ name, metric, blame }) =>
          some.includes(metric) && isTopSuspectCorrect(blame(settings), labels[name]?.services ?? []),
      ).length;
    // The metric that alerted is the type of the fault.
    const folds = [...new Set(cases.map(({ metric }) => metric))];
    const chosen = chooseLeaveOneOut(folds, candidates, rightOf);
    const settingsOf = (metric: string) => chosen[folds.indexOf(metric)]!;
    writeSuspects(
      path.join(predictionsDir, 'petshop.json'),
      cases.map(({ name, metric, blame }) => [name, blame(settingsOf(metric))]),
    );
    const windows = readCases(dataDir, 'alerted', allNormalWindows);
    const silent = (settings: typeof settingsOf) =>
      windows.filter(({ metric, blame }) => blame(settings(metric)).length === 0).length;
    return [
      ...folds.map((fold) => `Without ${fold}: a margin of ${settingsOf(fold).leastTimesUsual}.`),
      `Of all ${windows.length} stretches from the first normal case to the last it is silent in ${silent(settingsOf)} held out, in ${silent(() => callFlowRankingSettings)} fitted.`,
    ];
  },
};

const candidates = [1, 2, 4].map((leastTimesUsual) => ({ leastTimesUsual }));

/** The agent analyzes the metric that alerted; `homeostat backtest diagnose` does not know which one that was. */
type VisibleMetrics = 'alerted' | 'all';
type Targets = [name: string, z.infer<typeof targetsSchema>[string]][];

/** The normal cases are a few windows of the normal recording. This adds the windows between them, without overlap. */
function allNormalWindows(targets: Targets): Targets {
  const normalCases = targets.flatMap(([, target]) =>
    target.case_rows ? { ...target, case_rows: target.case_rows } : [],
  );
  return [...Map.groupBy(normalCases, ({ metric }) => metric).values()].flatMap((own) => {
    const [first, last] = own[0]!.case_rows;
    const rows = last - first + 1;
    return Array.from({ length: (own.at(-1)!.case_rows[1] + 1 - first) / rows }, (_, i): Targets[number] => [
      `stretch ${i}`,
      { ...own[0]!, case_rows: [first + i * rows, last + i * rows] },
    ]);
  });
}

function readCases(rootDir: string, visible: VisibleMetrics, pick = (targets: Targets) => targets) {
  const dir = path.join(rootDir, 'petshop', 'input');
  const calls = readCalls(path.join(dir, 'graph.csv'));
  const baseline = readTable(path.join(dir, 'normal.csv'));
  return pick(Object.entries(readJsonInput(path.join(dir, 'targets.json'), targetsSchema))).map(([name, target]) => {
    const now = target.case_rows === undefined ? readTable(path.join(dir, 'cases', `${name}.csv`)) : baseline;
    const before = rowsOf(baseline, target.normal_rows);
    const after = rowsOf(now, target.case_rows);
    const services = new Map<string, Map<string, number[]>>();
    for (const column of new Set([...baseline.columns, ...now.columns])) {
      const [node, metric, statistic] = column.split('\u0000') as [string, string, string];
      const isCount = metric === 'requests' && statistic === 'Sum';
      if (visible === 'alerted' && !isCount && (metric !== target.metric || statistic !== target.agg)) continue;
      const metrics = services.get(node) ?? new Map<string, number[]>();
      services.set(node, metrics);
      const values = [...valuesOf(baseline, before, column), ...valuesOf(now, after, column)];
      metrics.set(isCount ? 'requests' : `${metric}_${statistic}`, values);
    }
    const rows = before.length + after.length;
    const incident = { services, rows, startRow: before.length, calls, alerting: target.node };
    const blame = (settings: typeof callFlowRankingSettings) =>
      backtestDiagnose(incident, settings).suspects.map(({ service }) => service);
    return { name, metric: target.metric, blame };
  });
}

function rowsOf({ rows }: Table, span: readonly [number, number] | undefined): Table['rows'] {
  return span === undefined ? rows : rows.slice(span[0], span[1] + 1);
}

function valuesOf({ columns }: Table, rows: Table['rows'], column: string): number[] {
  const at = columns.indexOf(column);
  return rows.map((row) => (at < 0 ? Number.NaN : row[at]!));
}

/** First and last row, counted from 0, in the normal table; absent = all of it. */
const span = z.tuple([z.int().min(0), z.int().min(0)]);
const targetsSchema = z.record(
  z.string(),
  z.object({
    node: z.string(),
    metric: z.string(),
    agg: z.string(),
    normal_rows: span.optional(),
    case_rows: span.optional(),
  }),
);

/** Three header rows (node, metric, statistic), one row naming the index, then a row per five minutes. */
interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly number[])[];
}

const columnName = (...parts: readonly (string | undefined)[]) => parts.join('\u0000');

function readTable(file: string): Table {
  const [nodes, metrics, statistics, ...rest] = readCsvRows(file);
  if (nodes === undefined || metrics === undefined || statistics === undefined) {
    throw new UnusableInputError(`${file}:1: three header rows are needed: node, metric, statistic`);
  }
  const columns = nodes.slice(1).map((node, i) => columnName(node, metrics[i + 1], statistics[i + 1]));
  const rows = rest.filter((row) => row.slice(1).some((cell) => cell !== ''));
  return { columns, rows: rows.map((row) => row.slice(1).map(cellToNumber)) };
}

function readCalls(file: string): Map<string, string[]> {
  const [header, ...rows] = readCsvRows(file);
  const callees = header?.slice(1) ?? [];
  return new Map(rows.map(([caller, ...marks]) => [caller!, callees.filter((_, i) => cellToNumber(marks[i]) > 0)]));
}
