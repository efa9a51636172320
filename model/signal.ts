import type { ReportedCondition } from './conditions/condition.ts';
import type { EngineCondition } from './conditions/engine-condition.ts';
import { allEngineConditionTypes } from './conditions/engine-condition-types.ts';
import type { EntityRef } from './entity.ts';
import type { SignalNumbers } from './incidents/signal-numbers.ts';
import type { UnverifiedSource } from './observation.ts';
import type { Statement } from './statement.ts';

/** The static properties of one kind of signal. */
export interface SignalTraits {
  readonly means: string;
  /**
   * What the signal is based on.
   * - `engine`: state that an engine reports.
   * - `level`: one metric compared with its baseline, peers or a limit.
   * - `samples`: other metric analysis.
   * - `text`: logs or alerts.
   * - `view`: gaps in the agent's own telemetry.
   */
  readonly from: 'engine' | 'level' | 'samples' | 'text' | 'view';
  /** What the signal implies about its instance: it is not serving, or the engine is trying to start it. */
  readonly instance?: 'down' | 'starting';
  /**
   * Whether this signal can open an incident by itself. Absent: yes. `hint`: only together with another signal.
   * `by-metric`: the metric's definition decides.
   */
  readonly alone?: 'hint' | 'by-metric';
  /**
   * How long a finding must persist before the signal is raised, and be absent before it clears. This turns flapping
   * into one signal. If absent, there is no delay.
   */
  readonly debounceMs?: readonly [raiseAfter: number, clearAfter: number];
}

const ofEngineConditions = Object.fromEntries(
  allEngineConditionTypes.map(
    ({ id, holdDownMs, signal: { means, instance, clearAfterMs = 0 } }): [string, SignalTraits] => [
      id,
      {
        from: 'engine',
        means,
        ...(instance && { instance }),
        ...(holdDownMs + clearAfterMs > 0 && { debounceMs: [holdDownMs, clearAfterMs] }),
      },
    ],
  ),
) as Record<EngineCondition['kind'], SignalTraits>;

