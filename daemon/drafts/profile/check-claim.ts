import { isUsage } from '../../../collectors/prometheus/limits/limit-rows.ts';
import { limitsByName } from '../../../collectors/prometheus/limits/limits-by-name.ts';
import { isSliMetric, seriesReadsOf } from '../../../collectors/prometheus/profiles/series-reads.ts';
import { resourceMetricsOf } from '../../../collectors/prometheus/resources/usage-rows.ts';
import { countsClientCalls, pairsAmong } from '../../../collectors/prometheus/slis/conventions.ts';
import { resultOfLabels } from '../../../collectors/prometheus/slis/result-labels.ts';
import { isNotWork } from '../../../config/profile.ts';
import { t } from '../../../model/messages/language.ts';
import { isSecretSetting } from '../../../model/secrets/names.ts';
import { sum } from '../../../model/statistics.ts';
import { badRatioOf, sumWork, totalWork } from '../../../model/telemetry/sli.ts';
import type { SampledSeries } from '../../../model/telemetry/workload-sample.ts';
import { type ClaimOf, metricUsesOf, type ProfileClaim, type SeriesSelection, wholeMetric } from './claim.ts';
import { labelNamesOf, labelValuesOf, latestOf, ratePerSOf, rounded, seriesIn, totalsByTime } from './readings.ts';
import type { SampledProgram } from './sample-programs.ts';

export type ClaimCheck =
  | { readonly kept: true; readonly value: string; readonly confirmedBy?: string }
  | { readonly kept: false; readonly reason: string };

const kept = (value: string | number): ClaimCheck => ({ kept: true, value: String(value) });
export const dropped = (reason: string): ClaimCheck => ({ kept: false, reason });

/** A resource that is fuller while all is well would open an incident at once. */
const usedRatioMax = 0.95;
const agreement = { rateRatio: 0.1, badRatio: 0.01 };

/** Checks a claim against the samples, which are taken to show a healthy program. */
export function checkClaim(claim: ProfileClaim, program: SampledProgram): ClaimCheck {
  const reason = whyUnreadable(claim, program) ?? whyNoOwnWork(claim, program);
  if (reason !== undefined) return dropped(reason);
  const whole = (metric: string) => seriesIn(program, wholeMetric(metric));
  switch (claim.kind) {
    case 'requests':
    case 'calls':
      return checkWork(program, wholeMetric(claim.metric), claim.label ? { ...claim, values: claim.bad } : null);
    case 'jobs':
      return checkJobs(claim, program);
    case 'duration': {
      const mean = latestOf(whole(`${claim.histogram}_sum`)) / latestOf(whole(`${claim.histogram}_count`));
      return Number.isFinite(mean) ? kept(t`mean ${rounded(mean)}`) : dropped(t`it has counted no good work`);
    }
    case 'active':
    case 'blocked': {
      const series = seriesIn(program, claim.gauge);
      const isAlways =
        series.length > 0 &&
        totalsByTime(series, false)
          .values()
          .every((value) => value > 0);
      if (claim.kind === 'blocked' && isAlways) return dropped(t`it holds already, at ${rounded(latestOf(series))}`);
      return kept(rounded(latestOf(series)));
    }
    case 'up': {
      const values = whole(claim.metric).map((series) => latestOf([series]));
      const isFlag = values.includes(1) && values.every((value) => value === 0 || value === 1);
      return isFlag ? kept(1) : dropped(t`it is ${rounded(sum(values))}, not 1`);
    }
    case 'queue':
      return kept(rounded(latestOf(whole(claim.metric))));
    case 'resource': {
      const doubt = whyNoResource(claim, program);
      return doubt ? dropped(doubt) : checkResource(whole(claim.metric), whole(claim.limit), claim.isFree);
    }
    case 'above':
    case 'below':
      return checkThreshold(claim, program);
    case 'data':
      return kept(t`whatever runs ${program.executable ?? ''} counts as a data store`);
    case 'log':
    case 'client-log': {
      const lines = claim.kind === 'log' ? program.lines : program.othersLines;
      const usual = claim.texts.find((text) => lines.some((line) => line.includes(text)));
      if (usual !== undefined) return dropped(t`"${usual}" is logged already`);
      return kept(lines.length > 0 ? t`in none of ${lines.length} recent lines` : t`unchecked: no line was read`);
    }
    default:
      return claim satisfies never;
  }
}

