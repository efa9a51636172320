import type { ChangeRecord } from '../../model/changes/change.ts';
import { type DecisionId, type EntityRef, isSameEntity } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { OutcomeResult } from '../../model/outcome.ts';
import { chooserOf } from '../../model/plans/chooser.ts';
import { minuteMs } from '../../model/time.ts';
import { appliedStepsOf } from './attempts.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';
import { faultsOfStorm, isStorm } from './storms.ts';

/** One change that was made for an incident, and what followed. Attempts are derived from the journal, and not stored. */
export interface Attempt {
  readonly atMs: number;
  /** The action's name, or the kind of a change that the agent only saw. */
  readonly action: string;
  readonly target: EntityRef;
  readonly by: 'agent' | 'person';
  readonly decisionId: DecisionId | null;
  /** Null until it is known. */
  readonly result: OutcomeResult | null;
}

/** An incident that recovers this soon after a manual change counts as repaired by it. */
const helpsWithinMs = 15 * minuteMs;

/** An engine reports a restart or a deploy once it is complete, so after the stop that opened the incident. */
const reactionMsMin = 5_000;

/** Whether a person's change can be a repair. One that came before anybody could react is part of the fault. */
export const isResponseTo = ({ openedAtMs }: Incident, changedAtMs: number): boolean =>
  changedAtMs - openedAtMs >= reactionMsMin;

/** The attempts of an incident, oldest first. */
export function attemptsFor(knowledge: Knowledge, incident: Incident): Attempt[] {
  const faults = isStorm(incident) ? faultsOfStorm(knowledge, incident) : [incident];
  const ofAgent = faults
    .flatMap(({ decisionIds }) => decisionIds)
    .flatMap((id) => knowledge.decisions.get(id) ?? [])
    .flatMap(stepsOfAttempt);
  const changes = changesDuring(knowledge, incident);
  const ofPeople = changes.map(({ atMs, kind, entity }): Attempt => {
    // Several replicas are changed one after the other; anything else that follows may have been the cure.
    const isOvertaken =
      ofAgent.some((later) => later.atMs > atMs) ||
      changes.some((later) => later.atMs > atMs && (later.kind !== kind || isSameEntity(later.entity, entity)));
    const result = isOvertaken ? 'inconclusive' : resultOfManualChange(incident, atMs);
    return {
      atMs,
      action: kind,
      target: entity,
      by: 'person',
      decisionId: null,
      result: result ?? (incident.resolvedAtMs === null ? null : 'inconclusive'),
    };
  });
  return [...ofAgent, ...ofPeople].sort((a, b) => a.atMs - b.atMs);
}

function stepsOfAttempt(decision: Decision): Attempt[] {
  const { id, plan, outcome } = decision;
  return appliedStepsOf(decision).map(({ atMs, spec }) => ({
    atMs,
    action: spec.name,
    target: spec.target,
    by: chooserOf(plan) === 'person' && !plan.proposal?.remembered ? 'person' : 'agent',
    decisionId: id,
    result: outcome?.result ?? null,
  }));
}

/** A change that an engine saw. Anybody may report one, so the others prove nothing. */
export type ObservedChange = ChangeRecord & { readonly entity: EntityRef };
export const isObserved = (change: ChangeRecord): change is ObservedChange =>
  typeof change.what === 'object' && change.what.code === 'changed-by-person' && change.entity !== null;

/** What others changed on an incident's entities while it was open. */
export function changesDuring({ changesMade, diagnoses, decisions }: Knowledge, incident: Incident): ObservedChange[] {
  const { id, entity, workloadIds = [], signalIds, decisionIds, openedAtMs, resolvedAtMs } = incident;
  const ids = new Set([
    entity.id,
    ...workloadIds,
    ...(diagnoses.get(id)?.causes.map((cause) => cause.entity.id) ?? []),
    ...decisionIds.flatMap((decisionId) => decisions.get(decisionId)?.plan.footprint.members ?? []),
  ]);
  const isAbout = ({ kind, id: changedId }: EntityRef) =>
    ids.has(changedId) ||
    // The journal holds no inventory. A replica is named after its workload.
    (kind === 'instance' && ids.has(changedId.replace(/-\d+$/, ''))) ||
    signalIds.some((signalId) => signalId.split(':').includes(`${kind}/${changedId}`));
  return [...changesMade.values().filter(isObserved)].filter(
    (change) => change.atMs > openedAtMs && change.atMs <= (resolvedAtMs ?? Infinity) && isAbout(change.entity),
  );
}

/** Whether a manual change ended an incident, which only measured health does; null if that is not known. */
export function resultOfManualChange(incident: Incident | undefined, atMs: number): OutcomeResult | null {
  const { resolvedAtMs = null, resolution = 'recovered' } = incident ?? {};
  if (resolvedAtMs === null || resolution !== 'recovered') return null;
  return resolvedAtMs - atMs <= helpsWithinMs ? 'succeeded' : 'failed';
}
