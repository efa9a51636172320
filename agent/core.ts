import type { Action } from '../model/action.ts';
import type { PreflightResult } from '../model/actions/action-answer.ts';
import type { KeptRepair } from '../model/actions/repair-steps.ts';
import type { ShedWork } from '../model/alerts/load-shedding.ts';
import type { FleetUpdate } from '../model/cluster/fleet.ts';
import type { CommandRequest, CommandResult } from '../model/command.ts';
import type { ActionId, DecisionId, EntityRef } from '../model/entity.ts';
import type { Observation, TrustLevel } from '../model/observation.ts';
import type { PatchPreview, PatchRequest } from '../model/patches/resource-patch.ts';
import type { Plan, Rehearsal } from '../model/plan.ts';
import type { WrittenStepPreview } from '../model/plans/written-repair.ts';
import type { OwnModelRecord } from '../model/prediction/own-model.ts';
import type { AgentRecord, ControlRecord } from '../model/record.ts';
import type { ClusterSnapshot } from '../model/simulation/cluster-snapshot.ts';
import type { Statement } from '../model/statement.ts';
import type { AgentMode } from '../model/verdict.ts';
import type { CombinedIntegrationAnswers } from './monitor/join-facts.ts';
import type { Policy } from './policy/policy.ts';
import type {
  ActiveAlert,
  EngineActionResponse,
  LanguageModelRequest,
  LanguageModelResponse,
  LeaseGrant,
  NotificationMessage,
  PagerAcknowledgement,
} from './ports.ts';
import type { AddressedWrittenStep } from './preview-written.ts';

/** The result of an action call: the engine's response, or the reason that the agent did not send it. */
export type ActionCallResult = EngineActionResponse<string | Statement>;

/**
 * A notification for operators, not yet turned into text. `AgentShell` translates it and redacts secrets before sending
 * it.
 */
export interface AgentNotification extends Omit<NotificationMessage, 'title' | 'text'> {
  readonly title: Statement;
  readonly text: readonly Statement[];
}

/** A notification that stays active until it is resolved. */
export interface ActiveAlertNotification extends Omit<ActiveAlert, 'note'> {
  readonly note: AgentNotification;
}

/** An input to the agent's control loop: an observation, a response to an earlier request, or a command. */
export type CoreInput =
  | {
      readonly type: 'observed';
      readonly source: string;
      /** The sender, for pushed observations. */
      readonly from?: string;
      readonly trust: TrustLevel;
      readonly observations: readonly Observation[];
      /** Why the source could not be read. */
      readonly problem?: string;
    }
  | { readonly type: 'facts'; readonly decisionId: DecisionId; readonly answer: CombinedIntegrationAnswers }
  | { readonly type: 'action-answer'; readonly actionId: ActionId; readonly answer: ActionCallResult }
  /**
   * The journal has durably recorded that the action is about to run, so it may now be sent. Only asynchronous journals
   * report this.
   */
  | { readonly type: 'intent-kept'; readonly action: Action; readonly timeoutMs: number }
  | { readonly type: 'rehearsed'; readonly requestId: string; readonly rehearsals: readonly Rehearsal[] }
  | { readonly type: 'preflighted'; readonly key: string; readonly result: PreflightResult }
  | { readonly type: 'patch-previewed'; readonly requestId: string; readonly preview: PatchPreview }
  | { readonly type: 'written-previewed'; readonly requestId: string; readonly previews: readonly WrittenStepPreview[] }
  | {
      readonly type: 'drafted';
      readonly requestId: string;
      readonly answer: LanguageModelResponse;
    }
  | {
      readonly type: 'inferred';
      readonly id: number;
      readonly model: string;
      readonly output: readonly number[] | null;
    }
  /**
   * A user-supplied model (`models:` in the configuration) has changed, for example because a new version is ready to
   * run.
   */
  | { readonly type: 'own-model'; readonly record: OwnModelRecord }
  | { readonly type: 'command'; readonly request: CommandRequest }
  | ({ readonly type: 'taken' } & PagerAcknowledgement)
  | ({ readonly type: 'fleet' } & FleetUpdate)
  | { readonly type: 'lease'; readonly grant: LeaseGrant | null }
  | { readonly type: 'shed'; readonly work: readonly ShedWork[] }
  | { readonly type: 'stop'; readonly why: string | null }
  | { readonly type: 'accepted-commands'; readonly accepted: readonly AcceptedText[] }
  | PolicyReload;

