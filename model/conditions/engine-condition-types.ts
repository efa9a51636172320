import { phrase } from '../messages/language.ts';
import type { ConditionType } from './condition.ts';
import type { EngineCondition } from './engine-condition.ts';

type Kind = EngineCondition['kind'];

/**
 * A kind of fault that has one name as a signal (`id`) and another as a diagnosed cause (`signal.cause`). Journals,
 * playbooks and policies store both names, so neither can change (docs/adr/0054). Declare new faults as a plain
 * `ConditionType` instead.
 */
export interface EngineConditionType<Reported = EngineCondition> extends ConditionType {
  readonly signal: NonNullable<ConditionType['signal']> & {
    readonly means: string;
    /** The signal clears when the condition has not been reported for this long. If absent, it clears at once. */
    readonly clearAfterMs?: number;
    /** Set if the condition means that the instance is not serving. */
    readonly instance?: 'down';
  };
  /**
   * Defines the cause named in `signal.cause`. Absent if other signals lead to that cause too; it is then defined in
   * `model/incident.ts`.
   */
  readonly ownCause?: {
    readonly holdDownMs?: number;
    readonly pages?: false;
    readonly symptomOn?: ConditionType['layer'];
  };
  /**
   * How diagnosis uses the condition.
   * - `conclusive`: the condition proves its cause.
   * - `evidence`: it is weighed together with other signals.
   * - `symptomRank`: it may be only a symptom. It proves its cause unless there is an infrastructure failure, or a
   * condition with a lower rank on the same entity.
   */
  readonly diagnosis: 'conclusive' | 'evidence' | { readonly symptomRank: number };
  /**
   * The condition makes a queue's backlog grow. The incident recovers only when the backlog is drained, and accepting
   * the incident also accepts the backlog.
   */
  readonly buildsBacklog?: true;
  /** True if the condition may concern an earlier process, not the one that started at `startedAtMs`. */
  isStale?(condition: Reported, startedAtMs: number): boolean;
  /** Measures how bad the condition is. The signal is journalled again each time the score doubles. */
  score?(condition: Reported): number;
  /**
   * Measures how widespread the fault is, such as the number of stalled partitions. If an operator has accepted the
   * incident and this number grows, the acceptance ends.
   */
  extent?(condition: Reported): number;
}

