import { copyFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import {
  type Accused,
  accusedIn,
  type ByKind,
  blameServices,
  type CpuSample,
} from '../../agent/analyze/rootcause/trace-blame.ts';
import { CallMap, settleMs } from '../../agent/monitor/calls/call-map.ts';
import { severityOf } from '../../collectors/log-text.ts';
import type { LogLine, SpanRecord } from '../../model/observation.ts';
import { isRight, readLabels, writeBlamed } from './fault-types.ts';
import { cellToNumber, readCsvRows, readInputText, readJson } from './input.ts';
import { type AccuracyTask, UnusableInput } from './task.ts';
import { atFaceValue, learnWeights } from './train/conditional-logit.ts';

/** Faults in a train-ticket application: which service is to blame, from one faulty and one fault-free minute. */
export const task: AccuracyTask = {
  name: 'nezha-tt',
  async run(rootDir, outDir) {
    const { usual, faults } = readMinutes(rootDir);
    const blamed = faults.map(({ name, day, minute }) => [name, blame(play(usual.get(day)!, minute))] as const);
    return [writeBlamed(path.join(outDir, 'nezha-tt.json'), blamed)];
  },
  async heldOut({ dataDir, predictionsDir }) {
    const cases = labelledCases(dataDir);
    const folds = [...new Set(cases.map(({ fold }) => fold))];
    const learned = new Map(folds.map((left) => [left, learnWeights(cases.filter(({ fold }) => fold !== left))]));
    const write = (file: string, weightsOf: (fold: string) => ByKind | undefined) =>
      writeBlamed(
        path.join(predictionsDir, file),
        cases.map(({ name, accused, fold }) => [name, blame(accused, weightsOf(fold))]),
      );
    const heldOut = write('nezha-tt.json', (fold) => learned.get(fold));
    copyFileSync(heldOut, path.join(predictionsDir, 'nezha-tt-normal.json'));
    write('fitted/nezha-tt-normal.json', () => undefined);
    const labels = cases
      .filter(({ sort }) => !sort.startsWith('halves'))
      .map(({ name, fold, culprits }) => [name, { services: culprits, fault: fold, group: culprits.join() }]);
    for (const dir of ['', 'fitted'])
      writeFileSync(path.join(predictionsDir, dir, 'nezha-tt-labels.json'), JSON.stringify(Object.fromEntries(labels)));
    const tally = (weightsOf: (fold: string) => ByKind | undefined) =>
      [...Map.groupBy(cases, ({ sort }) => sort)]
        .map(([sort, some]) => {
          const right = some.filter(({ accused, fold, culprits }) =>
            isRight(blame(accused, weightsOf(fold)), culprits),
          );
          return `${right.length} of ${some.length} ${sort}`;
        })
        .join(', ');
    return [
      ...[...learned].map(([fold, weights]) => `Without ${fold}: ${weightsText(weights)}.`),
      `Right, held out: ${tally((fold) => learned.get(fold))}.`,
      `Fitted: ${tally(() => undefined)}.`,
      `With nothing learned: ${tally(() => atFaceValue)}.`,
    ];
  },
};

const minuteMs = 60_000;

const blame = (accused: readonly Accused[], weights?: ByKind) =>
  blameServices(accused, weights).map(({ service }) => service);

export function weightsText(weights: ByKind): string {
  return Object.entries(weights)
    .map(([kind, weight]) => `${kind}: ${Number(weight.toFixed(2))}`)
    .join(', ');
}

/**
 * The faults, and normal cases, of which the set has none: each fault-free minute against the other, and against both what is
 * left of each faulty minute without the traces that pass the culprit. That is left out together with its fault.
 * All come again in halves, or nothing would show how little a fault leaves in a service that is seldom called.
 */
export function labelledCases(rootDir: string) {
  const { usual, faults } = readMinutes(rootDir);
  const labels = readLabels(rootDir, 'nezha-tt');
  const calm = (name: string, fold: string, minute: Minute) =>
    [...usual]
      .filter(([, before]) => before !== minute)
      .map(([day, before]) => ({ name: `${name} after ${day}`, fold, before, minute, culprits: [] }));
  const whole = [
    ...faults.flatMap(({ name, day, minute }) => {
      const { fault: fold = 'no label', services: culprits = [] } = labels[name] ?? {};
      const fault = { name, fold, before: usual.get(day)!, minute, culprits };
      return [fault, ...calm(`the rest of ${name}`, fold, without(culprits, minute))];
    }),
    ...[...usual].flatMap(([day, minute]) => calm(day, 'the fault-free minutes', minute)),
  ];
  return whole.flatMap(({ name, before, minute, ...truth }) => {
    const sort = truth.culprits.length > 0 ? 'faults' : 'normal cases';
    const halves = [0, 1].map((which) => ({
      ...truth,
      name: `${name}, half ${which}`,
      sort: `halves of ${sort}`,
      accused: play(half(before, which), half(minute, which)),
    }));
    return [{ ...truth, name, sort, accused: play(before, minute) }, ...halves];
  });
}

/** Every other trace. */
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
  const targets = Object.entries(readJson(path.join(dir, 'targets.json'), targetsSchema));
  const days = [...new Set(targets.map(([, { day }]) => day))];
  const usualOf = (day: string): Minute => ({
    ...readPeriod(path.join(dir, `normal.${day}`)),
    atMs: 60 * minuteMs,
    cpu: new Map(),
  });
  return {
    usual: new Map(days.map((day) => [day, usualOf(day)])),
    faults: targets.map(([name, { day, window_start_unix }]) => {
      const stem = path.join(dir, 'cases', name);
      const minute = { ...readPeriod(stem), atMs: 1000 * window_start_unix, cpu: readCpu(`${stem}.metrics.csv`) };
      return { name, day, minute };
    }),
  };
}

/** Tells both minutes to the agent's map of calls, within all its bounds, and asks what the agent asks. */
function play(usual: Period, now: Minute): Accused[] {
  const { atMs, cpu } = now;
  const calls = new CallMap();
  for (const [{ spans, logs }, countedAtMs] of [
    [usual, atMs - 4 * minuteMs],
    [now, atMs],
  ] as const) {
    for (const line of logs) calls.traced.hear(line, countedAtMs - settleMs);
    for (const span of spans) calls.take(span, span.place!, countedAtMs - settleMs);
    calls.turn(countedAtMs);
    calls.turn(countedAtMs + minuteMs);
  }
  return accusedIn({ traced: calls.traced, sinceMs: atMs - minuteMs, cpuOf: (service) => cpu.get(service) ?? [] });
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

const toldBy = (service: string) => ({ source: 'otlp', entity: { kind: 'workload', id: service } }) as const;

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
    throw new UnusableInput(`${file}:1: the header has to name span, parent, service, operation and duration_us`);
  }
  const serviceOf = new Map(rows.map((row) => [row[id], row[service]]));
  const spans = rows.map(
    (row): Span => ({
      kind: 'span',
      trace: row[at('trace')],
      ...toldBy(row[service] ?? ''),
      observedAtMs: 0,
      name: row[operation] ?? '',
      // From the end: an operation may hold commas.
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

/** Lines `[us, service, trace, span, message]`; a line that is something else is left out. */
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
          ...toldBy(service),
          observedAtMs: Math.floor(atUs / 1000),
          severity: severityOf(text),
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
