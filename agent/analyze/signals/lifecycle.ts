import { exponentialBackoffMs } from '../../../model/backoff.ts';
import type { ReportedCondition } from '../../../model/conditions/condition.ts';
import {
  type ConditionSignal,
  isConditionSignal,
  isLag,
  type Signal,
  type SignalKind,
  signalTraits,
} from '../../../model/signal.ts';
import { type Finding, signalIdOf } from './finding.ts';

/** Lifecycle state of one finding: pending, raised as a signal, or about to clear. */
interface Track {
  readonly firstFoundMs: number;
  lastFoundMs: number;
  /** Lowest and highest value (or score) that the finding has had. */
  low: number;
  high: number;
  /** Null until the finding has persisted long enough to be raised. */
  signal: Signal | null;
  /** How many updates of this reported fault were written to the journal. */
  revisions?: number;
}

export type SignalTracks = Map<string, Track>;

const defaultDelaysMs = [0, 2_000] as const;

// Minimum interval between records that only update a signal's score.
const updateEveryMs = 30_000;
const scoreGrowth = 2;

/** Raises, updates and clears signals based on the detectors' latest findings. Returns the signals that changed. */
export function updateSignalsFromFindings(tracks: SignalTracks, findings: readonly Finding[], nowMs: number): Signal[] {
  const changed: Signal[] = [];
  for (const finding of findings) {
    const id = signalIdOf(finding);
    const value = finding.numbers?.value ?? finding.score;
    const track = tracks.get(id) ?? { firstFoundMs: nowMs, lastFoundMs: nowMs, low: value, high: value, signal: null };
    tracks.set(id, track);
    track.lastFoundMs = nowMs;
    track.low = Math.min(track.low, value);
    track.high = Math.max(track.high, value);
    const next = raiseOrUpdate(track, id, finding, nowMs);
    if (next === null) continue;
    track.signal = next;
    changed.push(next);
  }
  for (const [id, track] of tracks) {
    if (track.lastFoundMs === nowMs) continue;
    const [, clearAfterMs] = delaysOf(id);
    if (track.signal !== null && nowMs - track.lastFoundMs < clearAfterMs) continue;
    tracks.delete(id);
    if (track.signal !== null)
      changed.push({ ...track.signal, atMs: nowMs, clearedAtMs: nowMs, range: [track.low, track.high] });
  }
  return changed;
}

function delaysOf(id: string): readonly [raiseAfterMs: number, clearAfterMs: number] {
  return signalTraits[id.slice(0, id.indexOf(':')) as SignalKind].debounceMs ?? defaultDelaysMs;
}

function raiseOrUpdate(track: Track, id: string, finding: Finding, nowMs: number): Signal | null {
  const { kind, entity, metric, score, severity, model, explanation } = finding;
  const numbers = finding.numbers === undefined ? {} : { numbers: finding.numbers };
  const trust = finding.trust === undefined ? {} : { trust: finding.trust };
  const harm = finding.harm && { harm: finding.harm };
  const stop = finding.stop && { stop: finding.stop };
  const old = track.signal;
  if (old === null) {
    if (nowMs - track.firstFoundMs < delaysOf(id)[0]) return null;
    const sinceMs = Math.min(finding.sinceMs ?? track.firstFoundMs, nowMs);
    return {
      type: 'signal',
      id,
      atMs: nowMs,
      kind,
      entity,
      metric,
      sinceMs,
      clearedAtMs: null,
      score,
      severity,
      model,
      explanation,
      ...numbers,
      ...trust,
      ...harm,
      ...stop,
      ...(finding.condition && { condition: finding.condition }),
    };
  }
  if (isConditionSignal(old)) return reviseCondition(track, old, finding, nowMs);
  const hasSeverityChanged = severity !== old.severity || (finding.harm && !old.harm);
  const hasStopped = isLag(old) && !isLag(finding);
  const hasScoreGrown = score >= scoreGrowth * old.score && nowMs - old.atMs >= updateEveryMs;
  if (!hasSeverityChanged && !hasStopped && !hasScoreGrown) return null;
  const outage = outageOf(old, severity, nowMs);
  return { ...old, atMs: nowMs, score, severity, model, explanation, ...numbers, ...harm, ...stop, ...outage };
}