const declarations = {
  unheard: {
    title: phrase('* hung'),
    layer: 'instance',
    severity: 3,
    holdDownMs: 3_000,
    signal: {
      cause: 'instance-hang',
      means: 'an instance is running, but its own cluster gets no heartbeat from it',
      clearAfterMs: 3_000,
      instance: 'down',
    },
    diagnosis: 'evidence',
    // Ignore a missing heartbeat if the process started after the last one. The new process may still be replaying its
    // logs.
    isStale: ({ heardAtMs }, startedAtMs): boolean => startedAtMs > heardAtMs,
  },
  'answers-late': {
    title: phrase('* became slow'),
    layer: 'instance',
    severity: 3,
    holdDownMs: 10_000,
    signal: {
      cause: 'slow-member',
      means: 'a member has far higher request or flush latency than its peers',
      clearAfterMs: 15_000,
    },
    ownCause: { holdDownMs: 30_000 },
    diagnosis: 'conclusive',
  },
  'disk-offline': {
    title: phrase('Disk of * had errors'),
    layer: 'storage',
    severity: 3,
    holdDownMs: 0,
    signal: { cause: 'disk-errors', means: 'a disk of a member is offline' },
    diagnosis: 'conclusive',
  },
  unfit: {
    title: phrase('* became unhealthy'),
    layer: 'instance',
    severity: 3,
    holdDownMs: 10_000,
    signal: {
      cause: 'unfit-member',
      means: 'a member’s own cluster reports it as unhealthy, or its tasks fail',
      clearAfterMs: 3_000,
    },
    ownCause: {},
    diagnosis: 'conclusive',
  },
  unbalanced: {
    title: phrase('* was out of balance'),
    layer: 'workload',
    severity: 4,
    holdDownMs: 30_000,
    signal: { cause: 'imbalance', means: 'leaders or data are spread unevenly', clearAfterMs: 3_000 },
    ownCause: { holdDownMs: 300_000, pages: false, symptomOn: 'workload' },
    diagnosis: { symptomRank: 8 },
  },
  'client-floods': {
    title: phrase('A client flooded *'),
    layer: 'workload',
    severity: 4,
    holdDownMs: 15_000,
    signal: { cause: 'runaway-client', means: 'a client exceeds the allowed write rate', clearAfterMs: 3_000 },
    ownCause: {},
    diagnosis: 'conclusive',
  },
  'consumer-stalled': {
    title: phrase('Consumers of * stopped committing'),
    layer: 'job',
    severity: 3,
    holdDownMs: 0,
    signal: { cause: 'consumer-stall', means: 'a consumer group commits nothing in a partition whose log end moves' },
    ownCause: { symptomOn: 'job' },
    diagnosis: { symptomRank: 7 },
    buildsBacklog: true,
    score: ({ lag }): number => lag,
    // If the consumer group has no members, count all partitions, because all of them will eventually stall.
    extent: ({ hasMembers, stalled, partitions }): number => (hasMembers ? stalled : partitions),
  },
  'job-looping': {
    title: phrase('* was in a restart loop'),
    layer: 'job',
    severity: 3,
    holdDownMs: 0,
    signal: { cause: 'restart-loop', means: 'a job is in a restart loop', clearAfterMs: 15_000 },
    ownCause: {},
    diagnosis: { symptomRank: 1 },
  },
  'job-saturated': {
    title: phrase('* was saturated'),
    layer: 'job',
    severity: 4,
    holdDownMs: 15_000,
    signal: { cause: 'job-overloaded', means: 'a stage of a job is saturated', clearAfterMs: 10_000 },
    ownCause: { holdDownMs: 120_000 },
    diagnosis: { symptomRank: 2 },
  },
  'job-waiting': {
    title: phrase('* was waiting for resources'),
    layer: 'job',
    severity: 3,
    holdDownMs: 45_000,
    signal: { cause: 'job-starved', means: 'a job is waiting for resources', clearAfterMs: 3_000 },
    ownCause: { symptomOn: 'job' },
    diagnosis: { symptomRank: 3 },
  },
  'job-stalled': {
    title: phrase('* hung'),
    layer: 'job',
    severity: 3,
    holdDownMs: 0,
    signal: { cause: 'job-hang', means: 'a job is running but finishes no task' },
    ownCause: {},
    diagnosis: { symptomRank: 4 },
  },
  'job-behind': {
    title: phrase('* missed its deadline'),
    layer: 'job',
    severity: 4,
    holdDownMs: 5_000,
    signal: { cause: 'job-late', means: 'the watermark of a job lags by more than its limit', clearAfterMs: 10_000 },
    diagnosis: { symptomRank: 6 },
  },
  'checkpoints-fail': {
    title: phrase('Checkpoints of * failed'),
    layer: 'job',
    severity: 3,
    holdDownMs: 20_000,
    signal: { cause: 'checkpoint-failure', means: 'the checkpoints of a job fail', clearAfterMs: 3_000 },
    ownCause: {},
    diagnosis: { symptomRank: 5 },
  },
  'job-state-lost': {
    title: phrase('* started without its state'),
    layer: 'job',
    severity: 3,
    holdDownMs: 0,
    signal: { cause: 'state-lost', means: 'a job began without the state of its previous run' },
    ownCause: {},
    diagnosis: 'conclusive',
  },
} as const satisfies {
  readonly [Id in Kind]: Omit<EngineConditionType<EngineCondition & { readonly kind: Id }>, 'id'>;
};

type Declaration = (typeof declarations)[Kind];

/** The causes that engine condition types add to the built-in causes. */
export type EngineConditionCause = Extract<Declaration, { readonly ownCause: object }>['signal']['cause'];

const byId = new Map<string, EngineConditionType>(
  Object.entries(declarations).map(([id, declaration]) => [id, { id, ...declaration }]),
);

export const allEngineConditionTypes: readonly EngineConditionType[] = [...byId.values()];

/** Looks up condition types by id, for the `conditions` list of an integration's descriptor. */
export function selectEngineConditionTypes(...ids: readonly Kind[]): EngineConditionType[] {
  return ids.map((id) => byId.get(id)!);
}

/** The engine condition type for a signal kind, or undefined if the signal is not an engine condition. */
export function findEngineConditionType(signalKind: string): EngineConditionType | undefined {
  return byId.get(signalKind);
}

export function signalKindBuildsBacklog(signalKind: string): boolean {
  return byId.get(signalKind)?.buildsBacklog === true;
}
