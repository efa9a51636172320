import type { Action } from '../../model/action.ts';
import type { PageRecord } from '../../model/alerts/page-record.ts';
import type { ActionId, DecisionId, EntityKey, EntityRef, IncidentId } from '../../model/entity.ts';
import type { Diagnosis, Incident, RankedCause } from '../../model/incident.ts';
import type { IncidentContext } from '../../model/incidents/incident-context.ts';
import type { Outcome } from '../../model/outcome.ts';
import type { Plan } from '../../model/plan.ts';
import type { Approval } from '../../model/plans/approval.ts';
import type { IncidentOptions, ManualRepair } from '../../model/plans/moves.ts';
import type { Forecast } from '../../model/prediction/forecast.ts';
import type { ModelCard, ModelChange } from '../../model/prediction/model-card.ts';
import type { ModelOutput, OwnModelRecord } from '../../model/prediction/own-model.ts';
import type { ControlRecord, LlmRanking } from '../../model/record.ts';
import type { Signal } from '../../model/signal.ts';
import type { Statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { AlertAndChangeKnowledge } from './alerts-and-changes.ts';
import type { CapacityHistory } from './capacity-history.ts';
import type { ClockKnowledge } from './clock-steps.ts';
import type { HostSecurityUpdateHistory } from './exposure.ts';
import type { FeedbackKnowledge } from './feedback-history.ts';
import type { NotificationKnowledge } from './notifications.ts';
import type { LedgerKnowledge } from './outstanding.ts';
import type { FailurePredictionKnowledge } from './predictions.ts';
import type { RecoveryFacts } from './recovery-facts.ts';
import type { RolloutKnowledge } from './rollouts.ts';

import type { SummaryKnowledge } from './summaries.ts';

/** One plan together with its verdict, approval, actions and outcome. */
export interface Decision {
  readonly id: DecisionId;
  readonly plan: Plan;
  verdict: Verdict | null;
  /** The guard's warning of a migration. It is kept here because the verdict after an approval lists no dangers. */
  migration?: Statement;
  approval: Approval | null;
  advice: LlmRanking | null;
  readonly actions: Map<ActionId, Action>;
  /**
   * When each action was first journalled, just before it was sent. Stored separately, because later records of the
   * action overwrite its timestamp.
   */
  readonly intendedAtMs: Map<ActionId, number>;
  outcome: Outcome | null;
  /** The plan succeeded, but the same cause soon needed another plan. */
  relapsed: boolean;
  /** Ids of the targets on which the fault recurred. */
  relapsedOn?: readonly string[];
  /** Its change was given back, at least in part. */
  givenBack?: true;
  /**
   * What user-supplied models predicted about the plan's entities when the plan was made. Absent if there were no
   * predictions.
   */
  readonly models?: readonly ModelOutput[];
}

/** An operator's order not to act on an entity until `untilMs`. */
export interface Hold {
  readonly entity: EntityRef;
  readonly untilMs: number;
  readonly why: Statement;
  readonly personId: string;
}

/**
 * The state derived from the journal. The running agent and all journal readers build it with the same function, so a
 * restarted agent and the UI cannot disagree.
 */
export interface Knowledge
  extends AlertAndChangeKnowledge,
    ClockKnowledge,
    FeedbackKnowledge,
    FailurePredictionKnowledge,
    LedgerKnowledge,
    NotificationKnowledge,
    RecoveryFacts,
    RolloutKnowledge,
    SummaryKnowledge {
  readonly signals: Map<string, Signal>;
  readonly forecasts: Map<string, Forecast>;
  readonly incidents: Map<IncidentId, Incident>;
  readonly diagnoses: Map<IncidentId, Diagnosis>;
  readonly histories: Map<IncidentId, IncidentHistory>;
  readonly decisions: Map<DecisionId, Decision>;
  /** LLM requests to draft a plan for an incident, with their replies, oldest first. */
  readonly drafts: Map<IncidentId, readonly LlmRanking[]>;
  /** The pages that were delivered for each incident, oldest first. */
  readonly calls: Map<IncidentId, readonly PageRecord[]>;
  /** Context for each incident from sources other than the detectors, such as external alerts and changes. */
  readonly contexts: Map<IncidentId, IncidentContext>;
  readonly options: Map<IncidentId, IncidentOptions>;
  /** Oldest first. */
  readonly repairs: ManualRepair[];
  readonly holds: Map<EntityKey, Hold>;
  readonly controls: ControlRecord[];
  /** The last record of each fact that the guard keeps, by `keptFactKey`, oldest first. */
  readonly keptFacts: Map<string, ControlRecord>;
  /** The hash of each command, role, path and profile whose acceptance is journaled, by name. */
  readonly acceptedCommands: Map<string, string>;
  /** Counts of failed and accepted logins, for about the last month. */
  readonly logins: ControlRecord[];
  /** The most recent model changes, oldest first. */
  readonly modelChanges: ModelChange[];
  /** The latest model status for each prediction task and series, keyed by `<task> <series>`. */
  readonly models: Map<string, ModelCard>;
  /** The latest state of each user-supplied model (`models:` in the configuration), by model name. */
  readonly ownModels: Map<string, OwnModelRecord>;
  readonly capacity: Map<EntityKey, CapacityHistory>;
  /** Pending security updates of each host, by node id. */
  readonly exposure: Map<string, HostSecurityUpdateHistory>;
  /** Why an operator paused the agent; null if it is not paused. */
  paused: Statement | null;
  /** Set while old rows are read back for a view: nothing is dropped for its age. */
  readonly keepsAll?: true;
  lastDecisionNumber: number;
  lastIncidentNumber: number;
  /** Incremented by every decision or control record, so that derived data can be cached. */
  changes: number;
}

/** A cause with the part of the incident's title that names it. The cause leads the diagnosis. */
export interface NamedCause {
  readonly title: Statement;
  readonly diagnosis: Diagnosis;
}

/** What later records of an incident must not change. */
export interface IncidentHistory {
  /** The incident's first title. */
  readonly openedAs: Statement;
  /** When its earliest symptom began. The signals themselves are forgotten once they have cleared. */
  readonly firstSymptomAtMs?: number;
  /** Since when the first instance that was diagnosed as crashed or stopped has been down. */
  readonly exitAtMs?: number;
  /** Each change of the leading cause, oldest first. */
  readonly diagnoses: readonly (Pick<Diagnosis, 'atMs' | 'abstained'> & {
    readonly causes: readonly Pick<RankedCause, 'kind' | 'entity' | 'confidence'>[];
  })[];
  /** Each change of a decision's effect or deciding rule, oldest first. */
  readonly verdicts: readonly (Pick<Verdict, 'decisionId' | 'atMs' | 'effect' | 'rule' | 'why'> & {
    readonly isDueToApproval: boolean;
  })[];
  /** The cause that the running repair treats. */
  readonly attempt?: NamedCause & { readonly decisionId: DecisionId };
  /** The cause that a repair has confirmed, or an operator if `decisionId` is null. */
  readonly confirmed?: NamedCause & { readonly decisionId: DecisionId | null; readonly impactTitle: Statement | null };
}
