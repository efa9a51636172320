import { type Decision, type Knowledge, knowledgeRetentionMs } from '../agent/knowledge/knowledge.ts';
import { changeKeyOf } from '../agent/knowledge/outstanding.ts';
import { mayShowRelapse, planShowsRelapse } from '../agent/knowledge/relapse.ts';
import { isControlNeeded } from '../agent/knowledge/retained.ts';
import { lastRollout } from '../agent/knowledge/rollouts.ts';
import { type DecisionSummary, numberOfId } from '../agent/knowledge/summaries.ts';
import { isFailedAction } from '../agent/knowledge/track-record.ts';
import { notificationRetryMsMax } from '../model/alerts/paging.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import type { ModelCard } from '../model/prediction/model-card.ts';
import type { AgentRecord, ControlRecord, JournalRow } from '../model/record.ts';
import { statement } from '../model/statement.ts';
import type { ErasableJournal } from './journal-sqlite.ts';

export type JournalRowRange = readonly [fromSeq: number, toSeq: number];

interface RetentionBatch {
  readonly keepMs: number;
  readonly nowMs: number;
  readonly fromSeq?: number;
  /** How far the clock may be ahead. */
  readonly doubtMs?: number;
}

/** The most that one batch erases, so that it blocks the loop for about a second. Each range is a commit. */
const batchMax = { rows: 10_000, ranges: 100 };

/**
 * Permanently erases one batch of rows older than `keepMs`, except those that still constrain the agent. Hashes are
 * retained and each erased range is journalled, so the chain still verifies.
 * @param knowledge the state derived from the whole journal
 * @returns the erased ranges
 */
export function applyJournalRetention(
  journal: ErasableJournal,
  knowledge: Knowledge,
  { keepMs, nowMs, fromSeq = 1, doubtMs = 0 }: RetentionBatch,
): readonly JournalRowRange[] {
  const ranges = expiredJournalRowRanges(journal.read(fromSeq), knowledge, {
    beforeMs: nowMs - doubtMs - keepMs,
    nowMs: nowMs - doubtMs,
  });
  const days = Math.round(keepMs / 86_400_000);
  for (const range of ranges) journal.erase(nowMs, range, null, statement('older-than-kept', { days }));
  return ranges;
}

/** The ranges of rows before `beforeMs` that are no longer needed. Stops at the first newer row. */
export function expiredJournalRowRanges(
  rows: Iterable<JournalRow>,
  knowledge: Knowledge,
  { beforeMs, nowMs }: { readonly beforeMs: number; readonly nowMs: number },
): JournalRowRange[] {
  const summaries = neededSummaries(knowledge, nowMs);
  const context = { knowledge, nowMs, summaries, decisions: neededDecisions(knowledge, summaries, nowMs) };
  const ranges: JournalRowRange[] = [];
  let open: JournalRowRange | null = null;
  let count = 0;
  for (const { seq, atMs, record } of rows) {
    if (count >= batchMax.rows || ranges.length >= batchMax.ranges) break;
    // A row from a clock that ran ahead is as old as the correction; otherwise it would stop retention for years.
    const correction = knowledge.clockSteps?.findLast((step) => atMs > step.atMs && atMs <= step.atMs - step.stepMs);
    if ((atMs > nowMs ? (correction?.atMs ?? atMs) : atMs) >= beforeMs) break;
    // Skip erasure records without ending the range. Erasing a range leaves them intact anyway.
    if (record.type === 'control' && record.event === 'erased') continue;
    if (isStillNeeded(record, context)) {
      if (open !== null) ranges.push(open);
      open = null;
    } else {
      open = [open?.[0] ?? seq, seq];
      count += 1;
    }
  }
  return open === null ? ranges : [...ranges, open];
}

interface RetentionContext {
  readonly knowledge: Knowledge;
  readonly nowMs: number;
  readonly summaries: ReadonlyMap<DecisionId, DecisionSummary>;
  readonly decisions: ReadonlyMap<DecisionId, Decision>;
}

