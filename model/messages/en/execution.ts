import { confidenceText } from '../../text.ts';
import { t, term } from '../language.ts';
import { formatMetricValue, formatRoundedDuration } from './numbers.ts';

/** Messages about calls to an engine. */
const calls = {
  'no-hands': ({ action, integration }: { action: string; integration: string | null }) =>
    t`${action} by ${integration ?? t`nobody`}`,
  'lease-not-held': () => t`not held`,
  'lease-of-other-epoch': ({ epoch, planned }: { epoch: number; planned: number }) =>
    t`the lease epoch is ${epoch}, but the plan was made in epoch ${planned}`,
  'lease-too-short': ({ leftMs, timeoutMs }: { leftMs: number; timeoutMs: number }) =>
    t`the lease has ${leftMs} ms left, but the call may take ${timeoutMs} ms`,
  'intent-kept-late': ({ tookMs }: { tookMs: number }) =>
    t`not sent: the database took ${tookMs} ms to record the intent`,
  'cannot-read-back': ({ action }: { action: string }) => t`no integration can verify the result of ${action}`,
  'engine-failed': ({ integration, detail }: { integration: string; detail: string }) =>
    t`${integration} failed: ${detail}`,
  'source-did-not-answer': () => t`a source did not answer`,
  'no-answer-in-time': () => t`no answer in time`,
  'answered-late': ({ detail }: { detail: string }) => t`late response: ${detail}`,
};

/** Reasons why a plan ended. */
const endings = {
  'guard-in-the-way': ({ effect, step, rule, why }: { effect: string; step: string; rule: string; why: string }) =>
    t`${term(effect)} before step ${step}: ${rule}: ${why}`,
  'stopped-by-person': () => t`an operator stopped it`,
  'stopped-after-steps': ({ done, steps, why }: { done: number; steps: number; why: string }) =>
    t`stopped after ${done} of ${steps} steps: ${why}`,
  'taken-up-while-undone': () => t`resumed while it was being undone`,
  'undo-ended': ({ why }: { why: string }) => t`undo: ${why}`,
  quarantined: ({ why }: { why: string; endsTrials?: boolean }) => t`quarantined: ${why}`,
  'call-taken': () => t`the call was accepted`,
  'conditions-met': ({ met, wanted, found }: { met: number; wanted: number; found: readonly string[] }) =>
    [t`${met} of ${wanted} conditions met`, ...groupedBySubject(found)].join('; '),
};

/** Turns `api: it is ready` and `api: it completes work` into one clause that names `api` once. */
function groupedBySubject(clauses: readonly string[]): string[] {
  const groups = Map.groupBy(new Set(clauses), (clause) => /^\S+: /.exec(clause)?.[0] ?? clause);
  return [...groups].map(([subject, same]) => subject + same.map((clause) => clause.slice(subject.length)).join(', '));
}

/** Formats an SLO loss in whole seconds: `none`, `4 s`, `at most 7 s`. */
function formatLoss(lowMs: number, highMs: number): string {
  const [low, high] = [lowMs, highMs].map((ms) => 1_000 * Math.round(ms / 1_000)) as [number, number];
  if (high === 0) return term('no-loss', 'none');
  if (low === high) return formatRoundedDuration(high);
  return low === 0
    ? t`at most ${formatRoundedDuration(high)}`
    : t`${formatRoundedDuration(low)} to ${formatRoundedDuration(high)}`;
}

/** What was expected of a plan, and what was measured. */
const predictions = {
  'effect-expected': (it: {
    metric: string;
    entity: string;
    becomes: 'below' | 'above';
    value: number;
    unit: string;
    withinMs: number;
    probability: number;
  }) =>
    t`${it.metric} of ${it.entity} ${term(it.becomes)} ${formatMetricValue(it.value, it.unit)} within ${formatRoundedDuration(it.withinMs)} (${confidenceText(it.probability)})`,
  'effect-measured': (it: { value: number; unit: string; afterMs: number; before: number | null }) => {
    const before = it.before === null ? '' : t`, ${formatMetricValue(it.before, it.unit)} before`;
    return t`${formatMetricValue(it.value, it.unit)} after ${formatRoundedDuration(it.afterMs)}${before}`;
  },
  'too-early-to-tell': ({ measured }: { measured: string }) => t`${measured}; too early to tell`,
  'not-measured': () => t`not measured`,
  'not-measured-since': ({ before, unit }: { before: number; unit: string }) =>
    t`not measured, ${formatMetricValue(before, unit)} before`,
  'slo-loss-rehearsed': () => t`the rehearsed SLO loss`,
  'slo-loss-expected': ({ lowMs, highMs, probability }: { lowMs: number; highMs: number; probability: number }) => {
    if (Math.round(highMs / 1_000) === 0) return t`no SLO time lost (${confidenceText(probability)})`;
    return t`${formatLoss(lowMs, highMs)} of SLO time lost (${confidenceText(probability)})`;
  },
  'slo-loss': ({ lostMs }: { lostMs: number }) => formatLoss(lostMs, lostMs),
  'began-after-rehearsal': ({ lateMs }: { lateMs: number }) =>
    t`nothing comparable, because the plan began ${formatRoundedDuration(lateMs)} after its rehearsal`,
};

export const executionMessages = { ...calls, ...endings, ...predictions };
