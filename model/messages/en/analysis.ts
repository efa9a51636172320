import type { JobStages, PartitionCounts, PendingReason, ProcessExit } from '../../cluster/inventory-terms.ts';
import type { SignalNumbers } from '../../incidents/signal-numbers.ts';
import type { UnverifiedSource } from '../../telemetry/trust.ts';
import { currentLocale, phrase, t, term, translated } from '../language.ts';
import { metricLabel } from './metric-label.ts';
import {
  formatApproximateNumber,
  formatBaseline,
  formatMetricValue,
  formatRoundedDuration,
  formatSignalNumbers,
} from './numbers.ts';

type Limited = SignalNumbers & { readonly limit: number };

/**
 * A metric's value with its baseline and peers, shown as `work.duration 4.1 s, usual 200 ms to 400 ms at this hour; its
 * 5 peers 200 ms`.
 */
interface Level {
  readonly metric: string;
  readonly numbers: SignalNumbers;
}

/** A count of log lines, and their baseline rate. */
interface LogLines {
  readonly lines: number;
  readonly usualPerMinute: number;
}

/** Log line counts with a peer comparison; `peers` is null if there are none. */
interface AnomalousLogLines extends LogLines {
  readonly overMs: number;
  readonly peers: { readonly count: number; readonly lines: number } | null;
}

type Stages = JobStages | null;

/**
 * Messages for detector findings. Each is shown after the entity's name, as in `worker-3: stopped with exit code 137; 5
 * of 6 running`.
 */