const table = {
  missing: { from: 'engine', instance: 'down', means: 'an instance that should run is stopped' },
  'not-ready': {
    from: 'engine',
    instance: 'down',
    debounceMs: [3_000, 3_000],
    means: 'an instance is running but not ready',
  },
  hung: { from: 'samples', instance: 'down', means: 'an instance is running but completes no work despite a backlog' },
  paused: { from: 'engine', instance: 'down', means: 'an instance is paused by its engine' },
  unreachable: { from: 'engine', instance: 'down', means: 'an instance is running but detached from its network' },
  'killed-for-memory': { from: 'engine', instance: 'down', means: 'an instance was killed at its memory limit' },
  'crash-looping': { from: 'engine', instance: 'starting', means: 'an instance is in a crash loop' },
  pending: {
    from: 'engine',
    instance: 'starting',
    debounceMs: [30_000, 3_000],
    means: 'an instance cannot be started',
  },
  // Wait 5 minutes before calling an instance stuck. Grace periods default to 10 to 30 s, but a process that first
  // moves its data takes minutes.
  'stuck-terminating': {
    from: 'engine',
    debounceMs: [300_000, 3_000],
    means: 'an instance is stuck terminating',
  },
  // Allows time for the engine to replace a removed instance and pull its image.
  'members-missing': {
    from: 'engine',
    debounceMs: [5_000, 3_000],
    means: 'a workload has fewer instances than its desired replica count',
  },
  'job-failed': { from: 'engine', means: 'a job ended with an error' },
  'job-late': { from: 'engine', means: 'a job runs past its deadline' },
  'node-down': { from: 'engine', means: 'a node is not ready' },
  'node-pressure': { from: 'engine', means: 'a node is under memory, disk or PID pressure' },
  'rollout-stuck': {
    from: 'engine',
    means: 'a rollout has made no progress within its deadline, or has left no instance ready',
  },
  'at-ceiling': { from: 'engine', debounceMs: [60_000, 3_000], means: 'an autoscaler needs more than its maximum' },
  ...ofEngineConditions,
  'restart-asked': { from: 'engine', means: 'an operator requested a rolling restart of a workload' },
  // Raised without delay here, because each condition type sets how long its fault must last.
  condition: { from: 'engine', debounceMs: [0, 5_000], means: 'a fault that an integration or `causes:` declares' },
  'level-high': {
    from: 'level',
    alone: 'by-metric',
    debounceMs: [0, 15_000],
    means: 'a metric is far above its baseline',
  },
  'level-low': { from: 'level', alone: 'hint', debounceMs: [0, 15_000], means: 'a metric is far below its baseline' },
  'bad-work': { from: 'samples', debounceMs: [0, 15_000], means: 'an SLI shows that work fails or has stalled' },
  'traffic-lost': { from: 'level', debounceMs: [0, 15_000], means: 'a busy service no longer receives requests' },
  'counter-stopped': { from: 'level', debounceMs: [0, 15_000], means: 'a counter that always grew has stopped' },
  'counter-started': { from: 'level', debounceMs: [0, 15_000], means: 'a counter of failures grows faster than usual' },
  'change-point': {
    from: 'level',
    alone: 'hint',
    debounceMs: [0, 15_000],
    means: 'a metric shows a small but sustained level shift',
  },
  'trend-to-limit': { from: 'level', debounceMs: [0, 20_000], means: 'a metric will reach its limit' },
  'backlog-growing': {
    from: 'samples',
    debounceMs: [0, 15_000],
    means: 'the backlog (consumer lag) of a queue is growing',
  },
  'peer-outlier': {
    from: 'level',
    alone: 'by-metric',
    debounceMs: [0, 15_000],
    means: 'a metric differs from that of all peers',
  },
  multivariate: {
    from: 'samples',
    alone: 'hint',
    debounceMs: [0, 15_000],
    means: 'several metrics deviate together from their normal correlation',
  },
  unusual: {
    from: 'samples',
    alone: 'hint',
    means:
      'a metric’s pattern differs from previous days; informational only, so it opens no incident and triggers no playbook',
  },
  'slo-at-risk': {
    from: 'level',
    means: 'an SLO’s indicator is anomalous and approaching its threshold, while no other signal shows a fault',
  },
  'slo-burn': { from: 'samples', debounceMs: [0, 10_000], means: 'an error budget is burning too fast' },
  'quorum-at-risk': {
    from: 'engine',
    debounceMs: [2_000, 3_000],
    means: 'a replica group is at its quorum or below it',
  },
  'leader-flapping': { from: 'engine', means: 'the leader of a replica group is flapping' },
  'log-new': { from: 'text', debounceMs: [0, 60_000], means: 'lines of a new log template' },
  'log-burst': {
    from: 'text',
    alone: 'hint',
    debounceMs: [0, 60_000],
    means: 'far more lines of a log template than usual',
  },
  'log-vanished': {
    from: 'text',
    alone: 'hint',
    debounceMs: [0, 15_000],
    means: 'lines of a log template have stopped',
  },
  // It mostly rests on log lines, so it never triggers an action by itself.
  'activity-stopped': {
    from: 'text',
    debounceMs: [0, 5_000],
    means: 'the steady output of a workload whose work is not counted has stopped',
  },
  // The four doubts are raised only for a language model to judge, and trigger no action.
  'suspect-probe': {
    from: 'text',
    debounceMs: [0, 0],
    means: 'an accepted probe fails while counted work is good; raised only with `llm.plans`',
  },
  'work-pauses': {
    from: 'text',
    debounceMs: [0, 5_000],
    means: 'counted work that is due has stopped, for less long than the rules wait; raised only with `llm.plans`',
  },
  'new-errors': {
    from: 'text',
    debounceMs: [0, 15_000],
    means: 'a workload has begun to log errors that it did not log before; raised only with `llm.plans`',
  },
  'differs-after-change': {
    from: 'text',
    debounceMs: [0, 0],
    means: 'a change is followed by new log lines or by different inspections; raised only with `llm.plans`',
  },
  'data-stale': { from: 'view', debounceMs: [0, 3_000], means: 'a source or an instance no longer reports' },
  'data-frozen': { from: 'view', means: 'samples are frozen at the same values' },
  'data-unit': { from: 'view', debounceMs: [0, 15_000], means: 'the unit of a metric has changed' },
  'inventory-collapsed': { from: 'view', means: 'far fewer instances are listed than before' },
  alert: { from: 'text', means: 'an alert from your own rules fires' },
  changed: { from: 'engine', means: 'a new version or setting was rolled out' },
} as const satisfies Readonly<Record<string, SignalTraits>>;

export type SignalKind = keyof typeof table;
export const signalTraits: Readonly<Record<SignalKind, SignalTraits>> = table;
export const signalKinds = Object.keys(table) as readonly SignalKind[];

