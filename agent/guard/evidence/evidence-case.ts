import type { Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { describeWork } from '../../../model/messages/work-counts.ts';
import type { Plan } from '../../../model/plan.ts';
import type { EvidenceCondition } from '../../../model/plans/plan-evidence.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { secondMs } from '../../../model/time.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import type { KnownInstances } from '../../analyze/detectors/instance-state.ts';
import type { ResourceState } from '../../analyze/predict/resources/tracks.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { isTaskQueueBehind } from '../../analyze/services/symptoms.ts';
import { slisServedBy } from '../../analyze/slis/application-state.ts';
import type { SliReading } from '../../analyze/slis/read-sli.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import type { Effect } from '../effects.ts';
import type { ClusterFacts } from '../facts.ts';
import type { ReplicaHistory } from '../replica-history.ts';
import type { JournalFacts } from './journal-facts.ts';

/**
 * A plan, and all that its conditions may read. Pushed samples and signals are not among it. Nor is anything that the language
 * model has said or chosen, so the fields of the plan, the facts and the journal are listed one by one.
 */
export interface EvidenceCase extends ServiceScope {
  readonly plan: Pick<Plan, 'decisionId' | 'steps' | 'undoes' | 'prevents'>;
  /** The effect of each action on its own target. */
  readonly targets: readonly Effect[];
  /** The workloads that the plan changes, and the instances that it starts or interrupts. */
  readonly workloadIds: readonly string[];
  readonly instances: readonly Instance[];
  readonly facts: Pick<
    ClusterFacts,
    'inventory' | 'history' | 'holds' | 'ledger' | 'causeSinceMs' | 'recordResetsAtMs' | 'unconfirmedMeasures'
  >;
  readonly journal: JournalFacts;
  readonly known: KnownInstances;
  readonly resources: ResourceState;
  readonly replicas: ReplicaHistory;
  /** The raised signals that rest on no text. */
  readonly signals: readonly Signal[];
  /** What the guard would answer if the plan had run, and had to be taken back. */
  readonly checksOfReturn: () => readonly GuardCheck[];
}

export type ConditionResult = Omit<EvidenceCondition, 'name'>;
export type ConditionTest = (given: EvidenceCase) => ConditionResult;
/** By name. All must hold, and journals keep their names. */
export type Conditions = Readonly<Record<string, ConditionTest>>;

type Measurement = Parameters<typeof templated>;

/** Yes: the agent has seen that the condition holds. Only this answer permits. */
export const met = (...why: Measurement): ConditionResult => ({ holds: true, why: templated(...why) });

/** No: the agent has seen that it does not hold. */
export const unmet = (...why: Measurement): ConditionResult => ({ holds: false, why: templated(...why) });

/** Not observed: the agent was not watching, or has no measurement. What it did not see may still have happened. */
export const unobserved = (...why: Measurement): ConditionResult => ({ ...unmet(...why), isUnobserved: true });

const measurementsShown = 3;

/**
 * Marks an unmet condition as a danger.
 * @param warning a template that adds the consequence to the measurement, which is its `{0}`
 */
export const dangerous = (result: ConditionResult, warning?: string): ConditionResult => ({
  ...result,
  danger: warning === undefined ? result.why : templated(warning, result.why),
});

/** Holds if all results do. Otherwise it is the first danger, or else the first no, or else the first that is not observed. */
export function allMet(results: readonly ConditionResult[]): ConditionResult {
  if (results.length === 0) return unobserved(phrase('nothing is known of its target'));
  const all = results.slice(0, measurementsShown).map(({ why }) => why);
  const failed = results.filter(({ holds }) => !holds);
  const worst = failed.find(({ danger }) => danger) ?? failed.find(({ isUnobserved }) => !isUnobserved) ?? failed[0];
  return worst ?? { holds: true, why: statement('each', { all }) };
}

export const ofEachInstance =
  (test: (instance: Instance, given: EvidenceCase) => ConditionResult): ConditionTest =>
  (given) =>
    allMet(given.instances.map((instance) => test(instance, given)));

export const ofEachWorkload =
  (test: (id: string, given: EvidenceCase) => ConditionResult): ConditionTest =>
  (given) =>
    allMet(given.workloadIds.map((id) => test(id, given)));

/** What is dated this soon after the agent's start may have happened before it, and only been noticed then. */
const firstLookMs = 10 * secondMs;

/** Whether this process of the agent was already watching at that time. */
export const sawHappen = ({ beganAtMs }: ServiceScope['monitor'], atMs: number): boolean =>
  beganAtMs !== null && atMs >= beganAtMs + firstLookMs;

export const wholeSeconds = (durationMs: number): number => Math.round(durationMs / secondMs);

export const replicasIn = ({ topology }: ServiceScope, id: string): readonly Instance[] =>
  topology.instancesOfWorkload.get(id) ?? [];

/** The trusted SLIs whose work passes through a workload, its own first. */
export const trustedSlisThrough = (scope: ServiceScope, id: string): Sli[] =>
  slisServedBy(scope, [id])
    .filter(({ isTrusted }) => isTrusted)
    .sort((a, b) => Number(b.workloadId === id) - Number(a.workloadId === id));

export const describeSliReading = ({ sli, counts }: Pick<SliReading, 'sli' | 'counts'>): Statement =>
  statement('about', { what: sli.id, why: describeWork(sli.unit, counts) });

/** A queue of this workload in which work waits, and no less than a moment ago. */
export const queueWaitingFor = (given: EvidenceCase, workloadId: string): string | undefined =>
  queuesReadBy(given.topology, workloadId).find(
    ({ id, consumerPaused }) => !consumerPaused && isTaskQueueBehind(given, { kind: 'queue', id }, 1),
  )?.id;
