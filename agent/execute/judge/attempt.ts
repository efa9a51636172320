import type { Instance } from '../../../model/inventory.ts';
import type { Outcome } from '../../../model/outcome.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Health } from '../../analyze/health/health.ts';
import type { HealthReading } from '../../analyze/health/reading.ts';
import type { AttemptGoal } from './attempt-goal.ts';
import type { AttemptWork } from './attempt-work.ts';
import type { AttemptWatch } from './watch.ts';

/** All that is known of an attempt at one moment. */
export interface AttemptReadings {
  readonly plan: Plan;
  readonly goal: AttemptGoal;
  readonly nowMs: number;
  readonly lastEffectAtMs: number;
  /** The plan's own conditions hold. */
  readonly holds: boolean;
  readonly work: AttemptWork;
  /** Replicas, symptoms and side effects. */
  readonly health: readonly HealthReading[];
  readonly hasTelemetry: boolean;
  /** The instances that the plan restarted, replaced or added. */
  readonly started: readonly Instance[];
  readonly overwritten: Statement | null;
  /** The plan is one step of a larger recovery, unless this is null. */
  readonly othersDown: 'peers' | 'needed' | null;
  readonly secondFault: Statement | null;
  /** An outage of a dependency around the plan, whose end may be what brought the work back. */
  readonly outage: Statement | null;
  /** The plan is an undo, and its experiment could not tell whether it helps. */
  readonly isUndoUndecided: boolean;
  readonly hasFaultReturned: boolean;
  /** The requests or tasks of the changed workloads themselves. */
  readonly targetWork: Health;
  /** The rates of a workload that was hurt show good work. */
  readonly hasRateRecovered: boolean;
  /** For how long the fault outlasted the plan, if the work has recovered too late for the plan to be the reason. */
  readonly lateRecoveryMs: number | null;
  /** A fault in the plan's application that began before the plan and goes on, and one that has begun since. */
  readonly lastingFault: Statement | null;
  readonly laterFault: Statement | null;
}

/** How a plan would end now. */
export interface Judgement {
  readonly result: 'succeeded' | 'failed' | 'inconclusive';
  /** Null if health has nothing to add to the plan's own conditions. */
  readonly why: Statement | null;
  readonly verifiedBy?: NonNullable<Outcome['verifiedBy']>;
  /** Waiting cannot change the result. */
  readonly isFinal?: boolean;
  /** The work is worse than before the plan. */
  readonly isWorse?: true;
  /** The work is good again, so nobody needs a page. */
  readonly hasRecovered?: true;
  /** Conditions that are not met do not count against the plan. */
  readonly excuses?: boolean;
  /** The result needs until then to show, even past the plan's deadline. */
  readonly needsUntilMs?: number;
}

/** A judgement, and what to remember for the next one. */
export interface Judged<Result = Judgement> {
  readonly judgement: Result;
  readonly watch: AttemptWatch;
}

/** A plan's own success conditions, as last measured. */
export interface Conditions {
  readonly holds: boolean;
  readonly met: Statement;
  readonly unmet: readonly Statement[];
  /** The plan's deadline has passed. */
  readonly isDue: boolean;
}

export interface Ending extends Pick<Judgement, 'result' | 'verifiedBy' | 'isWorse' | 'hasRecovered'> {
  readonly why: Statement;
}
