import { isInstanceReady } from '../../../model/inventory.ts';
import { parseAccessLine } from '../../../model/logs/access-line.ts';
import { logLevelOf } from '../../../model/logs/error-lines.ts';
import { lineKindOf } from '../../../model/logs/output-lines.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { LoggedTemplate, WorkloadLog } from '../../monitor/logs/log-history.ts';
import { ago, figure, inTurns, listed, shift } from './figures.ts';
import type { Period } from './periods.ts';
import type { BriefScope, Fact } from './scope.ts';

/** A template of a rank below 2 is minor, as the lines of a start are. */
const perWorkloadMax = { all: 7, minor: 3 };
/** What a log says this close to the onset may be the cause, even if it says it only once. */
const nearOnsetMs = 30 * secondMs;
const sampleChars = { error: 280, other: 170 };
/** A steady template is gone after this many of its usual gaps, and at least this time. */
const silence = { gaps: 4, minMs: 15 * secondMs };
const failureWords =
  /error|fail|fatal|panic|exception|refus|denied|timed? ?out|cannot|can't|could not|unable|invalid|killed/i;
const leadingTime = /^\W?(\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d:\d\d:\d\d([.,:]\d+)?(Z| UTC| ?[+-]\d\d:?\d\d)?[\]:]? */;

interface Finding {
  readonly template: LoggedTemplate;
  readonly what: string;
  readonly rank: number;
  readonly isError: boolean;
}

const isMinor = ({ rank }: Finding): boolean => rank < 2;

/** The periods in which one workload's log is known. `before` is null if it was not read before the fault. */
interface LogPeriods {
  readonly before: Period | null;
  readonly now: Period;
}

/** The templates that are new, gone, or much more or less frequent. The workloads take turns. */
export function logsSection(scope: BriefScope): Fact[] {
  const groups = scope.workloadIds.map((id, place) => {
    const log = scope.monitor.logHistory.workloads.get(`workload/${id}`);
    return (log ? findingsOf(scope, id, log) : []).map((finding) => ({ id, place, finding }));
  });
  // An error of a less relevant workload says more than the third line of another's start.
  return inTurns(groups)
    .sort((a, b) => Number(isMinor(a.finding)) - Number(isMinor(b.finding)))
    .map(({ id, place, finding: { template, what, isError } }) => {
      const sample = scope.quote(
        template.sample.replace(leadingTime, ''),
        isError ? sampleChars.error : sampleChars.other,
      );
      return { place, text: `${id} ${what}${writersOf(scope, id, template)}: ${sample}` };
    });
}

function findingsOf(scope: BriefScope, workloadId: string, log: WorkloadLog): Finding[] {
  const periods = periodsOf(scope, workloadId, log);
  const templates = [...log.recurring.values(), ...log.rare.values()];
  const isDown = !scope.topology.instancesOfWorkload.get(workloadId)?.every(isInstanceReady);
  const lastAtMs = Math.max(...templates.map(({ counts }) => counts.lastAtMs));
  const findings = templates.flatMap((template): Finding[] => {
    const isError = looksLikeError(template.sample);
    const found = compare(scope, template, periods) ?? (isError ? lastingError(scope, template) : null);
    if (found === null) return [];
    // The last words of a process that has stopped often say why.
    const isLast = isDown && template.counts.lastAtMs === lastAtMs;
    const weight = found.isRise && isError ? (logLevelOf(template.sample) === 'warning' ? 2 : 3) : 0;
    return [{ template, isError, what: found.what, rank: found.rank + weight + (isLast ? 1.5 : 0) }];
  });
  findings.sort((a, b) => b.rank - a.rank || b.template.counts.total - a.template.counts.total);
  const { major = [], minor = [] } = Object.groupBy(withoutAlike(findings), (one) =>
    isMinor(one) ? 'minor' : 'major',
  );
  return [...major, ...minor.slice(0, perWorkloadMax.minor)].slice(0, perWorkloadMax.all);
}

function periodsOf(scope: BriefScope, workloadId: string, log: WorkloadLog): LogPeriods {
  const { before, now, monitor, nowMs } = scope;
  const fromMs = Math.max(before.fromMs, Math.min(log.sinceMs, monitor.beganAtMs ?? nowMs));
  // Tails are read in turns, so their silence counts only up to the last read.
  const readAtMs = monitor.activity.of(workloadId)?.loggedMs.lastAtMs ?? 0;
  const lagMs = log.isSampled ? Math.min(minuteMs, Math.max(0, nowMs - readAtMs)) : 0;
  return {
    before: before.toMs - fromMs >= silence.minMs ? { fromMs, toMs: before.toMs } : null,
    now: { fromMs: now.fromMs - lagMs, toMs: nowMs - lagMs },
  };
}

export function looksLikeError(text: string): boolean {
  const request = parseAccessLine(text);
  if (request !== undefined) return request.status >= 400;
  return lineKindOf(text) === 'error' || (logLevelOf(text) === null && failureWords.test(text));
}