/** Whether a restarted agent would need this record to behave the same. */
function isStillNeeded(record: AgentRecord, { knowledge, nowMs, decisions, summaries }: RetentionContext): boolean {
  const isRetained = (id: DecisionId) =>
    decisions.has(id) || summaries.has(id) || numberOfId(id) === knowledge.lastDecisionNumber;
  switch (record.type) {
    case 'signal':
      return knowledge.signals.has(record.id) || knowledge.clearedSignals.get(record.id)?.atMs === record.atMs;
    case 'exposure':
    case 'capacity':
    case 'forecast':
    case 'failure-prediction':
    case 'model-change':
      return false;
    case 'rollout':
      return lastRollout(knowledge)?.id === record.id || knowledge.badVersions.values().some((id) => id === record.id);
    case 'own-model':
      return knowledge.ownModels.get(record.name)?.atMs === record.atMs;
    case 'model-card':
      return isCardNeeded(record, knowledge);
    case 'incident':
      // Retain the newest incident, so that its id is never reused.
      return isOpen(record.id, knowledge) || numberOfId(record.id) === knowledge.lastIncidentNumber;
    // Keep an alert past the retention period only while it is still firing.
    case 'alert':
      return knowledge.alerts.get(record.id)?.endedAtMs === null;
    case 'change':
    case 'repair':
      return false;
    case 'notification':
      return isOpen(record.incidentId, knowledge) || nowMs - record.raisedAtMs < notificationRetryMsMax;
    case 'diagnosis':
    case 'call':
    case 'context':
    case 'options':
      return isOpen(record.incidentId, knowledge);
    case 'control':
      return record.change
        ? isChangeControlNeeded(record, knowledge, record.decisionId != null && isRetained(record.decisionId))
        : isControlNeeded(record, knowledge, nowMs, knowledgeRetentionMs);
    case 'approval':
      return isRetained(record.id);
    case 'plan':
      return (
        isRetained(record.decisionId) ||
        [...decisions.values()].some((earlier) => planShowsRelapse(earlier, record)) ||
        summaries.values().some((earlier) => mayShowRelapse(earlier, record))
      );
    default:
      return isRetained(record.decisionId);
  }
}

/** A pin must outlive the model store, which has the newer cards. */
function isCardNeeded({ task, series, atMs, pinned }: ModelCard, { models }: Knowledge): boolean {
  const latest = models.get(`${task} ${series}`);
  return latest !== undefined && (latest.atMs === atMs || (pinned && latest.pinned));
}

function isOpen(id: IncidentId, { incidents }: Knowledge): boolean {
  const incident = incidents.get(id);
  return incident !== undefined && incident.resolvedAtMs === null;
}

/** The decisions that are still open, or that budgets or track records count. */
function neededDecisions(
  knowledge: Knowledge,
  summaries: RetentionContext['summaries'],
  nowMs: number,
): RetentionContext['decisions'] {
  const needed = new Map(
    [...knowledge.decisions].filter(([, decision]) => isDecisionNeeded(decision, knowledge, nowMs)),
  );
  const keys = new Set(needed.values().flatMap(({ actions }) => actions.values().map(({ spec }) => changeKeyOf(spec))));
  for (const key of summaries.values().flatMap(({ changeKeys = [] }) => changeKeys)) keys.add(key);
  // An ended change would be outstanding again if the decision that made it outlived the one that ended it.
  const changes = knowledge.ledger.values().filter(({ key, endedAtMs }) => endedAtMs === null || keys.has(key));
  for (const id of changes.flatMap(({ decisionIds }) => decisionIds)) {
    const decision = knowledge.decisions.get(id);
    if (decision !== undefined) needed.set(id, decision);
  }
  return needed;
}

/** Of a change's reviews and reminders only the last counts. The rest is kept as long as the change's decision. */
function isChangeControlNeeded(
  { event, change, atMs }: ControlRecord,
  { ledger }: Knowledge,
  isDecisionRetained: boolean,
): boolean {
  const { review, remindedAtMs } = ledger.get(change!.key) ?? {};
  if (!isDecisionRetained) return false;
  if (event === 'change-reminded') return atMs === remindedAtMs;
  return change!.endsBy === undefined || atMs === review?.atMs;
}

function isDecisionNeeded(decision: Decision, knowledge: Knowledge, nowMs: number): boolean {
  const { actions, outcome, plan, approval } = decision;
  if (approval?.state === 'requested') return true;
  if (actions.size === 0) return isOpen(plan.incidentId, knowledge);
  return outcome === null || outcome.atMs >= nowMs - knowledgeRetentionMs || isUnresetFailure(decision, knowledge);
}

/**
 * True if a decision failed and no operator has reset its rule's track record since. Such a failure still suspends
 * earned autonomy.
 */
function isUnresetFailure({ outcome, relapsed, verdict }: Decision, { controls }: Knowledge): boolean {
  if (outcome === null || !isFailedAction({ outcome: outcome.result, ineffective: relapsed })) return false;
  return !wasReset(controls, verdict?.rule, outcome.atMs);
}

function wasReset(controls: readonly ControlRecord[], ofRule: string | null | undefined, afterMs: number): boolean {
  return controls.some(({ event, rule, atMs }) => event === 'record-reset' && rule === ofRule && atMs > afterMs);
}

function neededSummaries({ oldDecisions, controls }: Knowledge, nowMs: number): RetentionContext['summaries'] {
  const isNeeded = ({ endedAtMs, actions }: DecisionSummary) =>
    endedAtMs >= nowMs - knowledgeRetentionMs ||
    actions.some((one) => isFailedAction(one) && !wasReset(controls, one.rule, endedAtMs));
  return new Map([...oldDecisions].filter(([, summary]) => isNeeded(summary)));
}