export const analysisMessages = {
  /** Prefixes a finding with its origin, if it comes from less trusted (pushed or queried) telemetry. */
  hearsay: ({ trust, what }: { trust: UnverifiedSource; what: string }) => `${term(trust)}: ${what}`,

  // Engine-reported instance states
  stopped: ({ exitCode, running, desired }: { exitCode: number | null; running: number; desired: number }) =>
    t`stopped${exitCode === null ? '' : t` with exit code ${exitCode}`}; ${running} of ${desired} running`,
  'killed-at-memory-limit': ({ limitBytes }: { limitBytes: number | null }) =>
    t`out of memory: killed at its memory limit${limitBytes === null ? '' : t` of ${Math.round(limitBytes / 1_048_576)} MiB`}`,
  'starts-again': ({ times, overMs, exits }: { times: number; overMs: number; exits: readonly ProcessExit[] }) =>
    (times < 2 ? t`crash loop` : t`restarted ${times} times in ${formatRoundedDuration(overMs)}`) + formatExits(exits),
  'not-started': ({ pending, detail }: { pending: PendingReason; detail?: string }) =>
    t`pending: ${translated(pendingReasonTexts[pending])}${detail === undefined ? '' : ` (${detail})`}`,
  frozen: () => t`paused by the engine: it is not processing work`,
  'ends-not': () => t`stuck terminating`,
  'state-unknown': () => t`the engine reports its state as unknown`,
  'network-detached': () => t`running, but detached from its network`,
  'health-check-fails': () => t`running, but its health check fails`,

  // A hung instance, and the evidence that it had work to do
  'finishes-nothing': ({ forMs, due }: { forMs: number; due: string }) =>
    t`running, but completed no work for ${formatRoundedDuration(forMs)}; ${due}`,
  'answers-nothing': ({ forMs, queue }: { forMs: number; queue: string }) =>
    t`running, but unresponsive for ${formatRoundedDuration(forMs)}, and queue ${queue} has a backlog that is not being consumed`,
  'work-waits': ({ queue }: { queue: string }) => t`queue ${queue} had a backlog throughout`,
  'peers-finish': ({ items }: { items: number }) => t`expected ${items.toFixed(0)} at the rate of its peers`,
  'past-finished': ({ items }: { items: number }) => t`expected ${items.toFixed(0)} at its own earlier rate`,

  // Workloads, jobs and nodes
  'members-exist': ({ there, desired, gone }: { there: number; desired: number; gone: readonly string[] }) =>
    t`${there} of ${desired} exist${formatMissing(gone)}`,
  'rollout-outage': ({ text }: { text: string }) => t`the rollout of ${text} has left no instance ready`,
  'rollout-stuck': ({ text }: { text: string }) => t`the rollout of ${text} has made no progress within its deadline`,
  'wants-more': ({ ceiling }: { ceiling: number }) => t`its autoscaler needs more than its maximum of ${ceiling}`,
  'short-of': ({ what }: { what: readonly string[] }) =>
    t`the engine reports ${what.map((one) => term(one)).join(t` and `)} pressure`,
  'job-failed': ({ attempt, stages }: { attempt: number; stages: Stages }) =>
    t`failed in attempt ${attempt}${formatStages(stages)}`,
  'job-late': ({ lateMs, stages }: { lateMs: number; stages: Stages }) =>
    t`running ${formatRoundedDuration(lateMs)} past its deadline${formatStages(stages)}`,
  'node-not-ready': ({ instances }: { instances: number }) =>
    t`the engine reports it as not ready; it hosts ${instances} instances`,
  'node-unseen': ({ instances }: { instances: number }) =>
    t`unreachable from the engine; it hosts ${instances} instances`,

  // Replica groups; `leader` is absent for a leaderless group
  'members-in-sync': (group: { inSync: number; members: number; quorum: number; leader?: string | null }) =>
    t`${group.inSync} of ${group.members} members in sync, quorum ${group.quorum}${formatLeader(group.leader)}`,
  'partitions-ill': ({ all, offline, readOnly, underReplicated }: PartitionCounts) =>
    t`of ${all} partitions, ${offline} are offline, ${readOnly} reject writes, ${underReplicated} are under-replicated`,
  'leader-lost': ({ times, overMs }: { times: number; overMs: number }) =>
    t`leadership was lost ${times} times in ${formatRoundedDuration(overMs)}, normally never`,

  // Changes; `text` holds the user names that the engine reports
  deployed: () => t`a new version or setting was deployed`,
  configured: () => t`its configuration was changed`,
  scaled: () => t`it was scaled`,
  cordoned: () => t`it was cordoned`,
  'person-acted': () => t`an operator acted on it`,
  'changed-by-turns': ({ text, times, overMs }: { text: readonly string[]; times: number; overMs: number }) =>
    t`${text.join(t` and `)} keep overwriting each other's changes, ${times} times in ${formatRoundedDuration(overMs)}`,

  // Metrics that deviate from their baseline
  level: ({ metric, numbers }: Level) => formatSignalNumbers(metric, numbers),
  'level-drifts': ({ metric, numbers, up, forMs }: Level & { up: boolean; forMs: number }) =>
    `${formatSignalNumbers(metric, numbers)}; ${up ? t`above its baseline for ${formatRoundedDuration(forMs)}` : t`below its baseline for ${formatRoundedDuration(forMs)}`}`,
  'level-unusual': ({ metric, numbers }: Level) =>
    t`${formatSignalNumbers(metric, numbers)}; its pattern differs from previous days`,
  'levels-together': ({ count, strangest }: { count: number; strangest: readonly string[] }) => {
    const more = count > strangest.length ? t`; and ${count - strangest.length} more` : '';
    return t`${count} metrics left their baseline together: ${strangest.join('; ')}${more}`;
  },
  'level-of': ({ entity, metric, numbers }: Level & { entity: string }) =>
    `${entity} ${formatSignalNumbers(metric, numbers)}`,

  // Metrics at or approaching a limit; a null time is beyond the forecast horizon
  'beyond-bound': (slo: { metric: string; numbers: Limited; forMs: number; budgetRatio: number }) => {
    const { metric, numbers, forMs, budgetRatio } = slo;
    const bound = t`violating its objective of ${formatMetricValue(numbers.limit, numbers.unit)} for ${formatRoundedDuration(forMs)}`;
    const left = t`${Math.max(0, 100 * budgetRatio).toFixed(0)} % of the error budget left`;
    return `${formatSignalNumbers(metric, numbers)}; ${bound}; ${left}`;
  },
  'budget-burns': (burn: { slo: string; ratio: number; overMs: number; burnRate: number }) =>
    t`SLO ${burn.slo}: ${formatMetricValue(burn.ratio, '1')} of events failed in ${formatRoundedDuration(burn.overMs)}, a burn rate of ${Number(burn.burnRate.toPrecision(2))}`,
  'nears-limit': (trend: {
    numbers: Limited;
    perMinute: number;
    inMs: number;
    soonestMs: number | null;
    latestMs: number | null;
    peersAlike: boolean;
  }) => {
    const { numbers, perMinute, inMs, soonestMs, latestMs, peersAlike } = trend;
    const { value, limit, unit } = numbers;
    const baseline = formatBaseline(numbers);
    const pace = t`${baseline}${baseline === '' ? ',' : ';'} +${formatMetricValue(perMinute, unit)} a minute`;
    const soonest = soonestMs === null ? '?' : formatRoundedDuration(soonestMs);
    const latest = latestMs === null ? t`beyond 1 h` : formatRoundedDuration(latestMs);
    const when = t`limit in ${formatRoundedDuration(inMs)} (${soonest} to ${latest})`;
    const alike = peersAlike ? t`; its peers are rising too` : '';
    return t`${formatMetricValue(value, unit)} of ${formatMetricValue(limit, unit)}${pace}: ${when}${alike}`;
  },
  'messages-wait': (queue: { numbers: SignalNumbers; usualDepth: number; perSecond: number; overMs: number }) => {
    const { numbers, usualDepth, perSecond, overMs } = queue;
    const baseline = numbers.usual === null ? t`, usual ${usualDepth.toFixed(0)}` : formatBaseline(numbers);
    const pace = t`${perSecond >= 0 ? '+' : ''}${perSecond.toFixed(1)} a second over ${formatRoundedDuration(overMs)}`;
    return t`backlog of ${numbers.value.toFixed(0)} messages${baseline}; ${pace}`;
  },

  // Log anomalies
  'log-lines-new': (found: AnomalousLogLines & { kinds: number; some: readonly number[]; errors: number }) => {
    const { lines, errors, overMs, peers } = found;
    const what = t`it logged ${lines} lines of a kind not seen before in ${formatRoundedDuration(overMs)}`;
    const counted = errors === 0 ? what : t`${what}, ${errors} of them errors`;
    return [counted, formatBaselineLines(found), ...(peers ? [formatPeerLines(found)] : [])].join('; ');
  },
  'log-lines-to-reader': (found: AnomalousLogLines) =>
    t`${found.lines} log lines with a suspected prompt injection, in ${formatRoundedDuration(found.overMs)}; ${formatBaselineLines(found)}; ${formatPeerLines(found)}`,
  'log-lines-many': (found: LogLines & { kind: number }) =>
    t`${found.lines} repeats of one log line within a minute; ${formatBaselineLines(found)}`,
  'log-lines-gone': ({ forMs, ...found }: { kind: number; forMs: number; usualPerMinute: number }) =>
    t`a regular log line has been missing for ${formatRoundedDuration(forMs)}; ${formatBaselineLines(found)}`,

  // Telemetry that is missing, frozen or implausible
  'no-picture': ({ source, forMs, detail }: { source: string; forMs: number; detail?: string }) =>
    [t`no inventory from ${source} for ${formatRoundedDuration(forMs)}`, detail].filter(Boolean).join(': '),
  'no-picture-yet': ({ source, forMs, detail }: { source: string; forMs: number; detail?: string }) =>
    [t`no inventory from ${source} since the agent started ${formatRoundedDuration(forMs)} ago`, detail]
      .filter(Boolean)
      .join(': '),
  'no-samples': ({ forMs }: { forMs: number }) =>
    t`running, but no metrics received for ${formatRoundedDuration(forMs)}`,
  'samples-repeat': ({ metrics, samples }: { metrics: number; samples: number }) =>
    t`${metrics} metrics repeat the same values, ${samples} samples in a row`,
  /** `unit` and `usual` are null if the unit's name cannot be displayed. */
  'other-unit': (found: { metric: string; unit: string | null; usual: string | null; samples: number }) =>
    t`${found.metric} is reported in ${formatUnit(found.unit)} instead of ${formatUnit(found.usual)}: ${found.samples} samples were dropped`,
  'gauges-scaled': ({ factor }: { factor: number }) =>
    t`memory.usage and work.duration both jumped ${factor.toFixed(1)}-fold while the node's memory use did not follow, which is implausible`,
  'over-memory-limit': ({ bytes, limitBytes }: { bytes: number; limitBytes: number }) =>
    t`memory.usage ${formatMetricValue(bytes, 'By')} exceeds its limit of ${formatMetricValue(limitBytes, 'By')}, which is implausible`,
  'instances-unlisted': ({ listed, before }: { listed: number; before: number }) =>
    t`${listed} instances listed, ${before} in the last hour`,
  'slo-of-several': ({ name, several }: { name: string; several: readonly string[] }) =>
    t`${name} is ambiguous: it matches ${several.join(t` or `)}`,

  // Risk factors for a node failure, each with its effect on the odds
  'odds-times': ({ symptom, times }: { symptom: string; times: number }) =>
    t`${symptom} (odds times ${formatApproximateNumber(times)})`,
  'disk-errors': ({ perMinute }: { perMinute: number }) =>
    t`${formatApproximateNumber(perMinute)} disk errors a minute`,
  'network-errors': ({ perMinute }: { perMinute: number }) =>
    t`${formatApproximateNumber(perMinute)} network errors a minute`,
  'instances-ended': ({ ends }: { ends: number }) => t`${ends} of its instances exited within 30 min`,
  'inlet-heat': ({ nowCel, aheadCel }: { nowCel: number; aheadCel: number }) =>
    t`inlet temperature ${formatApproximateNumber(nowCel)} °C, forecast ${formatApproximateNumber(aheadCel)} °C in 3 min`,

  // Why a disk may fail
  'smart-count': ({ id, first, peak, now }: { id: number; first: number; peak: number; now: number }) => {
    const course = peak > now ? t`, was ${peak}` : first < now ? t`, up from ${first}` : '';
    return `${smartCounts[id]?.() ?? ''} ${now} (SMART ${id}${course})`;
  },

  // The title of an incident: its entity and its most severe signal
  trouble: (found: { entity: string; kind: string; metric: string | null; trust: UnverifiedSource | null }) => {
    const { entity, kind, metric, trust } = found;
    const label = metric === null ? null : metricLabel(metric);
    const symptom = Object.hasOwn(symptomTexts, kind) ? symptomTexts[kind]?.(label ?? t`a metric`) : undefined;
    // In Korean, the metric comes before the kind of signal.
    const what = currentLocale() === 'ko' ? [label, term(kind)] : [term(kind), label];
    return `${entity}: ${symptom ?? what.filter((part) => part !== null).join(' ')}${trust === 'pushed' ? t` (${term(trust)} only)` : ''}`;
  },
  'metric-label': ({ metric }: { metric: string }) => metricLabel(metric),
  'diagnosed-title': (it: { template: string; entity: string; trust: UnverifiedSource | null }) =>
    translated(it.template).replace('*', () => it.entity) + (it.trust === 'pushed' ? t` (${term(it.trust)} only)` : ''),
  'part-of': ({ title, incident }: { title: string; incident: string }) => t`${title} (part of ${incident})`,
};