/** What the owner has accepted in a review. Its `text` is for display, without secrets. Only a command has a `workload`. */
export type AcceptedText = Readonly<
  Record<'name' | 'text' | 'hash' | 'by' | 'at', string> & { workload?: string; kept?: KeptRepair }
>;

/** The result of reading the policy file. With a `problem`, `policy` is the last valid one and `mode` is lowered. */
export interface PolicyReload extends Pick<ControlRecord, 'rejectedFile'> {
  readonly type: 'policy';
  readonly policy: Policy;
  readonly mode: AgentMode;
  readonly problem: string | null;
}

/** What it takes to call an actuator. */
export type AddressedAction = Pick<
  Action,
  'id' | 'incidentId' | 'spec' | 'epoch' | 'integration' | 'knownAs' | 'generation' | 'startedAtMs' | 'unavailableMax'
>;

/** I/O that the control loop asks for. `AgentShell` performs it and passes the result back as a `CoreInput`. */
export type CoreRequest =
  | {
      readonly type: 'read-facts';
      readonly decisionId: DecisionId;
      readonly entities: readonly EntityRef[];
      /** The integrations that will execute the plan. The read succeeds only if all of them respond. */
      readonly needed: readonly string[];
      readonly timeoutMs: number;
    }
  | { readonly type: 'act'; readonly action: Action; readonly timeoutMs: number }
  /**
   * Sends an action to the engine. Requested only after the journal has durably recorded that the action is about to
   * run.
   */
  | { readonly type: 'send'; readonly action: Action; readonly timeoutMs: number }
  | { readonly type: 'read-back'; readonly action: Action; readonly timeoutMs: number }
  | { readonly type: 'preflight'; readonly key: string; readonly action: AddressedAction; readonly timeoutMs: number }
  /** Candidate plans for one decision, and the snapshot from which the twin is built. */
  | {
      readonly type: 'rehearse';
      readonly requestId: string;
      readonly plans: readonly Plan[];
      readonly picture: ClusterSnapshot;
    }
  | {
      readonly type: 'preview-patch';
      readonly requestId: string;
      readonly patch: PatchRequest;
      readonly integration?: string | undefined;
    }
  | { readonly type: 'preview-written'; readonly requestId: string; readonly steps: readonly AddressedWrittenStep[] }
  | { readonly type: 'draft'; readonly requestId: string; readonly request: LanguageModelRequest }
  | { readonly type: 'infer'; readonly id: number; readonly model: string; readonly input: readonly number[] }
  | { readonly type: 'notify'; readonly note: AgentNotification }
  | { readonly type: 'renew-alerts'; readonly alerts: readonly ActiveAlertNotification[] }
  /** Saves the learned state of one series' model, to be restored after a restart. */
  | { readonly type: 'keep-model'; readonly key: string; readonly text: string }
  | { readonly type: 'forget-model'; readonly key: string }
  | { readonly type: 'engage-stop'; readonly why: string }
  | { readonly type: 'release-stop' }
  | {
      readonly type: 'answer-command';
      readonly personId: string;
      readonly idempotencyKey: string;
      readonly result: CommandResult<Statement>;
    };

export interface StepResult {
  /** The records that one tick of the control loop produced, oldest first. They are journalled in one commit. */
  readonly records: readonly AgentRecord[];
  readonly requests: readonly CoreRequest[];
}
