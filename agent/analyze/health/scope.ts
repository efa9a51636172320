import type { Topology } from '../../monitor/topology.ts';
import type { AnalysisState } from '../analysis-state.ts';

/** What health is read from. Without telemetry, only the engines' inventory is judged. */
export interface HealthScope {
  readonly topology: Topology;
  readonly nowMs: number;
  readonly telemetry?: Telemetry | undefined;
}

export interface Telemetry {
  readonly analysis: AnalysisState;
  readonly pushed: AnalysisState;
}
