import { copyFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import {
  type CpuSample,
  collectServiceEvidence,
  rankLeads,
  rankSuspectServices,
  type ServiceEvidence,
  type ValuesByTraceEvidenceKind,
} from '../../agent/analyze/diagnose/traces/trace-blame.ts';
import { CallMap, traceSettleMs } from '../../agent/monitor/calls/call-map.ts';
import { parseLogSeverity } from '../../collectors/log-text.ts';
import type { LogLine, SpanRecord } from '../../model/observation.ts';
import { minuteMs } from '../../model/time.ts';
import { isTopSuspectCorrect, readRootCauseLabels, writeSuspects } from './fault-types.ts';
import { cellToNumber, readCsvRows, readInputText, readJsonInput } from './input.ts';
import { type AccuracyTask, UnusableInputError } from './task.ts';
import { learnEvidenceWeights, unitEvidenceWeights } from './train/conditional-logit.ts';

/** Faults in the Train Ticket application: finds the root-cause service from one faulty and one fault-free minute. */
export const task: AccuracyTask = {
  name: 'nezha-tt',
  async run(rootDir, outDir) {
    const { usual, faults } = readMinutes(rootDir);
    const suspects = faults.map(
      ({ name, day, minute }) => [name, leadsOf(collectEvidence(usual.get(day)!, minute))] as const,
    );
    return [writeSuspects(path.join(outDir, 'nezha-tt.json'), suspects)];
  },
  async heldOut({ dataDir, predictionsDir }) {
    const cases = labelledRootCauseCases(dataDir);
    const folds = [...new Set(cases.map(({ fold }) => fold))];
    const learned = new Map(
      folds.map((left) => [left, learnEvidenceWeights(cases.filter(({ fold }) => fold !== left))]),
    );
    const write = (file: string, weightsOf: (fold: string) => ValuesByTraceEvidenceKind | undefined) =>
      writeSuspects(
        path.join(predictionsDir, file),
        cases.map(({ name, accused, fold }) => [name, rankSuspects(accused, weightsOf(fold))]),
      );
    const heldOut = write('nezha-tt.json', (fold) => learned.get(fold));
    copyFileSync(heldOut, path.join(predictionsDir, 'nezha-tt-normal.json'));
    write('fitted/nezha-tt-normal.json', () => undefined);
    const labels = cases
      .filter(({ sort }) => !sort.startsWith('halves'))
      .map(({ name, fold, culprits }) => [name, { services: culprits, fault: fold, group: culprits.join() }]);
    for (const dir of ['', 'fitted'])
      writeFileSync(path.join(predictionsDir, dir, 'nezha-tt-labels.json'), JSON.stringify(Object.fromEntries(labels)));
    const tally = (weightsOf: (fold: string) => ValuesByTraceEvidenceKind | undefined, rank = rankSuspects) =>
      [...Map.groupBy(cases, ({ sort }) => sort)]
        .map(([sort, some]) => {
          const right = some.filter(({ accused, fold, culprits }) =>
            isTopSuspectCorrect(rank(accused, weightsOf(fold)), culprits),
          );
          return `${right.length} of ${some.length} ${sort}`;
        })
        .join(', ');
    return [
      ...[...learned].map(([fold, weights]) => `Without ${fold}: ${formatEvidenceWeights(weights)}.`),
      `Right, held out: ${tally((fold) => learned.get(fold))}.`,
      `Fitted: ${tally(() => undefined)}.`,
      `With nothing learned: ${tally(() => unitEvidenceWeights)}.`,
      `With the suspects of exceptions, fitted: ${tally(() => undefined, leadsOf)}.`,
    ];
  },
};

const rankSuspects = (accused: readonly ServiceEvidence[], weights?: ValuesByTraceEvidenceKind) =>
  rankSuspectServices(accused, weights).map(({ service }) => service);

const leadsOf = (accused: readonly ServiceEvidence[]) => rankLeads(accused).map(({ service }) => service);

export function formatEvidenceWeights(weights: ValuesByTraceEvidenceKind): string {
  return Object.entries(weights)
    .map(([kind, weight]) => `${kind}: ${Number(weight.toFixed(2))}`)
    .join(', ');
}

/**
 * Returns the faults and derived normal cases, since the data set has none. Each fault-free minute is compared with the
 * other, and each faulty minute, without the traces through the root cause, with both. Such a case is in the same fold
 * as its fault. Every case is repeated with half of the traces, to show how little evidence a fault leaves in a rarely
 * called service.
 */
export function labelledRootCauseCases(rootDir: string) {
  const { usual, faults } = readMinutes(rootDir);
  const labels = readRootCauseLabels(rootDir, 'nezha-tt');
  const normalCases = (name: string, fold: string, minute: Minute) =>
    [...usual]
      .filter(([, before]) => before !== minute)
      .map(([day, before]) => ({ name: `${name} after ${day}`, fold, before, minute, culprits: [] }));
  const whole = [
    ...faults.flatMap(({ name, day, minute }) => {
      const { fault: fold = 'no label', services: culprits = [] } = labels[name] ?? {};
      const fault = { name, fold, before: usual.get(day)!, minute, culprits };
      return [fault, ...normalCases(`the rest of ${name}`, fold, without(culprits, minute))];
    }),
    ...[...usual].flatMap(([day, minute]) => normalCases(day, 'the fault-free minutes', minute)),
  ];
  return whole.flatMap(({ name, before, minute, ...truth }) => {
    const sort = truth.culprits.length > 0 ? 'faults' : 'normal cases';
    const halves = [0, 1].map((which) => ({
      ...truth,
      name: `${name}, half ${which}`,
      sort: `halves of ${sort}`,
      accused: collectEvidence(half(before, which), half(minute, which)),
    }));
    return [{ ...truth, name, sort, accused: collectEvidence(before, minute) }, ...halves];
  });
}

/** Keeps every second trace. */
function half(minute: Minute, which: number): Minute {
  const traces = [...Map.groupBy(minute.spans, ({ trace }) => trace).values()];
  return { ...minute, spans: traces.filter((_, at) => at % 2 === which).flat() };
}

function without(services: readonly string[], minute: Minute): Minute {
  const touched = new Set(minute.spans.filter(({ entity }) => services.includes(entity.id)).map(({ trace }) => trace));
  const cpu = new Map([...minute.cpu].filter(([service]) => !services.includes(service)));
  return { ...minute, cpu, spans: minute.spans.filter(({ trace }) => !touched.has(trace)) };
}

function readMinutes(rootDir: string) {
  const dir = path.join(rootDir, 'nezha-tt', 'input');
  const targets = Object.entries(readJsonInput(path.join(dir, 'targets.json'), targetsSchema));
  const days = [...new Set(targets.map(([, { day }]) => day))];
  const baselineOf = (day: string): Minute => ({
    ...readPeriod(path.join(dir, `normal.${day}`)),
    atMs: 60 * minuteMs,
    cpu: new Map(),
  });
  return {
    usual: new Map(days.map((day) => [day, baselineOf(day)])),
    faults: targets.map(([name, { day, window_start_unix }]) => {
      const stem = path.join(dir, 'cases', name);
      const minute = { ...readPeriod(stem), atMs: 1000 * window_start_unix, cpu: readCpu(`${stem}.metrics.csv`) };
      return { name, day, minute };
    }),
  };
}

/** Feeds both minutes into the agent's call map, with its normal limits, and queries it as the agent does. */
function collectEvidence(baseline: Period, now: Minute): ServiceEvidence[] {
  const { atMs, cpu } = now;
  const calls = new CallMap();
  for (const [{ spans, logs }, countedAtMs] of [
    [baseline, atMs - 4 * minuteMs],
    [now, atMs],
  ] as const) {
    for (const line of logs) calls.traced.addLine(line, countedAtMs - traceSettleMs);
    for (const span of spans) calls.take(span, span.place!, countedAtMs - traceSettleMs);
    calls.tick(countedAtMs);
    calls.tick(countedAtMs + minuteMs);
  }
  return collectServiceEvidence({
    traced: calls.traced,
    sinceMs: atMs - minuteMs,
    cpuOf: (service) => cpu.get(service) ?? [],
  });
}

type Span = SpanRecord & { readonly trace: string | undefined };

interface Period {
  readonly spans: readonly Span[];
  readonly logs: readonly LogLine[];
}

interface Minute extends Period {
  readonly atMs: number;
  readonly cpu: ReadonlyMap<string, readonly CpuSample[]>;
}

const originOf = (service: string) => ({ source: 'otlp', entity: { kind: 'workload', id: service } }) as const;

const id = z.union([z.number(), z.string()]);
const logLine = z
  .string()
  .transform((line, context) => {
    try {
      return JSON.parse(line) as unknown;
    } catch {
      context.addIssue('not JSON');
      return z.NEVER;
    }
  })
  .pipe(z.tuple([z.number(), z.string(), id, id, z.string()]));

const targetsSchema = z.record(z.string(), z.object({ day: z.string(), window_start_unix: z.number() }));

function readPeriod(stem: string): Period {
  return { spans: readSpans(`${stem}.trace.csv`), logs: readLogs(`${stem}.log.jsonl`) };
}

function readSpans(file: string): Span[] {
  const [header, ...rows] = readCsvRows(file);
  const at = (name: string) => header?.indexOf(name) ?? -1;
  const [id, parent, service, operation, duration] = [
    at('span'),
    at('parent'),
    at('service'),
    at('operation'),
    at('duration_us'),
  ];
  if (Math.min(id, parent, service, operation, duration) < 0) {
    throw new UnusableInputError(`${file}:1: the header has to name span, parent, service, operation and duration_us`);
  }
  const serviceOf = new Map(rows.map((row) => [row[id], row[service]]));
  const spans = rows.map(
    (row): Span => ({
      kind: 'span',
      trace: row[at('trace')],
      ...originOf(row[service] ?? ''),
      observedAtMs: 0,
      name: row[operation] ?? '',
      // Indexed from the end of the row, because an operation name may contain commas.
      durationMs: cellToNumber(row.at(duration - header!.length)) / 1000,
      failed: false,
      calls: null,
      place: {
        spanId: row[id]!,
        parentId: row[parent] ?? null,
        isEntry: serviceOf.get(row[parent]) !== row[service],
        service: row[service] ?? null,
      },
    }),
  );
  return spans.filter((span) => Number.isFinite(span.durationMs));
}

/** Reads lines of the form `[us, service, trace, span, message]` and skips all others. */
function readLogs(file: string): LogLine[] {
  return readInputText(file)
    .split('\n')
    .flatMap((line): LogLine[] => {
      const parsed = logLine.safeParse(line);
      if (!parsed.success) return [];
      const [atUs, service, trace, span, text] = parsed.data;
      const within = { traceId: String(trace), spanId: String(span) };
      return [
        {
          kind: 'log',
          ...originOf(service),
          observedAtMs: Math.floor(atUs / 1000),
          severity: parseLogSeverity(text),
          text,
          within,
        },
      ];
    });
}

function readCpu(file: string): Map<string, CpuSample[]> {
  const [header, ...rows] = readCsvRows(file);
  const [service, stamp, use] = ['service', 'timestamp', 'CpuUsageRate(%)'].map((name) => header?.indexOf(name) ?? -1);
  const samples = rows.map((row) => ({
    of: row[service!] ?? '',
    atMs: 1000 * cellToNumber(row[stamp!]),
    ratio: cellToNumber(row[use!]) / 100,
  }));
  return Map.groupBy(
    samples.filter(({ atMs, ratio }) => Number.isFinite(atMs + ratio)),
    ({ of }) => of,
  );
}