function whyUnreadable(claim: ProfileClaim, { metrics, executable, knownProfiles }: SampledProgram) {
  const uses = metricUsesOf(claim);
  if (uses.length === 0 && executable === undefined) return t`no image or executable identifies the program`;
  const isResource = claim.kind === 'resource';
  for (const { metric, type, labels } of uses) {
    const found = metrics.get(metric);
    if (found === undefined) return t`the program exports no ${metric}`;
    if (type === 'counter' && found.type === 'gauge') return t`${metric} is not a counter`;
    if (type === 'gauge' && found.type === 'counter') return t`${metric} is not a gauge`;
    const missing = labels.find((label) => !labelNamesOf(found.series).includes(label));
    if (missing !== undefined) return t`${metric} has no label ${missing}`;
    const hidden = claim.kind === 'queue' ? undefined : labels.find(isSecretSetting);
    if (hidden !== undefined) return t`the values of ${hidden} may be secrets, and are not read`;
    // A metric belongs to the first profile that names it, so the draft would take it away.
    if (isResource ? resourceMetricsOf(knownProfiles).has(metric) : seriesReadsOf(knownProfiles)(metric))
      return t`another profile reads ${metric}`;
  }
  return undefined;
}

/** A worker's calls to its dependencies go on while none of its work finishes. */
function whyNoOwnWork(claim: ProfileClaim, { metrics, knownProfiles }: SampledProgram): string | undefined {
  if (claim.kind !== 'requests' && claim.kind !== 'jobs') return undefined;
  const metric = claim.kind === 'jobs' ? claim.done.metric : claim.metric;
  if (isSliMetric(knownProfiles, metric)) return t`another profile reads ${metric}`;
  const isClient = metrics.get(metric)?.series.some(({ labels }) => countsClientCalls(metric, labels));
  return isClient || isNotWork(knownProfiles, metric)
    ? t`it counts the calls of a client, such as polls, and not finished work`
    : undefined;
}

function checkJobs({ done, failed }: ClaimOf<'jobs'>, program: SampledProgram): ClaimCheck {
  const pair = pairsAmong([...program.metrics.keys()]).find(({ metric }) => metric === done.metric);
  if (pair?.counts === 'ended' && done.label === null)
    return dropped(t`it includes its failures; the agent counts such a pair without a profile`);
  const overlaps =
    failed?.metric === done.metric &&
    (done.label === null || done.label !== failed.label || done.values.some((value) => failed.values.includes(value)));
  return overlaps ? dropped(t`it mixes up good and bad work`) : checkWork(program, done, failed);
}

function checkWork(program: SampledProgram, done: SeriesSelection, failed: SeriesSelection | null): ClaimCheck {
  const lists = (result: string, { metric, label, values }: SeriesSelection) =>
    label !== null && values.some((value) => resultOfLabels(metric, { [label]: value }, [label]) === result);
  if (lists('bad', done) || (failed && lists('good', failed))) return dropped(t`it mixes up good and bad work`);
  if (/(^|_)(n?ack(s|ed)?|acknowledged|health\w*|heartbeats?|pings?|scrapes?)(_|$)/i.test(done.metric))
    return dropped(t`acknowledgements and health checks are no work`);
  const bad = new Set(failed ? seriesIn(program, failed) : []);
  const good = seriesIn(program, done).filter((series) => !bad.has(series));
  if (latestOf(good) <= 0) return dropped(t`it has counted no good work`);
  const present = failed?.label ? { ...failed, values: labelValuesOf(good, failed.label) } : null;
  if (failed && present && bad.size === 0 && lists('good', present) && !lists('bad', failed))
    return dropped(t`its bad values do not fit those that the label has`);
  const perS = { good: ratePerSOf(good), bad: ratePerSOf([...bad]) };
  if (!failed) return kept(t`${rounded(perS.good)}/s; failures are not counted`);
  const value = t`${rounded(perS.good)}/s good, ${rounded(perS.bad)}/s bad`;
  if (totalWork(perS) > 0 ? perS.bad > perS.good : latestOf([...bad]) > latestOf(good))
    return dropped(t`most work would be bad: ${value}`);
  const others = program.slis.filter(({ measure }) => measure.name !== done.metric);
  const [confirmedBy] =
    [...Map.groupBy(others, ({ measure }) => measure.name)].find(([, counts]) => {
      const totalPerS = sum(counts.map((own) => (own.overMs ? (1_000 * totalWork(own)) / own.overMs : 0)));
      return (
        Math.abs(totalPerS / totalWork(perS) - 1) <= agreement.rateRatio &&
        Math.abs(badRatioOf(sumWork(counts)) - badRatioOf(perS)) <= agreement.badRatio
      );
    }) ?? [];
  return { kept: true, value, ...(confirmedBy && { confirmedBy }) };
}

