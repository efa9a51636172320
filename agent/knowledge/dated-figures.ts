import type { Diagnosis, Evidence, RankedCause } from '../../model/incident.ts';
import type { Signal } from '../../model/signal.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import type { Knowledge } from './knowledge.ts';

/* Signals and diagnoses are journalled only when they change much, so their figures can be far older than the screen. */

interface Reading {
  readonly knowledge: Pick<Knowledge, 'signals'>;
  readonly nowMs: number;
}

/** Adds the time to a text whose figures are more than a minute old. */
export function dated(text: Statement, atMs: number, nowMs: number, isExact = true): Statement {
  const ageMs = nowMs - atMs;
  return ageMs <= minuteMs ? text : statement('as-of', { text, atMs, isExact, showsDate: ageMs > 12 * hourMs });
}

/** Evidence quotes a signal. Once that has cleared or changed, only the time of the diagnosis is known. */
export function datedEvidence(
  { knowledge, nowMs }: Reading,
  { signalId, text }: Omit<Evidence, 'id'>,
  diagnosedAtMs: number,
): Statement {
  const signal = knowledge.signals.get(signalId ?? '');
  const isQuoted = signal !== undefined && signal.atMs <= diagnosedAtMs;
  return dated(text, isQuoted ? signal.atMs : diagnosedAtMs, nowMs, isQuoted || signalId === null);
}

export function datedDiagnosis(reading: Reading, diagnosis: Diagnosis | undefined): Diagnosis | undefined {
  if (diagnosis === undefined) return undefined;
  const withTime = (evidence: Evidence) => ({ ...evidence, text: datedEvidence(reading, evidence, diagnosis.atMs) });
  const withTimes = (cause: RankedCause): RankedCause => ({
    ...cause,
    evidenceFor: cause.evidenceFor.map(withTime),
    evidenceAgainst: cause.evidenceAgainst.map(withTime),
  });
  const { causes, suspects } = diagnosis;
  return { ...diagnosis, causes: causes.map(withTimes), ...(suspects && { suspects: suspects.map(withTimes) }) };
}

export const datedSignal = (signal: Signal, nowMs: number): Signal => ({
  ...signal,
  explanation: dated(signal.explanation, signal.atMs, nowMs),
});