const doubtKinds = [
  'suspect-probe',
  'work-pauses',
  'new-errors',
  'differs-after-change',
] as const satisfies readonly SignalKind[];
export type DoubtKind = (typeof doubtKinds)[number];

/** Whether a signal says only that output has fallen behind a line that it used to follow. */
export const isLag = ({ stop, harm }: { readonly stop?: RecordedStop | undefined; readonly harm?: true }): boolean =>
  stop?.leaderId !== undefined && !harm;

/** Whether a signal shows something unusual that the rules cannot call a fault, and that the language model is to judge. */
export const isDoubt = (signal: Pick<Signal, 'kind' | 'stop' | 'harm'>): boolean =>
  (doubtKinds as readonly string[]).includes(signal.kind) || isLag(signal);

/**
 * Whether this kind of signal alone may trigger a playbook. Log text, missing telemetry and informational signals may
 * not.
 */
export function canSignalTriggerAction(kind: SignalKind): boolean {
  return !['text', 'view'].includes(signalTraits[kind].from) && kind !== 'unusual' && kind !== 'condition';
}

/** One detector's finding about one entity. It stays one signal (same id) from its onset until it clears. */
export interface Signal {
  readonly type: 'signal';
  /** Stable while the finding persists: `not-ready:instance/worker-3`. */
  readonly id: string;
  readonly atMs: number;
  readonly kind: SignalKind;
  readonly entity: EntityRef;
  readonly metric: string | null;
  /** First moment at which the evidence points to the fault. */
  readonly sinceMs: number;
  /**
   * If the signal is flapping, the total time for which it was raised shortly before this occurrence, in ms. Otherwise
   * absent.
   */
  readonly flappedMs?: number;
  /** For bad work that has changed its severity or has returned: when most of the work was first lost. */
  readonly outageSinceMs?: number;
  /** Null while the signal is raised. */
  readonly clearedAtMs: number | null;
  /** The anomaly score on the detector's own scale, such as a robust z-score. Larger is more anomalous. */
  readonly score: number;
  readonly severity: 'info' | 'warning' | 'critical';
  /** The detector that raised the signal, such as `robust-z`. */
  readonly model: string;
  /** An explanation that includes the measured value, the baseline and the peers' values. */
  readonly explanation: Statement;
  /** Absent for signals based on a state, an event or text. */
  readonly numbers?: SignalNumbers;
  /** The lowest and highest value or score while the signal was raised. Recorded when it clears. */
  readonly range?: readonly [low: number, high: number];
  /** Set if the signal is based on less trusted (pushed or queried) telemetry. Absent if an engine reported it. */
  readonly trust?: UnverifiedSource;
  /** Work has been failing or late where it enters for `harmLastsMs`. That is a SEV2, and pages. */
  readonly harm?: true;
  /** For the kind `condition`: the fault with its explanation. */
  readonly condition?: ReportedCondition;
  /** For the kind `activity-stopped` of a workload. */
  readonly stop?: RecordedStop;
}

/** What a restarted agent needs in order to go on waiting for output that has stopped. It holds no log text. */
export interface RecordedStop {
  /** The workload whose log or usage showed the output. */
  readonly seenInId: string;
  readonly kind: 'read' | 'write' | 'handover' | 'progress' | 'usage';
  /** The usual rates of what has stopped, of all lines that show work, and of error lines. */
  readonly meterPerS: number;
  readonly allLinesPerS: number;
  readonly errorsPerS: number;
  readonly isPartial?: true;
  /** Set if the output has only fallen behind a line of this workload, which it used to follow. */
  readonly leaderId?: string;
  readonly demand: { readonly witnessId?: string; readonly isFromText?: true; readonly share?: number };
}

/** Longer than a burst or a deploy, and leaves a minute of three to measure and to page. Just under eight polls of 15 s. */
export const harmLastsMs = 118_000;

export type ConditionSignal = Signal & { readonly condition: ReportedCondition };

export function isConditionSignal(signal: Signal): signal is ConditionSignal {
  return signal.condition !== undefined;
}

const rank = { critical: 2, warning: 1, info: 0 } as const;

/** The most significant signal: the most severe, then the earliest. */
export function mostSevereSignal(signals: readonly Signal[]): Signal {
  return signals.reduce((lead, signal) => {
    const rankDifference = rank[signal.severity] - rank[lead.severity];
    return rankDifference > 0 || (rankDifference === 0 && signal.sinceMs < lead.sinceMs) ? signal : lead;
  });
}
