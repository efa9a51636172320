import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Rendered } from '../../model/messages/render.ts';
import type { JournalRow } from '../../model/record.ts';
import type { AgentStatus } from '../../views/agent-api.ts';
import type { FleetView } from '../../views/fleet/fleet.ts';
import type { Situation } from '../../views/situation/types.ts';

/** The state of the UI's connection to its data source. */
export interface ConnectionStatus {
  readonly state: 'connecting' | 'attached' | 'lost';
  /** The daemon's address, or `simulated`. */
  readonly where: string;
  /** When the connection entered this state, Unix ms. */
  readonly sinceMs: number;
  readonly why: string | null;
}

/** Progress and speed of the demo's simulated day. */
export interface DemoProgress {
  /** Elapsed share of the day, 0 to 1. */
  readonly ratio: number;
  /** Ratio of virtual time to real time. */
  readonly speed: number;
  readonly isHeld: boolean;
  /** One line for the viewer, shown on every screen. */
  readonly caption?: string | undefined;
  /** Who answers the briefs. It has a line of its own below the caption. */
  readonly planner?: string | undefined;
  readonly stage?: DemoStage | null;
  readonly isOver: boolean;
}

/** All data that the terminal UI renders from, at one moment. */
export interface UiSnapshot {
  /** The agent's clock, Unix ms. */
  readonly nowMs: number;
  /** Null until the first response from the agent. */
  readonly status: AgentStatus | Rendered<AgentStatus> | null;
  readonly knowledge: Knowledge;
  readonly inventory: Inventory | null;
  /** The newest journal rows, oldest first. The source decides how many to retain. */
  readonly rows: readonly JournalRow[];
  /** As the agent sees it. Until the agent has sent it, it is derived from the journal. */
  readonly situation?: Situation | undefined;
  readonly fleet?: FleetView | null | undefined;
  readonly link: ConnectionStatus;
  readonly day: DemoProgress | null;
}

/** What the demo wants on the screen. */
export interface DemoStage {
  readonly name: 'evidence' | 'brief' | 'rehearsal' | 'approval' | 'verification';
  readonly incidentId: IncidentId;
  readonly decisionId: DecisionId | null;
}