/** For the kinds of signal that are named after their detector, and not after what an operator sees. */
const symptomTexts: Readonly<Record<string, (metric: string) => string>> = {
  'level-high': (metric) => t`high ${metric}`,
  'level-low': (metric) => t`low ${metric}`,
  'change-point': (metric) => t`${metric} has shifted`,
  'trend-to-limit': (metric) => t`${metric} is nearing its limit`,
  'peer-outlier': (metric) => t`${metric} differs from its peers`,
  'counter-stopped': (metric) => t`${metric} has stopped`,
  'bad-work': () => t`its work fails or has stalled`,
  'counter-started': (metric) => t`${metric} is rising`,
  'backlog-growing': () => t`the backlog is growing`,
  'traffic-lost': () => t`requests have stopped`,
  'slo-burn': () => t`an SLO is missed`,
  'slo-at-risk': () => t`an SLO is at risk`,
  multivariate: () => t`several metrics are abnormal`,
  'activity-stopped': () => t`its output has stopped or dropped`,
  'suspect-probe': () => t`a probe fails`,
  'work-pauses': () => t`its work has paused`,
  'new-errors': () => t`new errors in its log`,
  'differs-after-change': () => t`it behaves differently since a change`,
  'log-new': () => t`new lines in its log`,
  'log-burst': () => t`a burst of log lines`,
  'log-vanished': () => t`regular log lines have stopped`,
};

