import type { IncidentId } from '../../../model/entity.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';

/** One open incident and what the correlator remembers of it. */
export interface Case {
  incident: Incident;
  diagnosis: Diagnosis | null;
  /** Its signals as last seen. While its recovery is pending, only those that have not recovered. */
  readonly signals: Map<string, Signal>;
  /** Ids of signals that had ended when something else went down: they do not speak about that. */
  readonly past: Set<string>;
  /** Since when none of its signals is raised; null while one is. */
  quietSinceMs: number | null;
  diagnosedAtMs: number;
  /** Since when another cause leads only because the first one's evidence is gone; null while it does not. */
  aftermathSinceMs: number | null;
}

export interface IncidentBook {
  readonly cases: Map<IncidentId, Case>;
  /** Signals of incidents that have recovered lately: baselines still reach back to them. */
  recovered: { readonly signal: Signal; readonly atMs: number }[];
  /** When incidents were opened on log text alone, within the last hour. */
  suspectedAtMs: number[];
}
