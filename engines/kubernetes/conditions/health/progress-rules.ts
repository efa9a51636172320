import type { Statement } from '../../../../model/statement.ts';
import { flinkChangeDeadlineMinutes, flinkObservedGenerationOf } from '../../../shared/flink-reconciliation.ts';
import { firstValueAtFieldPath } from '../field-paths.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import { machineProgressRules } from './machine-progress.ts';
import type { HealthTests } from './operators.ts';
import { flinkProgressedAtMs, sparkDriverRanAtMs, strimziProgressedAtMs } from './progress-evidence.ts';
import {
  kedaProgressedAtMs,
  kedaStallSummary,
  knativeProgressedAtMs,
  wantsKedaReplicas,
} from './serverless-progress.ts';

/** When an object waits for its operator, and for how long it may. The hooks without a graph get the whole object. */
export interface OperatorProgressRule {
  /** Matches `GROUP/KIND`. */
  readonly of: RegExp;
  /** Counted from the last sign of progress. */
  readonly deadlineMinutes: number;
  /** A field that the operator sets once it has taken up the object. */
  readonly takenUp?: string;
  /** Only for an operator that records every generation that it has handled. */
  readonly observedGeneration?: (object: KubeCustomResource) => number | undefined;
  /** States that the operator should leave by itself. No other rule takes them for a failure. */
  readonly passing?: HealthTests;
  /** Fields whose change is progress although the state is the same, such as a count of attempts. */
  readonly counters?: string;
  /** A wait that the object itself asks for, which is added to the deadline. */
  readonly backOffMs?: (object: KubeCustomResource) => number;
  readonly unless?: (object: KubeCustomResource) => boolean;
  /** The last progress that other objects show; now, while something else explains the wait. */
  readonly progressedAtMs?: (graph: DiagnosisGraph, cached: KubeCustomResource) => number;
  /** Says what is overdue, where the object's own state does not. */
  readonly summary?: (graph: DiagnosisGraph, cached: KubeCustomResource) => Statement;
}

const observedGeneration = (object: unknown) => firstValueAtFieldPath<number>(object, 'status.observedGeneration');
const anyCondition = 'status.conditions.type';

const sparkState = 'status.applicationState.state';
const spark: OperatorProgressRule = {
  of: /^sparkoperator\.k8s\.io\/SparkApplication$/,
  deadlineMinutes: 20,
  counters: 'status.submissionID|executionAttempts|lastSubmissionAttemptTime',
  // A queue such as MultiKueue runs it in another cluster.
  unless: ({ spec }) => spec?.managedBy !== undefined && !`${spec.managedBy}`.startsWith('sparkoperator.k8s.io/'),
};

/** The Spark operator's back-off grows linearly with the attempts. */
const sparkBackOffMs = (object: unknown): number =>
  1_000 *
  (firstValueAtFieldPath<number>(object, 'spec.restartPolicy.onFailureRetryInterval') ?? 0) *
  Math.max(
    ...['execution', 'submission'].map((of) => firstValueAtFieldPath<number>(object, `status.${of}Attempts`) ?? 1),
  );

const flink: OperatorProgressRule = {
  of: /^flink\.apache\.org\/Flink(Deployment|SessionJob)$/,
  deadlineMinutes: flinkChangeDeadlineMinutes,
};

const strimzi = {
  deadlineMinutes: 20,
  observedGeneration,
  progressedAtMs: strimziProgressedAtMs,
  unless: ({ metadata: { annotations = {} } }: KubeCustomResource) =>
    annotations['strimzi.io/pause-reconciliation'] === 'true' || annotations['strimzi.io/managed'] === 'false',
};

/** The first row that finds an object waiting applies. */
export const operatorProgressRules: readonly OperatorProgressRule[] = [
  ...machineProgressRules,
  { ...spark, takenUp: sparkState, passing: { [sparkState]: /^(PENDING_RERUN|INVALIDATING|SUCCEEDING|RESUMING)$/ } },
  { ...spark, passing: { [sparkState]: /^FAILING$/ }, backOffMs: sparkBackOffMs },
  { ...spark, passing: { [sparkState]: /^(SUBMITTED|RUNNING|UNKNOWN)$/ }, progressedAtMs: sparkDriverRanAtMs },
  {
    of: /^sparkoperator\.k8s\.io\/ScheduledSparkApplication$/,
    deadlineMinutes: 20,
    takenUp: 'status.scheduleState',
    passing: { 'status.nextRun': /./ },
    // After a run that it skipped, the operator leaves `nextRun` in the past until the following one.
    unless: ({ spec, status }) =>
      spec?.concurrencyPolicy === 'Forbid' && Boolean(firstValueAtFieldPath(status, 'lastRun')),
    progressedAtMs: (_, object) => Date.parse(firstValueAtFieldPath(object, 'status.nextRun') ?? '') || 0,
  },
  { ...flink, deadlineMinutes: 20, takenUp: 'status.reconciliationStatus.state' },
  {
    ...flink,
    observedGeneration: (object) => flinkObservedGenerationOf(firstValueAtFieldPath(object, 'status') ?? {}),
    passing: { 'status.reconciliationStatus.state': /^(UPGRADING|ROLLING_BACK)$/ },
  },
  {
    ...flink,
    passing: { 'status.jobStatus.state': /^(RECONCILING|CREATED|CANCELLING)$/ },
    unless: ({ spec }) => !spec?.job,
    progressedAtMs: flinkProgressedAtMs,
  },
  {
    ...strimzi,
    of: /^kafka\.strimzi\.io\/Kafka(Connect|MirrorMaker2|Bridge|Connector|Topic|User)?$/,
    takenUp: anyCondition,
    passing: { NotReady: /^True Creating$/ },
  },
  { ...strimzi, of: /^kafka\.strimzi\.io\/KafkaNodePool$/ },
  // Moving data takes as long as it takes, and a ready proposal waits for a person.
  { of: /^kafka\.strimzi\.io\/KafkaRebalance$/, deadlineMinutes: 60, passing: { PendingProposal: /^True/ } },
  {
    of: /^keda\.sh\/Scaled(Object|Job)$/,
    deadlineMinutes: 20,
    takenUp: anyCondition,
    passing: { Ready: /^Unknown $/ },
  },
  {
    // KEDA scales from zero in the same poll that finds a trigger active or the minimum unmet.
    of: /^keda\.sh\/ScaledObject$/,
    deadlineMinutes: 3,
    backOffMs: ({ spec }) => 1_000 * Number(spec?.pollingInterval ?? 30),
    passing: { Active: /^(True|False)/ },
    counters: 'metadata.generation',
    unless: (object) => !wantsKedaReplicas(object),
    progressedAtMs: kedaProgressedAtMs,
    summary: kedaStallSummary,
  },
  {
    of: /^serving\.knative\.dev\/(Service|Route|Configuration|DomainMapping)$/,
    deadlineMinutes: 20,
    takenUp: anyCondition,
    observedGeneration,
    // A gradual rollout lasts for the `rollout-duration` that its owner chose.
    passing: { Ready: /^Unknown (?!RolloutInProgress)/ },
    progressedAtMs: knativeProgressedAtMs,
  },
];
