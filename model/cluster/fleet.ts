/** How often a playbook succeeded and failed for one kind of cause. */
export interface PlaybookExperience {
  readonly playbook: string;
  readonly cause: string;
  readonly succeeded: number;
  readonly failed: number;
}

/** The data that an agent receives from the database that it shares with the agents of other clusters (the fleet). */
export interface FleetUpdate {
  /** The text of the limits that apply to all agents in the fleet. Empty if there are none; null while unknown. */
  readonly limits: string | null;
  /** Playbook results from the fleet's other agents, one entry per agent, playbook and cause. */
  readonly priors: readonly PlaybookExperience[];
}

/** An agent's latest report, as stored in the fleet database. */
export interface AgentReport {
  readonly agent: string;
  /** The report's age by the database's clock. */
  readonly ageMs: number;
  /** The report as JSON text. Another machine wrote it, so validate it before use. */
  readonly report: string;
}

/** The result of one read of the fleet database. */
export interface FleetQueryResult {
  readonly limits: string;
  readonly words: readonly AgentReport[];
}
