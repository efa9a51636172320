import type { Profile } from '../config/profile.ts';
import type { Probe } from '../config/sli.ts';
import type { CommandResult } from '../model/command.ts';
import type { UserCause } from '../model/conditions/user-cause.ts';
import type { ClusterId } from '../model/entity.ts';
import { type ConfiguredModel, competingModels } from '../model/prediction/own-model.ts';
import type { Statement } from '../model/statement.ts';
import { type AnalysisState, createAnalysis, restoreAnalysis } from './analyze/analysis-state.ts';
import { restoreSloBudgets } from './analyze/detectors/stored-budgets.ts';
import { createExternalReportState, type ExternalReportState } from './analyze/external/ingest-reports.ts';
import type { FailureModel } from './analyze/predict/failure/failure-model.ts';
import { type CapacityState, createCapacityState } from './capacity/plan-capacity.ts';
import { createExecutions, type Executions } from './execute/executor.ts';
import { createPagingState, type PagingState } from './execute/paging.ts';
import { createGiveBackState, type GiveBackState } from './give-back/state.ts';
import { createGuard, type Guard } from './guard/guard.ts';
import { recalledDeploys } from './guard/manual-changes.ts';
import type { IntegrationCapabilities } from './integration.ts';
import { createKnowledge, type Knowledge } from './knowledge/knowledge.ts';
import { restoreCachedOutputs } from './knowledge/model-outputs.ts';
import { createExpiryState, type ExpiryState } from './monitor/absences.ts';
import { createPatchExposureTimer, type PatchExposureTimer } from './monitor/exposure.ts';
import { createMonitor, type Monitor, type MonitorOptions } from './monitor/monitor.ts';
import type { DeclaredDependencies } from './monitor/service-edges.ts';
import { createPatchingState, type PatchingState } from './patching/state.ts';
import type { AgentStateForPlanner } from './plan/planner-scope.ts';
import { createPlanner, type Planner } from './plan/planner-state.ts';
import { createProposalState, type ProposalState } from './plan/proposals/state.ts';
import type { Policy } from './policy/policy.ts';

export type AgentOptions = AgentStateForPlanner['options'] & {
  readonly clusterId: ClusterId;
  /** The configured integrations: what observes the cluster, and which actions each supports. */
  readonly integrations: readonly IntegrationCapabilities[];
  readonly causes?: readonly UserCause[] | undefined;
  readonly dependencies?: DeclaredDependencies | undefined;
  readonly applications?: Monitor['applications'] | undefined;
  readonly roles?: MonitorOptions['roles'];
  readonly guessedRoles?: MonitorOptions['guessedRoles'];
  /** The probes that an earlier `init` chose. `status` names those that are not sent. */
  readonly unreviewedProbes?: readonly Probe[];
  /** The image of each service when commands were drafted for it. `status` names the others. */
  readonly draftedFor?: { readonly images: Readonly<Record<string, string>>; readonly hasModel: boolean } | undefined;
  readonly waitingCommands?: MonitorOptions['waitingCommands'];
  readonly sliSettings?: Monitor['sliSettings'] | undefined;
  readonly profiles?: readonly Profile[] | undefined;
  readonly queriedSeriesMax?: number;
  readonly diskModel?: FailureModel | undefined;
  readonly ownModels?: readonly ConfiguredModel[];
  /**
   * Shadow mode: this agent only makes and evaluates plans, for comparison with the plans of the agent that acts. It
   * never requests approval or acts.
   */
  readonly shadows?: boolean;
  /** For a replay: plans are made as if an engine ran what the servers list. Incidents keep their trust. */
  readonly assumesEngine?: boolean;
};

/**
 * The entire state of the agent. Each phase of the control loop (monitor, analyze, plan, guard, execute) changes only
 * its own part.
 */
export interface AgentState {
  /** A review replaces them while the agent runs. */
  options: AgentOptions;
  readonly monitor: Monitor;
  readonly exposure: PatchExposureTimer;
  readonly expiry: ExpiryState;
  readonly analysis: AnalysisState;
  /** Detector state for pushed telemetry and alerts, which must not affect what `analysis` finds. */
  readonly pushed: AnalysisState;
  /** Alerts, silences and changes reported by external systems. */
  readonly reports: ExternalReportState;
  readonly planner: Planner;
  readonly proposals: ProposalState;
  readonly capacity: CapacityState;
  readonly giveBack: GiveBackState;
  readonly patching: PatchingState;
  readonly guard: Guard;
  readonly executions: Executions;
  readonly calls: PagingState;
  readonly knowledge: Knowledge;
  /** Results of commands by idempotency key, so that a repeated click has one effect. */
  readonly answered: Map<string, CommandResult<Statement>>;
}

/**
 * Creates the agent's state, on first start or after a crash. Open incidents, approval requests, unfinished plans and
 * model choices are restored. The cluster is observed from scratch.
 * @param knowledge the state derived from the journal; the agent takes ownership of it
 * @param learned saved model state by series, from the model store
 */
export function createAgentState(
  options: AgentOptions,
  policy: Policy,
  knowledge: Knowledge = createKnowledge(),
  learned: ReadonlyMap<string, string> = new Map(),
): AgentState {
  restoreCachedOutputs(knowledge, learned);
  const analysis = restoreAnalysis(knowledge, learned, competingModels(options.ownModels ?? [], knowledge.ownModels));
  const pushed = createAnalysis();
  // Release 0.3.0 stored the budgets of queried SLOs under a key of their own.
  for (const trust of ['queried', 'engine']) restoreSloBudgets(analysis.slo, trust, learned);
  restoreSloBudgets(pushed.slo, 'pushed', learned);
  const monitor = createMonitor(options);
  monitor.pipeline.restore(learned);
  monitor.events.push(...recalledDeploys(knowledge, monitor.eventRetentionMs));
  return {
    options,
    monitor,
    exposure: createPatchExposureTimer(),
    expiry: createExpiryState(learned),
    analysis,
    pushed,
    reports: createExternalReportState(),
    planner: createPlanner(knowledge),
    proposals: createProposalState(knowledge),
    capacity: createCapacityState(knowledge, learned),
    giveBack: createGiveBackState(knowledge),
    patching: createPatchingState(learned),
    guard: createGuard(policy),
    executions: createExecutions(),
    calls: createPagingState(),
    knowledge,
    answered: new Map(),
  };
}
