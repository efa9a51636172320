import type { NotificationMessage } from '../../model/alerts/paging.ts';
import type { IncidentSummary } from '../../views/incident.ts';
import { incidentPageSize } from '../../views/incident-page.ts';

export interface StormOptions {
  readonly pods: number;
  readonly nodes: number;
  readonly containers: number;
  /** How long the agent runs before the storm. */
  readonly calmS: number;
  /** How long the storm is watched. */
  readonly watchS: number;
  /** The preset that `init` writes. Under `ask`, the plan that a page names is approved. */
  readonly policy: 'autonomous' | 'ask';
  /** Holds each storm's configuration, log and journal. */
  readonly folder: string;
}

export interface ReceivedMessage extends NotificationMessage {
  readonly atMs: number;
}

/** A real engine with an agent on it, ready for one storm. */
export interface Stage {
  /** Such as `10 of 100 nodes are lost`. */
  readonly description: string;
  /** The nodes and workloads that the storm reaches. A fault of any other is false. */
  readonly struck: ReadonlySet<string>;
  /** The processes to measure, by name. Null stands for one that is not running. */
  readonly processes: () => Promise<Readonly<Record<string, number | null>>>;
  readonly strike: () => Promise<void>;
  /** Whether everything runs as before the storm. */
  readonly isRepaired: () => Promise<boolean>;
  readonly messages: () => Promise<readonly ReceivedMessage[]>;
  readonly incidents: () => Promise<readonly IncidentSummary[]>;
  /** Runs `homeostat approve` with these arguments. */
  readonly approve: (args: readonly string[]) => Promise<unknown>;
  readonly restarts: () => Promise<number>;
  /** The agent's calls in the last minute, if the engine has a budget for them. */
  readonly calls?: () => Promise<{ readonly used: number; readonly budget: number }>;
}

/** The page of `GET /v1/incidents` that holds the most. */
export const incidentsPath = `/v1/incidents?limit=${incidentPageSize.max}`;
