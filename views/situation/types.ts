import type { DecisionId, EntityRef, IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { ShownWrittenLine } from '../../model/plans/written-line.ts';

/** What every front end shows first. All texts are in the reader's language, and all lists have the worst first. */
export interface Situation {
  readonly atMs: number;
  /** `unknown`: nothing is seen to be wrong, but the agent lacks data. */
  readonly level: 'critical' | 'warning' | 'ok' | 'unknown';
  /** The worst impact, or else the worst cause, or that all is well. */
  readonly headline: string;
  /** Of the most severe open incident. */
  readonly severity: Incident['severity'] | null;
  readonly impacts: readonly SituationImpact[];
  /** One per fault. */
  readonly causes: readonly SituationCause[];
  /** The step that helps most comes first. */
  readonly steps: readonly NextStep[];
  /** What keeps the agent itself from seeing, acting or paging. */
  readonly agentProblems: readonly AgentProblem[];
}

export interface SituationImpact {
  readonly kind: 'writes-rejected' | 'bad-work' | 'unavailable' | 'slo-missed' | 'forecast' | 'degraded';
  readonly level: 'critical' | 'warning';
  readonly entity: EntityRef;
  /** Such as `orders rejects all writes`. */
  readonly title: string;
  /** How far, such as `oldest message 11 min (SLO 30 s)`. */
  readonly detail: string;
  /** Null if it is a forecast, or its start is unknown. */
  readonly sinceMs: number | null;
  /** The start of the incident, if the impact began with it. Screens show this in place of `sinceMs`. */
  readonly incidentStartMs?: number;
  readonly sloId: string | null;
  /** Set if it is counted by an SLI. */
  readonly sliId?: string;
  /** The unspent share of the error budget. */
  readonly budgetRatio: number | null;
  /** Only the first few impacts have one. */
  readonly chart: SituationChart | null;
}

export interface SituationChart {
  /** Such as `oldest message of orders`. */
  readonly title: string;
  readonly entity: EntityRef;
  readonly metric: string;
  /** In UCUM notation. */
  readonly unit: string;
  /** At most 60 points of the last 30 minutes. */
  readonly measured: readonly (readonly [atMs: number, value: number])[];
  readonly limit: number | null;
  /** The forecast if nothing is done; empty if there is none. */
  readonly without: readonly (readonly [atMs: number, value: number])[];
  /** What the plan is expected to give; empty outside an approval card. */
  readonly withPlan: readonly (readonly [atMs: number, value: number])[];
}

export interface SituationCause {
  /** The incident to open. Two causes can share one. */
  readonly incidentId: IncidentId;
  /** All open incidents that name this fault. */
  readonly incidentIds: readonly IncidentId[];
  /** Null while there is no diagnosis. */
  readonly kind: string | null;
  readonly entity: EntityRef;
  readonly severity: Incident['severity'];
  readonly state: Incident['state'];
  /** Such as `broker-2 hung`. */
  readonly title: string;
  /** The main evidence, in one sentence; may be empty. */
  readonly detail: string;
  readonly sinceMs: number;
  /** The start of the incident, unless this fault joined it later. Screens show this in place of `sinceMs`. */
  readonly incidentStartMs?: number;
  /** The title is in the future tense, so its age must not read like the time left. */
  readonly isPrediction?: true;
}

export interface NextStep {
  /** The decision's id, or the incident's if there is no plan. */
  readonly id: DecisionId | IncidentId;
  readonly incidentId: IncidentId;
  readonly decisionId: DecisionId | null;
  readonly severity: Incident['severity'];
  /** `manual`: the agent has no plan. `waiting`: the plan starts by itself. */
  readonly state: 'approval' | 'blocked' | 'manual' | 'waiting' | 'acting' | 'verifying';
  /** Whether nothing happens without a person. */
  readonly needsYou: boolean;
  /** Such as `Roll back worker v2 → v1`. */
  readonly title: string;
  /** Such as `restores the quorum of orders`; may be empty. */
  readonly helps: string;
  /** The text of a plan that the model wrote. Show all of the lines, or none and no way to approve. */
  readonly written?: readonly ShownWrittenLine[];
  /** The state in a few words, such as `needs approval, 5 min left` or `blocked: no rule allows it`. */
  readonly stateText: string;
  /** When the request expires, the wait ends or the verification times out. */
  readonly untilMs: number | null;
  /** Up to two other moves, or else what was dropped and why. Absent if there is none. */
  readonly otherOptions?: readonly string[];
  /** The command for each of those moves; null if the reader may not run it. */
  readonly otherCommands?: readonly (string | null)[];
  /** Lasting blocks first. */
  readonly blocks: readonly StepBlock[];
  /** Only those that the agent would accept now, from a person with the right to give them. */
  readonly commands: readonly OfferedCommand[];
}

export interface StepBlock {
  readonly rule: string;
  readonly code: string;
  readonly why: string;
  readonly freedBy: string;
  /** Null if waiting does not end it. */
  readonly endsAtMs: number | null;
  /** One line of YAML for `rules:`, if no rule allows the action. */
  readonly ruleToAdd: string | null;
}

export interface OfferedCommand {
  /** `shell` is an engine's own command, and `propose` lists what can be proposed: show their `cli`. */
  readonly kind: 'approve' | 'reject' | 'offer-again' | 'override' | 'resume' | 'propose' | 'shell' | 'show';
  /** For a button. */
  readonly label: string;
  /** The whole command line. */
  readonly cli: string;
  /** Set for `approve` and `reject`. */
  readonly planHash?: string;
}

export interface AgentProblem {
  readonly kind:
    | 'stopped'
    | 'paused'
    | 'not-ready'
    | 'standby'
    | 'policy'
    | 'window'
    | 'stale-data'
    | 'slo-unmeasured'
    | 'paging'
    | 'own';
  readonly text: string;
  readonly commands: readonly OfferedCommand[];
}