/** Only the first outage is dated, so that a loss that hovers around the threshold does not page again and again. */
function outageOf(old: Signal, severity: Signal['severity'], nowMs: number): Pick<Signal, 'outageSinceMs'> {
  if (old.kind !== 'bad-work' || severity === old.severity) return {};
  return { outageSinceMs: old.outageSinceMs ?? (old.severity === 'critical' ? old.sinceMs : nowMs) };
}

/**
 * Minimum time between recorded updates of a condition. It doubles with each update, so that a flapping condition
 * writes few records.
 */
const revisionPauseMs = { first: 5_000, most: 300_000 };

function reviseCondition(track: Track, old: ConditionSignal, finding: Finding, nowMs: number): Signal | null {
  const { entity, severity, explanation } = finding;
  const condition = finding.condition!;
  // Update the list of affected entities in memory only. Incident grouping needs it, but it changes too often to write
  // to the journal.
  if (condition.explains !== old.condition.explains)
    track.signal = { ...old, condition: { ...old.condition, explains: condition.explains } };
  if (finding.harm && !old.harm) return { ...old, atMs: nowMs, explanation, condition, harm: true };
  const { revisions = 0 } = track;
  const sinceMs = Math.abs(nowMs - old.atMs);
  const isMoreSevere = condition.severity < old.condition.severity && revisions === 0;
  // If an attack involves new addresses or accounts, record that quickly. An address cannot be blocked until it is in
  // the journal.
  const hasOtherSubjects = subjectsOf(condition) !== subjectsOf(old.condition);
  const pauseMs = exponentialBackoffMs(revisionPauseMs.first, hasOtherSubjects ? 0 : revisions, revisionPauseMs.most);
  // The final count of a loss must reach the journal while the integration still reports it.
  if (condition.loss?.count !== old.condition.loss?.count && sinceMs >= updateEveryMs)
    return { ...old, atMs: nowMs, explanation, condition };
  if (sinceMs < pauseMs && !isMoreSevere) return null;
  if (!hasOtherSubjects && conditionFingerprint(condition) === conditionFingerprint(old.condition)) return null;
  if (hasOnlyLostEvidence(old.condition, condition)) return null;
  track.revisions = revisions + 1;
  return { ...old, atMs: nowMs, entity, severity, explanation, condition };
}

/** A log shows the end of a fault before the metrics do. Its quotes are kept for the incident's record. */
function hasOnlyLostEvidence(old: ReportedCondition, { program, suspected, evidence }: ReportedCondition): boolean {
  if (program === undefined || program.remedy !== old.program?.remedy || suspected !== old.suspected) return false;
  return evidence.length < old.evidence.length;
}

function subjectsOf({ security }: ReportedCondition): string | undefined {
  return security?.subjects
    .flatMap(({ name, entity, vouched }) => (vouched ? `${name} ${entity.id}` : []))
    .sort()
    .join();
}

/**
 * Returns a key for detecting meaningful changes to a condition. Counts, ages and generated pod names are masked,
 * because they change constantly.
 */
function conditionFingerprint({
  type,
  entity,
  severity,
  suspected,
  field,
  change,
  fix,
  summary,
  evidence,
  program,
}: ReportedCondition) {
  const wording = JSON.stringify([summary, evidence, fix, program]).replace(/[\w-]*\d[\w-]*/g, '#');
  return JSON.stringify([type, entity, severity, suspected, field, change?.id, change?.revertible, wording]);
}

export function raisedSignals(tracks: SignalTracks): Signal[] {
  const raised: Signal[] = [];
  for (const { signal } of tracks.values()) if (signal !== null) raised.push(signal);
  return raised;
}