const pendingReasonTexts: Readonly<Record<PendingReason, string>> = {
  unschedulable: phrase('unschedulable, no node has capacity or meets its constraints'),
  image: phrase('image pull failed'),
  quota: phrase('a quota is exhausted'),
  volume: phrase('a required volume is unavailable'),
  config: phrase('its configuration is missing or wrong'),
  other: phrase('the engine gives another reason'),
};

function formatExits(exits: readonly ProcessExit[]): string {
  if (exits.length === 0) return '';
  const container = exits.at(-1)?.container;
  const where = container === undefined ? '' : t` (container ${container})`;
  if (exits.every(({ reason }) => reason === 'out-of-memory'))
    return t`; killed at its memory limit every time` + where;
  return t`; last exit code ${exits.map(({ code }) => code ?? term('unknown')).join(', ')}` + where;
}

function formatMissing(gone: readonly string[]): string {
  if (gone.length === 0) return '';
  return gone.length === 1 ? t`; ${gone[0]} is no longer listed` : t`; ${gone.join(', ')} are no longer listed`;
}

function formatStages(stages: Stages): string {
  return stages === null ? '' : t`; ${stages.done} of ${stages.all} stages are done`;
}

function formatLeader(leader: string | null | undefined): string {
  if (leader === undefined) return '';
  return leader === null ? t`, no leader` : t`, leader ${leader}`;
}

function formatBaselineLines({ usualPerMinute }: Pick<LogLines, 'usualPerMinute'>): string {
  return t`usual ${usualPerMinute.toPrecision(2)} a minute`;
}

function formatPeerLines({ peers }: AnomalousLogLines): string {
  return peers === null ? t`no peer to compare with` : t`its ${peers.count} peers logged ${peers.lines}`;
}

function formatUnit(unit: string | null): string {
  return unit ?? t`an unreadable unit`;
}

const smartCounts: Readonly<Record<number, () => string>> = {
  5: () => t`reallocated sectors`,
  187: () => t`uncorrectable errors`,
  188: () => t`command timeouts`,
  197: () => t`pending sectors`,
  198: () => t`uncorrectable sectors`,
};
