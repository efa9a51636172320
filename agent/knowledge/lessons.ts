import { entityKey, type IncidentId } from '../../model/entity.ts';
import type { Feedback, NamedCause, Shape } from '../../model/feedback.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import type { ControlRecord } from '../../model/record.ts';
import { leadSignal, type Signal, type SignalKind } from '../../model/signal.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { boundsOf, covers, isOpinion, isSameWay, shapeOf, withShape } from './shapes.ts';

/** What the agent claimed in one incident, so that it can be judged afterwards. */
export interface Claims {
  /** The kind of signal that opened it. */
  readonly detector: SignalKind;
  /** Every cause that ever led, as it was first named. */
  readonly causes: readonly NamedCause[];
  /** Of its signals that have ended. */
  readonly shapes: readonly Shape[];
  /** It ended with its signals: not as part of another one, nor by a person's word. */
  readonly ranItsCourse: boolean;
  /** It opened during, or just after, another one whose cause had been found. */
  readonly isAftermath: boolean;
}

/** The part of knowledge that the agent learns from. */
export interface Lessons {
  readonly claims: Map<IncidentId, Claims>;
  readonly feedback: Map<IncidentId, Feedback>;
}

interface Known extends Lessons {
  readonly incidents: ReadonlyMap<IncidentId, Incident>;
  readonly signals: ReadonlyMap<string, Signal>;
}

export function isSameCause(a: NamedCause, b: NamedCause): boolean {
  return a.kind === b.kind && entityKey(a.entity) === entityKey(b.entity);
}

export function rememberIncident(knowledge: Known, incident: Incident): void {
  const { claims, signals } = knowledge;
  const { id, signalIds, resolvedAtMs } = incident;
  const known = claims.get(id);
  const raised = signalIds.flatMap((signalId) => signals.get(signalId) ?? []);
  if (known === undefined && raised.length > 0) {
    const isAftermath = followsAnother(knowledge, incident);
    claims.set(id, { detector: leadSignal(raised).kind, isAftermath, causes: [], shapes: [], ranItsCourse: false });
  }
  if (known !== undefined && resolvedAtMs !== null) claims.set(id, { ...known, ranItsCourse: raised.length === 0 });
}

/** What piled up during a fault shows for about so long after it. */
const aftermathMs = 120_000;

function followsAnother({ claims, incidents }: Known, { openedAtMs }: Incident): boolean {
  return incidents
    .values()
    .filter(({ id, trust }) => trust !== 'pushed' && claims.get(id)?.causes[0] !== undefined)
    .some(({ resolvedAtMs }) => openedAtMs <= (resolvedAtMs ?? Infinity) + aftermathMs);
}

export function rememberCause({ claims }: Lessons, { incidentId, causes: [first] }: Diagnosis): void {
  const known = claims.get(incidentId);
  if (known === undefined || first === undefined || known.causes.some((one) => isSameCause(one, first))) return;
  const { kind, entity, confidence } = first;
  claims.set(incidentId, { ...known, causes: [...known.causes, { kind, entity, confidence }] });
}

/** People judge in the morning what ended at night; and how long that lasts which they judged at once shows only now. */
export function rememberEnd({ claims, feedback, incidents, signals }: Known, signal: Signal): void {
  if (!isOpinion(signal)) return;
  const ended = shapeOf(signal);
  for (const { id, resolvedAtMs, signalIds } of incidents.values()) {
    const known = resolvedAtMs === null && signalIds.includes(signal.id) ? claims.get(id) : undefined;
    if (known !== undefined) claims.set(id, { ...known, shapes: withShape(known.shapes, ended) });
  }
  const goesOn = (other: Signal) => other.severity !== 'info' && isOpinion(other) && isSameWay(shapeOf(other), ended);
  for (const [id, said] of feedback) {
    const open = said.shapes.find((one) => one.toMs === null && isSameWay(one, ended));
    if (open === undefined || signals.values().some(goesOn)) continue;
    // What went beyond its bounds is nothing that they have judged.
    const whole = covers(open, ended, signal.atMs) ? ended : { ...open, toMs: ended.toMs };
    feedback.set(id, { ...said, shapes: withShape(said.shapes, whole) });
  }
}

/** The last word on an incident counts. */
export function rememberFeedback({ feedback }: Lessons, record: ControlRecord): void {
  for (const [id, { untilMs }] of feedback) if (id === record.incidentId || untilMs <= record.atMs) feedback.delete(id);
  if (record.feedback !== undefined) feedback.set(record.feedback.incidentId, record.feedback);
}

export function standingFeedback({ feedback }: Pick<Lessons, 'feedback'>, nowMs: number): Feedback[] {
  return [...feedback.values()].filter(({ untilMs }) => untilMs > nowMs);
}

/** What a word changes for as long as it stands. */
export function effectsOf({ says, shapes, denied }: Feedback): Statement[] {
  if (says !== 'not-an-incident')
    return denied.map(({ kind, entity }) => stated('cause-set-aside', { cause: kind, of: entity.id }));
  return shapes.map((one) => stated('shape-excused', { series: one.series, unit: one.unit, ...boundsOf(one) }));
}
