import { setImmediate } from 'node:timers/promises';
import type {
  HistoricalAlert,
  HistoryCoverage,
  HistoryResult,
  HistorySource,
  HistoryWindow,
  SteppedTimeRange,
} from '../../agent/ports.ts';
import { t } from '../../model/messages/language.ts';
import type { Observation } from '../../model/observation.ts';
import type { HistoryReplayResult } from '../../views/history-replay.ts';
import { createReplayAgent, type ReplayAgent, type ReplayAgentOptions } from './replay-agent.ts';
import { createReplayIncidentTracer, type ReplayIncidentTracer } from './trace-incidents.ts';

export interface NamedHistorySource {
  /** The integration's name in the configuration. */
  readonly name: string;
  readonly history: HistorySource;
}

export interface ReplayOptions extends Omit<ReplayAgentOptions, 'sources' | 'startMs' | 'stepMs' | 'onRecord'> {
  readonly histories: readonly NamedHistorySource[];
  readonly fromMs: number;
  readonly toMs: number;
  /** A multiple of 5 s; by default the sources' interval, or `stepMsMin` if that is longer. */
  readonly stepMs?: number | undefined;
  /** Aborts the replay, which then returns the results so far. */
  readonly signal: AbortSignal;
  /** @param doneRatio fraction of the period that has been replayed, 0..1 */
  readonly onProgress: (doneRatio: number, atMs: number) => void;
}

/** Minimum of the default step, which keeps a replay of weeks short. */
const stepMsMin = 60_000;
/** Length of one read window. Two are in memory at once: one is replayed while the next loads. */
const windowMs = 2 * 3_600_000;
/** Prometheus refuses a query with more points than 11,000, and finds a sample up to 5 min old. */
const [coveragePointsMax, lookBackMs] = [10_000, 300_000];
/** Steps to replay before yielding to the event loop. */
const stepsPerYield = 20;

/**
 * Runs the real agent over telemetry stored by other systems. Read-only.
 * @returns the findings, or the reason why no history is available
 */
export async function replayHistory(options: ReplayOptions): Promise<HistoryResult<HistoryReplayResult>> {
  const { histories, fromMs, toMs } = options;
  const reached = await Promise.all(histories.map(({ history }) => coverageOf(history, options)));
  const refused = reached.find((one) => !one.ok);
  if (refused !== undefined) return refused;
  const known = reached.flatMap((one) => (one.ok && one.found !== null ? one.found : []));
  if (known.length === 0)
    return {
      ok: false,
      why: t`there is no data for that period`,
      fix: t`choose a more recent period with \`--since\``,
    };
  const intervalMs = 5_000 * Math.round(Math.max(...known.map((one) => one.intervalMs)) / 5_000);
  const stepMs = options.stepMs ?? Math.max(stepMsMin, intervalMs);
  const firstMs =
    Math.ceil(Math.max(fromMs, Math.min(...known.map((one) => one.fromMs)) - 3_600_000) / stepMs) * stepMs;
  const lastMs = Math.min(toMs, Math.max(...known.map((one) => one.toMs)) + 1);
  return { ok: true, found: await runReplay(options, { fromMs: firstMs, toMs: lastMs, stepMs }) };
}

/** A recording of less than an hour may lie between two hourly points. */
async function coverageOf(
  history: HistorySource,
  { fromMs, toMs, signal }: ReplayOptions,
): Promise<HistoryResult<HistoryCoverage | null>> {
  const hourly = await history.coverage({ fromMs, toMs, stepMs: 3_600_000 }, signal);
  if (!hourly.ok || hourly.found !== null) return hourly;
  const stepMs = lookBackMs * Math.ceil((toMs - fromMs) / coveragePointsMax / lookBackMs);
  return history.coverage({ fromMs, toMs, stepMs: Math.max(lookBackMs, stepMs) }, signal);
}

async function runReplay(options: ReplayOptions, whole: SteppedTimeRange): Promise<HistoryReplayResult> {
  const { fromMs, toMs, stepMs } = whole;
  const alerts: HistoricalAlert[] = [];
  const gaps: [number, number][] = [];
  const trace = createReplayIncidentTracer();
  const sources = options.histories.map(({ name }) => name);
  const agent = createReplayAgent({ ...options, sources, startMs: fromMs, stepMs, onRecord: trace.onRecord });
  let endedBecause: string | null = null;
  let reachedMs = fromMs;
  let next = readAll(options, windowAt(whole, fromMs));
  while (reachedMs < toMs && endedBecause === null) {
    const window = windowAt(whole, reachedMs);
    const answer = await next;
    if (!answer.ok) {
      endedBecause = options.signal.aborted ? t`it was interrupted` : `${answer.why}; ${answer.fix}`;
      break;
    }
    // Prefetch the next window while this one is replayed.
    if (window.toMs < toMs) next = readAll(options, windowAt(whole, window.toMs));
    alerts.push(...answer.found.alerts);
    reachedMs = await replayWindow({ agent, trace, gaps, options, whole }, window, answer.found.moments);
    if (options.signal.aborted) endedBecause = t`it was interrupted`;
  }
  void next.catch(() => {});
  agent.end();
  const { knowledge, monitor } = agent.shell.agent;
  const { nodes = [], instances = [] } = monitor.inventory ?? {};
  const watched = { nodes: nodes.length, instances: instances.length, series: monitor.series.count };
  const found = { knowledge, traces: trace.traces, alerts: joinAlerts(alerts, stepMs), gaps, watched, endedBecause };
  return { fromMs, toMs: reachedMs, stepMs, ...found, predictions: trace.predictions, pages: trace.pages };
}

