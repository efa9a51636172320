import type { AgentOptions } from '../../agent/agent-state.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type {
  Collector,
  HistoricalAlert,
  HistoryCoverage,
  HistoryResult,
  HistorySource,
  SteppedTimeRange,
} from '../../agent/ports.ts';
import { t } from '../../model/messages/language.ts';
import type { HistoryReplayResult } from '../../views/history-replay.ts';
import type { IntegrationPorts } from '../open-integrations.ts';
import { PastPolls } from './past-polls.ts';
import { type PlayOptions, playPolls } from './play-polls.ts';

export interface ReplayOptions extends Pick<PlayOptions, 'signal' | 'onProgress'> {
  readonly histories: readonly HistorySource[];
  /** Opens the integrations of these histories, as the daemon does. */
  readonly open: (
    ports: IntegrationPorts,
  ) => Promise<{ readonly collectors: readonly Collector[]; readonly agent: AgentOptions }>;
  readonly policy: Policy;
  readonly fromMs: number;
  readonly toMs: number;
  /** A multiple of 5 s; by default the sources' interval, or `stepMsMin` if that is longer. */
  readonly stepMs?: number | undefined;
}

/** Minimum of the default step, which keeps a replay of weeks short. */
const stepMsMin = 60_000;
const alertStepsMax = 2_500;
/** Prometheus refuses a query with more points than 11,000, and finds a sample up to 5 min old. */
const [coveragePointsMax, lookBackMs] = [10_000, 300_000];

/**
 * Runs the real agent over telemetry stored by other systems. Read-only.
 * @returns the findings, or the reason why no history is available
 */
export async function replayHistory(options: ReplayOptions): Promise<HistoryResult<HistoryReplayResult>> {
  const { histories, fromMs, toMs } = options;
  const reached = await Promise.all(histories.map((history) => coverageOf(history, options)));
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
  const steps = { fromMs: firstMs, toMs: lastMs, stepMs };
  const alerts = await readAlerts(options, steps);
  if (!alerts.ok) return alerts;
  const polls = new PastPolls(steps, options.signal);
  const { collectors, agent } = await options.open(polls.ports);
  const playing = { ...options, steps, alerts: alerts.found, agent: { ...agent, assumesEngine: true } };
  return { ok: true, found: await playPolls(polls.of(collectors), playing) };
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

/** In windows, because an alert that always fires has a point at every step. */
async function readAlerts(
  { histories, signal }: ReplayOptions,
  steps: SteppedTimeRange,
): Promise<HistoryResult<HistoricalAlert[]>> {
  const windowMs = steps.stepMs * alertStepsMax;
  const parts: (readonly HistoricalAlert[])[] = [];
  for (let fromMs = steps.fromMs; fromMs < steps.toMs && !signal.aborted; fromMs += windowMs)
    for (const history of histories) {
      const answer = await history.alerts({ ...steps, fromMs, toMs: Math.min(steps.toMs, fromMs + windowMs) }, signal);
      if (answer.ok) parts.push(answer.found);
      else if (!signal.aborted) return answer;
    }
  return { ok: true, found: joinAlerts(parts.flat(), steps.stepMs) };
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
