import type { AgentStateForPlanner } from '../planner-scope.ts';

/** The part of the agent's state that a brief is written from. A scan has this much without a control loop. */
export interface BriefSources extends Pick<AgentStateForPlanner, 'monitor' | 'knowledge'> {
  readonly analysis: Pick<AgentStateForPlanner['analysis'], 'badWork'>;
  readonly options: Pick<AgentStateForPlanner['options'], 'runbooks'> &
    Partial<Pick<AgentStateForPlanner['options'], 'advice'>>;
}
