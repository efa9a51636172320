import { entityKey, type IncidentId } from '../../model/entity.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import type { CauseSummary, Feedback, SignalShape } from '../../model/incidents/feedback.ts';
import type { ControlRecord } from '../../model/record.ts';
import { mostSevereSignal, type Signal, type SignalKind } from '../../model/signal.ts';
import { type Statement, statement } from '../../model/statement.ts';
import {
  isAnomalySignal,
  isSameSeriesAndDirection,
  isWithinKnownSignalShape,
  mergeSignalShape,
  signalShapeBounds,
  signalShapeOf,
} from './signal-shapes.ts';

/** What the agent detected and diagnosed during one incident. Retained to check later whether it was right. */
export interface IncidentFindingsForScoring {
  /** The kind of signal that opened the incident. */
  readonly detector: SignalKind;
  /** Every cause that was ever ranked first, as first reported. */
  readonly causes: readonly CauseSummary[];
  /** The shapes (series, direction, peak and duration) of the incident's anomalies that have cleared. */
  readonly shapes: readonly SignalShape[];
  /** The incident ended because its signals cleared, not by a merge or an operator's command. */
  readonly ranItsCourse: boolean;
  /** The incident opened during or shortly after another one with a diagnosed cause. */
  readonly isAftermath: boolean;
}

/** The part of `Knowledge` that the agent learns from: its own assertions and operators' feedback. */
export interface FeedbackKnowledge {
  readonly claims: Map<IncidentId, IncidentFindingsForScoring>;
  readonly feedback: Map<IncidentId, Feedback>;
}

interface FeedbackScope extends FeedbackKnowledge {
  readonly incidents: ReadonlyMap<IncidentId, Incident>;
  readonly signals: ReadonlyMap<string, Signal>;
}

export function isSameCause(a: CauseSummary, b: CauseSummary): boolean {
  return a.kind === b.kind && entityKey(a.entity) === entityKey(b.entity);
}

export function rememberIncident(knowledge: FeedbackScope, incident: Incident): void {
  const { claims, signals } = knowledge;
  const { id, signalIds, resolvedAtMs } = incident;
  const known = claims.get(id);
  const raised = signalIds.flatMap((signalId) => signals.get(signalId) ?? []);
  if (known === undefined && raised.length > 0) {
    const isAftermath = followsAnother(knowledge, incident);
    claims.set(id, {
      detector: mostSevereSignal(raised).kind,
      isAftermath,
      causes: [],
      shapes: [],
      ranItsCourse: false,
    });
  }
  if (known !== undefined && resolvedAtMs !== null) claims.set(id, { ...known, ranItsCourse: raised.length === 0 });
}

/** How long a backlog from a fault typically stays visible after the fault ends. */
const aftermathMs = 120_000;

function followsAnother({ claims, incidents }: FeedbackScope, { openedAtMs }: Incident): boolean {
  return incidents
    .values()
    .filter(({ id, trust }) => trust !== 'pushed' && claims.get(id)?.causes[0] !== undefined)
    .some(({ resolvedAtMs }) => openedAtMs <= (resolvedAtMs ?? Infinity) + aftermathMs);
}

export function rememberTopRankedCause(
  { claims }: FeedbackKnowledge,
  { incidentId, causes: [first] }: Diagnosis,
): void {
  const known = claims.get(incidentId);
  if (known === undefined || first === undefined || known.causes.some((one) => isSameCause(one, first))) return;
  const { kind, entity, confidence } = first;
  claims.set(incidentId, { ...known, causes: [...known.causes, { kind, entity, confidence }] });
}

/**
 * Stores the peak and duration of a cleared anomaly, for later feedback. If feedback was given while the signal was
 * still raised, updates that feedback with the final values.
 */
export function rememberEndedSignalShape(
  { claims, feedback, incidents, signals }: FeedbackScope,
  signal: Signal,
): void {
  if (!isAnomalySignal(signal)) return;
  const ended = signalShapeOf(signal);
  for (const { id, resolvedAtMs, signalIds } of incidents.values()) {
    const known = resolvedAtMs === null && signalIds.includes(signal.id) ? claims.get(id) : undefined;
    if (known !== undefined) claims.set(id, { ...known, shapes: mergeSignalShape(known.shapes, ended) });
  }
  const isStillRaised = (other: Signal) =>
    other.severity !== 'info' && isAnomalySignal(other) && isSameSeriesAndDirection(signalShapeOf(other), ended);
  for (const [id, given] of feedback) {
    const open = given.shapes.find((one) => one.toMs === null && isSameSeriesAndDirection(one, ended));
    if (open === undefined || signals.values().some(isStillRaised)) continue;
    // If the anomaly grew after the operator dismissed it, keep the smaller peak that the operator saw. Otherwise
    // larger anomalies would be ignored in future too.
    const whole = isWithinKnownSignalShape(open, ended, signal.atMs) ? ended : { ...open, toMs: ended.toMs };
    feedback.set(id, { ...given, shapes: mergeSignalShape(given.shapes, whole) });
  }
}

/** The latest feedback on an incident replaces any earlier one. */
export function rememberFeedback({ feedback }: FeedbackKnowledge, record: ControlRecord): void {
  for (const [id, { untilMs }] of feedback) if (id === record.incidentId || untilMs <= record.atMs) feedback.delete(id);
  if (record.feedback !== undefined) feedback.set(record.feedback.incidentId, record.feedback);
}

export function activeFeedback({ feedback }: Pick<FeedbackKnowledge, 'feedback'>, nowMs: number): Feedback[] {
  return [...feedback.values()].filter(({ untilMs }) => untilMs > nowMs);
}

/** Describes what a piece of feedback changes until it expires. */
export function feedbackEffects({ says, shapes, denied }: Feedback): Statement[] {
  if (says !== 'not-an-incident')
    return denied.map(({ kind, entity }) => statement('cause-set-aside', { cause: kind, of: entity.id }));
  return shapes.map((one) =>
    statement('shape-excused', { series: one.series, unit: one.unit, ...signalShapeBounds(one) }),
  );
}
