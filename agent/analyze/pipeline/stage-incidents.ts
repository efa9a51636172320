import { isSameEntity } from '../../../model/entity.ts';
import { causeTraits, type Diagnosis, type Incident, isBuiltInCause } from '../../../model/incident.ts';
import { statement } from '../../../model/statement.ts';
import type { Pipeline } from '../../monitor/pipeline/pipeline.ts';
import type { SignalGroup } from '../incidents/group-signals.ts';
import type { TrackedIncident } from '../incidents/incident-registry.ts';
import { catchUpMs } from '../incidents/timing.ts';
import { isStageFault } from './stage-signals.ts';

/** Keeps the symptoms at other stages out of the incident's diagnosis. */
export function setSymptomsAside(one: TrackedIncident, { symptoms, anchor }: SignalGroup, nowMs: number): void {
  if (symptoms === undefined) return;
  for (const { id } of symptoms) one.supersededSignalIds.add(id);
  one.foldedAtMs = nowMs;
  // A symptom may have been diagnosed before its cause showed.
  const blamed = one.diagnosis?.causes[0]?.entity;
  if (
    blamed &&
    !isSameEntity(anchor, one.incident.entity) &&
    symptoms.some(({ entity }) => isSameEntity(entity, blamed))
  )
    one.diagnosis = null;
}

/** True if the broken stage has just recovered, and the group holds only what is left of its symptoms. */
export function isLeftOfSymptoms(one: TrackedIncident, { signals, anchor }: SignalGroup, nowMs: number): boolean {
  if (one.foldedAtMs === undefined || Math.abs(nowMs - one.foldedAtMs) > catchUpMs) return false;
  return (
    !isSameEntity(anchor, one.incident.entity) &&
    signals.every((signal) => (isStageFault(signal) ? one.supersededSignalIds : one.signals).has(signal.id))
  );
}

/** Titles the incident of a stage by its cause, in place of the signal that happened to come first. */
export function withCauseAsTitle(
  incident: Incident,
  { causes: [cause], atMs }: Diagnosis,
  pipeline: Pipeline,
): Incident {
  if (incident.title.code !== 'trouble' && incident.title.code !== 'stage-cause') return incident;
  if (cause === undefined || !isBuiltInCause(cause.kind) || !isSameEntity(cause.entity, incident.entity))
    return incident;
  if (pipeline.nodeOf(incident.entity) === undefined) return incident;
  const title = statement('stage-cause', { template: causeTraits[cause.kind].title, entity: cause.entity.id });
  return { ...incident, atMs, title };
}
