import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { CauseKind, Incident } from '../../model/incident.ts';
import type { ControlRecord } from '../../model/record.ts';
import { dayMs } from '../../model/time.ts';
import type { ActionHistoryEntry } from './track-record.ts';

/**
 * How long a finished decision counts towards the guard's windows and track records, in ms. The journal retains it
 * longer.
 */
export const knowledgeRetentionMs = 90 * dayMs;

/** What the guard, the planner and retention still need of an old decision that acted. */
export interface DecisionSummary {
  readonly endedAtMs: number;
  readonly actions: readonly ActionHistoryEntry[];
  readonly refusals?: readonly ActionHistoryEntry[];
  /** The keys of the outstanding changes that it touched. */
  readonly changeKeys?: readonly string[];
  /** The actions that would release again a version that it rolled back, as canonical JSON. */
  readonly rollbackUndos?: readonly string[];
}

/** What calibration and the search for similar incidents still need of an old incident. */
export interface IncidentDigest
  extends Pick<Incident, 'id' | 'entity' | 'openedAtMs' | 'resolvedAtMs' | 'trust' | 'stormId'> {
  /** One of each kind. */
  readonly signalIds: readonly string[];
  readonly cause: CauseKind | null;
}

export interface SummaryKnowledge {
  readonly oldDecisions: Map<DecisionId, DecisionSummary>;
  readonly oldIncidents: Map<IncidentId, IncidentDigest>;
  /** Manual changes that carried out the plan of an old decision, by `manualChangeKey`. */
  readonly oldManualChanges: Map<string, ActionHistoryEntry>;
  /** What ended before this time may have left memory. */
  summarizedBeforeMs: number;
}

export const manualChangeKey = ({ atMs, entity }: ControlRecord): string => `${atMs} ${entity?.kind}/${entity?.id}`;

export const numberOfId = (id: string): number => Number(id.slice(id.indexOf('-') + 1));

export const incidentIdOfNumber = (number: number): IncidentId => `INC-${String(number).padStart(4, '0')}`;
