import type { AgentCommand, CommandResult } from '../model/command.ts';
import type { DecisionId } from '../model/entity.ts';
import type { InvestigationProgress } from '../model/investigation/investigation.ts';
import type { Brief } from '../model/plans/brief.ts';
import type { ApprovalCard } from '../views/approval-card/types.ts';
import type { EntityListQuery, EntityListView, EntityView } from '../views/entities/types.ts';
import type { IncidentView } from '../views/incident.ts';
import type { LogsView } from '../views/logs.ts';
import type { TrafficView } from '../views/map/traffic.ts';
import type { PolicyMatrixView } from '../views/policy-matrix.ts';
import type { UiSnapshot } from './view-model/ui-snapshot.ts';

/** Each gives null if the agent does not know the thing, and rejects if the request fails. */
export interface ViewReader {
  entities(query: EntityListQuery): Promise<EntityListView | null>;
  entity(key: string): Promise<EntityView | null>;
  /** The rates on the map. */
  traffic?(): Promise<TrafficView | null>;
  card(id: DecisionId): Promise<ApprovalCard | null>;
  brief?(id: string): Promise<Brief | null>;
  /** What the journal does not hold of an incident. Absent in the demo. */
  incident?(
    id: string,
  ): Promise<Pick<IncidentView, 'briefing' | 'investigation' | 'newLogLines' | 'abnormalSeries'> | null>;
}

/**
 * The terminal UI's backend, which provides snapshots and accepts commands: a daemon, or a simulation in the same
 * process.
 */
export interface TuiDataSource {
  readonly views: ViewReader;
  snapshot(): UiSnapshot;
  /** Calls the listener whenever a repaint is due; returns a function that unsubscribes it. */
  onChange(listener: () => void): () => void;
  submit(command: AgentCommand): Promise<CommandResult>;
  /** Asks the investigator a question. Rejects if no answer arrives. */
  ask(text: string, follows: boolean, onProgress: (progress: InvestigationProgress) => void): Promise<unknown>;
  /** The recent log lines of the entity with this key. Rejects if the request fails. */
  logs(entity: string): Promise<LogsView>;
  /** Null while the agent has no inventory. Rejects if the request fails. */
  policyMatrix(): Promise<PolicyMatrixView | null>;
  /** Changes the speed of the demo's simulated time; does nothing on a real cluster. */
  changeTime(change: 'faster' | 'slower' | 'hold'): void;
  close(): void;
}