const perMinute = ({ counts }: LoggedTemplate, { fromMs, toMs }: Period): number =>
  (minuteMs * counts.between(fromMs, toMs)) / (toMs - fromMs);

/** How a template differs from before the fault; null if it does not. Error lines get a higher rank from the caller. */
function compare(scope: BriefScope, template: LoggedTemplate, { before, now }: LogPeriods) {
  const { counts } = template;
  const last = `last ${ago(scope, counts.lastAtMs)}`;
  const isOngoing = counts.lastAtMs > now.fromMs;
  if (before === null) {
    const what = `${counts.total} lines, ${last}, not known whether new`;
    return counts.lastAtMs > scope.before.toMs ? { what, rank: Number(isOngoing), isRise: true } : null;
  }
  const rates = { before: perMinute(template, before), now: perMinute(template, now) };
  const [earlier, later] = [counts.between(before.fromMs, before.toMs), counts.between(before.toMs, Infinity)];
  if (earlier === 0) {
    if (later === 0 || counts.lastAtMs < scope.onsetMs - nearOnsetMs) return null;
    const [lines, firstAtMs] = [Math.max(1, Math.round(later)), counts.firstAfter(before.toMs) ?? 0];
    const times = lines === 1 ? ago(scope, counts.lastAtMs) : `${lines} lines, first ${ago(scope, firstAtMs)}, ${last}`;
    const isNew = counts.firstAtMs > before.toMs;
    const rank =
      (isNew ? 0.5 : 0) +
      (isOngoing ? 0.5 : 0) +
      (lines >= 3 ? 1 : 0) +
      (Math.abs(firstAtMs - scope.onsetMs) < nearOnsetMs ? 0.7 : 0);
    return { what: `${isNew ? 'NEW' : 'AGAIN'}, ${times}`, rank, isRise: true };
  }
  const expected = (rates.before * (now.toMs - now.fromMs)) / minuteMs;
  const seen = counts.between(now.fromMs, now.toMs);
  // Of a large workload, an agent that arrived late has read the past of only a few replicas.
  if (seen > (scope.hasArrivedLate ? 10 : 1.8) * expected + 3 * Math.sqrt(expected) + 2)
    return { what: `MORE, ${shift(rates, '/min')}`, rank: 2, isRise: true };
  // A burst, such as the lines of a start, was never steady.
  const middleMs = (before.fromMs + before.toMs) / 2;
  if (earlier < 4 || counts.between(before.fromMs, middleMs) < 1 || counts.between(middleMs, before.toMs) < 1)
    return null;
  if (now.toMs - counts.lastAtMs > Math.max(silence.minMs, (silence.gaps * minuteMs) / rates.before))
    return { what: `GONE, was ${figure(rates.before)}/min, ${last}`, rank: 2.8, isRise: false };
  return expected >= 10 && seen < 0.4 * expected
    ? { what: `FEWER, ${shift(rates, '/min')}`, rank: 2, isRise: false }
    : null;
}

/** An agent that arrived late may have taken a time of the fault as its baseline, so it shows every error that goes on. */
function lastingError(scope: BriefScope, { counts }: LoggedTemplate) {
  if (!scope.hasArrivedLate || counts.lastAtMs < scope.now.fromMs - minuteMs) return null;
  return {
    what: `${counts.total} lines since ${ago(scope, counts.firstAtMs)}, and still written`,
    rank: 0,
    isRise: true,
  };
}

/** Leaves out a template that has nearly the same words as a better one. */
function withoutAlike(findings: readonly Finding[]): Finding[] {
  const kept: { readonly finding: Finding; readonly words: ReadonlySet<string> }[] = [];
  for (const finding of findings) {
    const words = new Set([finding.what.slice(0, 3), ...(finding.template.sample.match(/\b[a-z]{3,}\b/gi) ?? [])]);
    const isAlike = kept.some(
      (other) =>
        other.finding.isError === finding.isError &&
        words.intersection(other.words).size > 0.75 * words.union(other.words).size,
    );
    if (!isAlike) kept.push({ finding, words });
  }
  return kept.map(({ finding }) => finding);
}

/** Names the replicas that have written a template since the onset, if others that run have not. */
function writersOf(scope: BriefScope, workloadId: string, { writers, counts }: LoggedTemplate): string {
  const replicas = scope.topology.instancesOfWorkload.get(workloadId) ?? [];
  const ids = [...writers].flatMap(([id, atMs]) => (atMs > Math.max(scope.onsetMs, scope.now.fromMs) ? id : []));
  const isSampled = scope.monitor.logHistory.workloads.get(`workload/${workloadId}`)?.isSampled;
  const isTelling = !isSampled && counts.total >= 5 && ids.length > 0 && 2 * ids.length <= Math.min(8, replicas.length);
  return isTelling ? `, now only from ${listed(ids, 2)}` : '';
}
