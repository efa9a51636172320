import type { IncidentId } from '../../../model/entity.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';

/** An open incident with the correlator's state for it. */
export interface TrackedIncident {
  incident: Incident;
  diagnosis: Diagnosis | null;
  /** Latest version of each signal. While recovery is pending, only the signals that have not recovered. */
  readonly signals: Map<string, Signal>;
  /** Ids of signals that cleared before a new fault joined the incident. The diagnosis ignores them. */
  readonly supersededSignalIds: Set<string>;
  /** When its last raised signal cleared; null while any is raised. */
  quietSinceMs: number | null;
  diagnosedAtMs: number;
  /**
   * When the evidence for the diagnosed cause disappeared while symptoms remained; null if it has not. The diagnosis is
   * kept for two minutes after that.
   */
  aftermathSinceMs: number | null;
  /** Since when it has harmed work, not counting short breaks; null if it does not now. */
  harmSinceMs: number | null;
  harmCheckedAtMs: number;
  /** How bad the impact in its title is; lower is worse. */
  impactRank: number;
  /** When it last held a broken stage together with symptoms at other stages. */
  foldedAtMs?: number;
}

/** Alerts and pushed signals that show the fault of a trusted incident, by signal id. */
export type JoinedSignals = Map<string, { readonly signal: Signal; readonly incidentId: IncidentId; openAtMs: number }>;

/** The latest time during which an incident harmed work. */
export interface HarmSpan {
  readonly workloadIds: readonly string[];
  readonly sinceMs: number;
  readonly untilMs: number;
}

export interface IncidentRegistry {
  readonly joined: JoinedSignals;
  readonly cases: Map<IncidentId, TrackedIncident>;
  /** Signals of recently recovered incidents, which baselines must still exclude. */
  recovered: { readonly signal: Signal; readonly atMs: number }[];
  /** The incidents that have recovered in the last minutes, whose after-effects may still show. */
  ended: Incident[];
  /** Times within the last hour at which incidents were opened from log text alone. */
  suspectedAtMs: number[];
  /** The harm of the last few minutes, also of incidents that have been closed. */
  readonly recentHarm: Map<IncidentId, HarmSpan>;
}

/** Registers a new incident, or one that was open before a restart, so that its signals continue it. */
export function trackIncident(
  registry: IncidentRegistry,
  incident: Incident,
  diagnosis: Diagnosis | null = null,
  signals?: ReadonlyMap<string, Signal>,
): TrackedIncident {
  const own = incident.signalIds.flatMap((id) => signals?.get(id) ?? []);
  const tracked: TrackedIncident = {
    incident,
    diagnosis,
    signals: new Map(own.map((signal) => [signal.id, signal])),
    supersededSignalIds: new Set(),
    quietSinceMs: null,
    diagnosedAtMs: Number.NEGATIVE_INFINITY,
    aftermathSinceMs: null,
    harmSinceMs: null,
    harmCheckedAtMs: Number.NEGATIVE_INFINITY,
    // After a restart, the title keeps its impact.
    impactRank: incident.impactTitle === undefined ? Number.POSITIVE_INFINITY : 1,
  };
  registry.cases.set(incident.id, tracked);
  return tracked;
}
