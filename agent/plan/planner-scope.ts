import type { Runbook } from '../../model/investigation/runbook.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import type { AnalysisState } from '../analyze/analysis-state.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import type { LlmOptions } from './model/options.ts';
import type { Planner } from './planner-state.ts';
import type { Playbook } from './playbooks/playbook.ts';
import type { ProposalState } from './proposals/state.ts';

/** The part of the agent's state that the planner can access, including the guard. */
export interface AgentStateForPlanner extends AgentStateForGuard {
  readonly planner: Planner;
  readonly proposals: ProposalState;
  readonly pushed: AnalysisState;
  readonly options: AgentStateForGuard['options'] & {
    readonly playbooks: readonly Playbook[];
    /** The owner's runbooks, which the brief quotes. */
    readonly runbooks?: readonly Runbook[] | undefined;
    readonly slos: readonly Slo[];
    /** Whether the twin rehearses plans before the guard evaluates them. */
    readonly rehearses: boolean;
    /** Null if no LLM is configured. */
    readonly advice: LlmOptions | null;
  };
}