function windowAt({ toMs, stepMs }: SteppedTimeRange, fromMs: number): SteppedTimeRange {
  return { fromMs, toMs: Math.min(toMs, fromMs + stepMs * Math.ceil(windowMs / stepMs)), stepMs };
}

interface WindowData {
  readonly alerts: readonly HistoricalAlert[];
  /** Observations by sample time in ms, then by source name. */
  readonly moments: ReadonlyMap<number, ReadonlyMap<string, readonly Observation[]>>;
}

async function readAll(
  { histories, signal }: ReplayOptions,
  window: SteppedTimeRange,
): Promise<HistoryResult<WindowData>> {
  const answers = await Promise.all(histories.map(({ history }) => history.read(window, signal)));
  const moments = new Map<number, Map<string, readonly Observation[]>>();
  const alerts: HistoricalAlert[] = [];
  for (const [index, answer] of answers.entries()) {
    if (!answer.ok) return answer;
    alerts.push(...answer.found.alerts);
    takeMoments(moments, histories[index]!.name, answer.found);
  }
  return { ok: true, found: { alerts, moments } };
}

function takeMoments(
  moments: Map<number, Map<string, readonly Observation[]>>,
  source: string,
  { moments: sourceMoments }: HistoryWindow,
): void {
  for (const { atMs, observations } of sourceMoments) {
    const at = moments.get(atMs) ?? new Map<string, readonly Observation[]>();
    moments.set(atMs, at);
    at.set(
      source,
      observations.map((one) => (one.source === source ? one : { ...one, source })),
    );
  }
}

interface ReplayContext {
  readonly agent: ReplayAgent;
  readonly trace: ReplayIncidentTracer;
  readonly gaps: [number, number][];
  readonly options: ReplayOptions;
  readonly whole: SteppedTimeRange;
}

/** @returns the time reached, which is early if the replay was interrupted */
async function replayWindow(
  { agent, trace, gaps, options, whole }: ReplayContext,
  { fromMs, toMs, stepMs }: SteppedTimeRange,
  moments: WindowData['moments'],
): Promise<number> {
  let count = 0;
  for (let atMs = fromMs; atMs < toMs; atMs += stepMs) {
    if (count++ % stepsPerYield === 0) {
      options.onProgress((atMs - whole.fromMs) / (whole.toMs - whole.fromMs), atMs);
      await setImmediate();
      if (options.signal.aborted) return atMs;
    }
    const bySource = moments.get(atMs);
    // Missing data before the first observation is not a gap.
    if (bySource === undefined && agent.shell.agent.monitor.beganAtMs !== null) noteGap(gaps, atMs, stepMs);
    if (bySource !== undefined) {
      agent.advanceTo(atMs);
      // Count downtime before feeding the new observations, which may resolve an incident. Otherwise that incident's
      // last interval would be missed.
      trace.count(agent.shell.agent, stepMs);
      agent.feed(atMs, bySource);
    }
  }
  return toMs;
}

function noteGap(gaps: [number, number][], atMs: number, stepMs: number): void {
  const last = gaps.at(-1);
  if (last !== undefined && last[1] === atMs) last[1] = atMs + stepMs;
  else gaps.push([atMs, atMs + stepMs]);
}

/** Merges the parts of an alert that fired across consecutive windows. */
function joinAlerts(alerts: readonly HistoricalAlert[], stepMs: number): HistoricalAlert[] {
  const last = new Map<string, number>();
  const joined: HistoricalAlert[] = [];
  for (const alert of alerts) {
    const index = last.get(alert.key);
    const before = index === undefined ? undefined : joined[index];
    if (before !== undefined && alert.fromMs - before.toMs <= stepMs) {
      joined[index!] = { ...before, toMs: alert.toMs, entity: before.entity ?? alert.entity };
    } else {
      last.set(alert.key, joined.length);
      joined.push(alert);
    }
  }
  return joined;
}