function whyNoResource({ metric, limit, isFree }: ClaimOf<'resource'>, { metrics }: SampledProgram): string | null {
  if (/mem/.test(limit) && metrics.keys().some((name) => /evict/.test(name)))
    return t`a program that evicts may be meant to fill its memory`;
  if (/\b(peak|highest|high.?water|seen|observed|since)\b/i.test(metrics.get(limit)?.help ?? ''))
    return t`its help text describes a peak, not a limit`;
  const [found] = limitsByName([metric, limit], []);
  if (found && isFree !== (found.form !== 'used')) return t`it mixes up what is used and what is free`;
  // A profile's resource would take the place of the found one, and has neither its move nor its filter.
  const hasMove = found?.type.isFreedByRestart || found?.type.name === 'connections';
  return hasMove || !metrics.get(metric)?.series.every(isUsage)
    ? t`it is left to \`findLimits\`, which knows more of it`
    : null;
}

/** Each series of the limit is one resource. The fullest is shown. */
function checkResource(usage: readonly SampledSeries[], limits: readonly SampledSeries[], isFree: boolean): ClaimCheck {
  if (limits.some(({ points }) => new Set(points.map(({ value }) => value)).size > 1))
    return dropped(t`its limit is not constant`);
  const shared = labelNamesOf(limits).filter((label) => labelNamesOf(usage).includes(label));
  const keyOf = ({ target, labels }: SampledSeries) => [target, ...shared.map((label) => labels[label])].join();
  const usageOf = Map.groupBy(usage, keyOf);
  const parts = limits.flatMap((series) => {
    const [own, limit] = [usageOf.get(keyOf(series)), latestOf([series])];
    return own && limit > 0 ? { limit, used: isFree ? limit - latestOf(own) : latestOf(own) } : [];
  });
  const [fullest] = parts.sort((a, b) => b.used / b.limit - a.used / a.limit);
  if (fullest === undefined) return dropped(t`no limit is set`);
  const value = t`${rounded(fullest.used)} used of ${rounded(fullest.limit)}`;
  return fullest.used >= 0 && fullest.used < usedRatioMax * fullest.limit
    ? kept(value)
    : dropped(t`it is full already, or that is not its limit: ${value}`);
}

function checkThreshold(
  { kind, of, over, bound, rate: isCounter }: ClaimOf<'above'>,
  program: SampledProgram,
): ClaimCheck {
  const divisor = over === null ? undefined : program.metrics.get(over);
  const values = [...Map.groupBy(seriesIn(program, of), ({ target }) => target)].flatMap(([own, series]) => {
    const divisors =
      divisor &&
      totalsByTime(
        divisor.series.filter(({ target }) => target === own),
        isCounter,
      );
    return [...totalsByTime(series, isCounter)].map(
      ([atMs, value]) => value / (divisors ? (divisors.get(atMs) ?? 0) : 1),
    );
  });
  const sign = kind === 'above' ? 1 : -1;
  const [worst] = values.filter(Number.isFinite).sort((a, b) => sign * (b - a));
  if (worst === undefined) return kept(t`no such value yet`);
  return sign * worst > sign * bound ? dropped(t`it holds already, at ${rounded(worst)}`) : kept(rounded(worst));
}
