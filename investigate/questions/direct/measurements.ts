import { indexInventory } from '../../../agent/monitor/inventory-index.ts';
import { queuesReadBy, topologyOf } from '../../../agent/monitor/topology.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { formatMetricValue } from '../../../model/messages/en/numbers.ts';
import { t } from '../../../model/messages/language.ts';
import { sum } from '../../../model/statistics.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import { numberText, percentText } from '../../../model/text.ts';
import { whatBreaksNext } from '../../../views/breaks-next/breaks-next.ts';
import { upcomingFailureFactId, upcomingFailureSentence } from '../../../views/breaks-next/text.ts';
import type { UpcomingFailure } from '../../../views/breaks-next/types.ts';
import { metricLabel, seriesLabel } from '../../../views/metric-label.ts';
import type { MetricSeries } from '../../../views/query/query-context.ts';
import { roughDuration } from '../../../views/situation/chart.ts';
import { meaningOf, metricWords } from '../vocabulary.ts';
import {
  askedOfKind,
  type DirectAnswer,
  type LiveQuery,
  listText,
  membersOf,
  subjectText,
  unknownAnswer,
} from './query.ts';

/* Answers from metrics: a value, its trend, a ranking, and when a limit is reached. */

const freshMs = 2 * 60_000;
const trendMs = 5 * 60_000;
/** The rate between two samples is too noisy to quote. */
const rateMs = 60_000;

interface Reading extends MetricSeries {
  readonly entity: EntityRef;
  readonly value: number;
}

type Statistic = 'now' | 'then' | 'peak' | 'mean';

function statisticOf({ text, backMs }: LiveQuery): Statistic {
  if (backMs !== null && /\bago\b|전에|전의/.test(text)) return 'then';
  if (/\b(peak|max|maximum)\b|\bwas the highest|최대|최고/.test(text)) return 'peak';
  return backMs === null ? 'now' : 'mean';
}

function read(query: LiveQuery, entity: EntityRef, metric: string, statistic: Statistic): Reading[] {
  const { nowMs, backMs } = query;
  const isInstant = statistic === 'now' || statistic === 'then';
  const toMs = statistic === 'then' ? nowMs - backMs! : nowMs;
  const fromMs = toMs - (isInstant ? freshMs : (backMs ?? 3_600_000));
  const series = query.series(entity, { metric, fromMs }).find((one) => one.metric === metric);
  const points = series?.points.filter(([atMs]) => atMs >= fromMs && atMs <= toMs) ?? [];
  if (series === undefined || points.length === 0) return [];
  const sinceMs = isInstant ? points.at(-1)![0] - (series.unit.endsWith('/s') ? rateMs : 0) : fromMs;
  const values = points.filter(([atMs]) => atMs >= sinceMs).map(([, value]) => value);
  return [
    { ...series, points, entity, value: statistic === 'peak' ? Math.max(...values) : sum(values) / values.length },
  ];
}

/** A metric that is not measured on what the question names is looked for on its instances, queues or nodes. */
function readingsOf(query: LiveQuery, statistic: Statistic, isRanking = false): Reading[] {
  const { entities, kind, inventory } = query;
  const queues = entities.flatMap(({ id }) => queuesReadBy(topologyOf(inventory), id));
  const isComparison = entities.length > 1 && entities.every((one) => one.kind === entities[0]!.kind);
  const subjectsOf = (metric: string): EntityRef[] => {
    const measured = wellKnownMetric(metric)!.of;
    const wanted = kind !== null && measured.includes(kind) ? kind : metric === 'disk.usage' ? 'node' : measured[0]!;
    if (wanted === 'queue' && entities.length > 0) return queues.map(({ id }) => ({ kind: 'queue', id }));
    return askedOfKind(query, wanted);
  };
  const usesNamed = isComparison || (!isRanking && entities.length === 1);
  for (const subjects of [() => (usesNamed ? entities : []), subjectsOf])
    for (const metric of query.metrics!) {
      const found = subjects(metric).flatMap((one) => read(query, one, metric, statistic));
      if (found.length > 0) return found;
    }
  return [];
}

function amountText(value: number, unit: string): string {
  if (unit === '{message}') return t`${numberText(Math.round(value))} messages`;
  return unit === 'By' && value >= 2 ** 31 ? `${(value / 2 ** 30).toFixed(1)} GiB` : formatMetricValue(value, unit);
}

function limitOf({ inventory }: LiveQuery, { entity: { kind, id }, metric }: Reading): number | null {
  const { instances, nodes } = indexInventory(inventory);
  const { instance, node } = wellKnownMetric(metric)?.limit ?? {};
  if (kind === 'instance') return (instance && instances.get(id)?.[instance]) || null;
  return (kind === 'node' && node && nodes.get(id)?.[node]) || null;
}

function readingText(query: LiveQuery, one: Reading): string {
  const [limit, amount] = [limitOf(query, one), amountText(one.value, one.unit)];
  if (limit === null) return amount;
  if (/\b(free|left|available|remaining)\b|남/.test(query.text))
    return t`${amount}, which leaves ${amountText(limit - one.value, one.unit)} free`;
  return t`${amount} (${percentText(one.value / limit)} of ${amountText(limit, one.unit)})`;
}

/** Names the period that the samples really cover, which may be shorter than the one asked for. */
function labelOf(
  { nowMs, backMs, inventory }: LiveQuery,
  { entity, metric, points }: Reading,
  statistic: Statistic,
): string {
  const [label, span] = [seriesLabel(inventory, entity, metric), roughDuration(nowMs - points[0]![0] + 5_000)];
  if (statistic === 'then') return t`${label} (${roughDuration(backMs!)} ago)`;
  if (statistic === 'peak') return t`peak ${label} (last ${span})`;
  return statistic === 'mean' ? t`mean ${label} (last ${span})` : label;
}

function detailsOf(query: LiveQuery, readings: readonly Reading[]): NonNullable<DirectAnswer['details']> {
  return readings.map((one) => ({
    from: 'series',
    id: `series:${entityKey(one.entity)}:${one.metric}`,
    text: `${one.entity.id} ${readingText(query, one)}`,
  }));
}

function notMeasured(query: LiveQuery): DirectAnswer {
  const [label, subject] = [metricLabel(query.metrics![0]!), subjectText(query)];
  return unknownAnswer(
    query.backMs === null
      ? t`I cannot tell: there is no current sample of ${label} for ${subject}.`
      : t`I cannot tell: no sample of ${label} for ${subject} is kept for that time.`,
  );
}

const isAdditive = ({ unit }: Reading) => unit === 'By' || unit.startsWith('{');
const combined = (all: readonly Reading[]) =>
  sum(all.map(({ value }) => value)) / (isAdditive(all[0]!) ? 1 : all.length);

/** "CPU and memory" gets an answer for each. */
export function forEachMetric(answerOne: (query: LiveQuery) => DirectAnswer): typeof answerOne {
  return (query) => {
    const named = query.text.split(/\b(?:and|or)\b|[,&랑와과]/).map((part) => meaningOf(metricWords, part));
    const distinct = [...new Set(named)].filter((one) => one !== null);
    if (distinct.length < 2) return answerOne(query);
    const all = distinct.map((metrics) => answerOne({ ...query, metrics }));
    const answer = all.map((one) => one.answer).join(' ');
    return all.some(({ isUnknown }) => isUnknown) ? unknownAnswer(answer) : { answer };
  };
}

export function answerThreshold(query: LiveQuery): DirectAnswer {
  const statistic = statisticOf(query);
  const readings = readingsOf(query, statistic, true).toSorted((a, b) => b.value - a.value);
  const shareOf = (one: Reading) => one.value / (one.metric === 'cpu.utilization' ? 1 : (limitOf(query, one) ?? NaN));
  if (readings.length === 0 || readings.some((one) => Number.isNaN(shareOf(one)))) return answerValue(query);
  const bound = Number(/([\d.]+) ?(%|percent)/.exec(query.text)![1]) / 100;
  const isBelow = /\b(below|under|less|lower)\b/.test(query.text) !== /\bnot\b/.test(query.text);
  const usedBound = /\b(free|left|available)\b/.test(query.text)
    ? { at: 1 - bound, isBelow: !isBelow }
    : { at: bound, isBelow };
  const found = readings.filter((one) =>
    usedBound.isBelow ? shareOf(one) < usedBound.at : shareOf(one) > usedBound.at,
  );
  const condition = `${labelOf(query, readings[0]!, statistic)} ${usedBound.isBelow ? '<' : '>'} ${percentText(usedBound.at)}`;
  const names = listText(found.map(({ entity }) => entity.id));
  return {
    answer: t`${found.length} of the ${readings.length} measured have ${condition}${names && `: ${names}`}.`,
    details: detailsOf(query, found),
  };
}

export function answerValue(query: LiveQuery): DirectAnswer {
  const statistic = statisticOf(query);
  const readings = readingsOf(query, statistic).toSorted((a, b) => b.value - a.value);
  const [top] = readings;
  if (top === undefined) return notMeasured(query);
  const [label, details] = [labelOf(query, top, statistic), detailsOf(query, readings)];
  if (readings.length === 1 || statistic === 'peak')
    return { answer: t`The ${label} of ${top.entity.id} is ${readingText(query, top)}.`, details };
  const total = sum(readings.map(({ value }) => value));
  const figures = [
    ...(isAdditive(top) ? [t`${amountText(total, top.unit)} in all`] : []),
    t`${amountText(total / readings.length, top.unit)} on average`,
    t`at most ${amountText(top.value, top.unit)} (${top.entity.id})`,
  ];
  return { answer: t`The ${label} of ${subjectText(query)} is ${figures.join(', ')}.`, details };
}

export function answerTrend(query: LiveQuery): DirectAnswer {
  const asked = { ...query, metrics: query.metrics ?? ['queue.oldest_age'] };
  const backMs = query.backMs ?? trendMs;
  const [now, then] = [readingsOf(asked, 'now'), readingsOf({ ...asked, backMs }, 'then')];
  if (now.length === 0 || then[0]?.metric !== now[0]!.metric) return answerValue({ ...asked, backMs: null });
  const [{ metric, unit, entity }, from, to] = [now[0]!, combined(then), combined(now)];
  const way = Math.abs(to - from) <= 0.05 * Math.abs(from) ? t`about level` : to > from ? t`higher` : t`lower`;
  const subject = now.length === 1 ? entity.id : subjectText(query);
  return {
    answer: t`The ${seriesLabel(query.inventory, entity, metric)} of ${subject} is ${way}: ${amountText(to, unit)} now, ${amountText(from, unit)} ${roughDuration(backMs)} ago.`,
    details: detailsOf(query, now),
  };
}

export function answerRanking(query: LiveQuery): DirectAnswer {
  const statistic = statisticOf(query);
  const found = readingsOf(query, statistic, true);
  const readings = query.kind === 'workload' || query.kind === 'node' ? regrouped(query, found, query.kind) : found;
  const asksForLeast = /\b(least|less|lowest|lower|smallest|fewest|fastest)\b|적[게은]|낮/.test(query.text);
  const asksForFree = /\b(free|left|available)\b|여유/.test(query.text);
  const sizeOf = (one: Reading) => {
    if (asksForFree) return (limitOf(query, one) ?? 0) - one.value;
    return /\bfull/.test(query.text) ? one.value / (limitOf(query, one) ?? Infinity) : one.value;
  };
  const ranked = readings.toSorted((a, b) => (asksForLeast ? -1 : 1) * (sizeOf(b) - sizeOf(a)));
  const [first] = ranked;
  if (first === undefined) return notMeasured(query);
  const [label, amount] = [labelOf(query, first, statistic), readingText(query, first)];
  const names = listText(ranked.filter((one) => sizeOf(one) === sizeOf(first)).map(({ entity }) => entity.id));
  const end = asksForLeast === asksForFree ? t`highest` : t`lowest`;
  const wanted = Number(
    /(?:\btop|상위) (\d+)/.exec(query.text)?.[1] ?? (/^(rank|sort|compare)\b/.test(query.text) ? ranked.length : 1),
  );
  if (wanted > 1) {
    const details = detailsOf(query, ranked.slice(0, wanted));
    return { answer: `${listText(details.map(({ text }) => text))} (${end} ${label}).`, details };
  }
  return {
    answer: t`${names}: the ${end} ${label} of the ${ranked.length} measured, at ${amount}.`,
    details: detailsOf(query, ranked),
  };
}

function regrouped({ inventory }: LiveQuery, readings: Reading[], kind: 'workload' | 'node'): Reading[] {
  if (readings[0]?.entity.kind !== 'instance') return readings;
  const { instances } = indexInventory(inventory);
  const groups = Map.groupBy(readings, ({ entity }) => instances.get(entity.id)?.[`${kind}Id`] ?? '');
  return [...groups].map(([id, own]) => ({ ...own[0]!, entity: { kind, id }, value: combined(own) }));
}

export function answerWhenFull(query: LiveQuery): DirectAnswer {
  const { entities, metrics, knowledge } = query;
  const ids = new Set(
    entities.flatMap((one) => [one, ...(one.kind === 'workload' ? membersOf(query, one) : [])]).map(({ id }) => id),
  );
  // A volume is named in braces, and a heap is memory to the person who asks.
  const baseOf = (metric: string | null) =>
    (metric ?? '').replace(/\{.*/s, '').replace('resource.heap', 'memory.usage');
  const isAsked = ({ entity, metric }: UpcomingFailure) =>
    (ids.size === 0 || ids.has(entity.id)) && (metrics === null || metrics.includes(baseOf(metric)));
  const coming = whatBreaksNext(knowledge, query).filter(isAsked);
  if (coming.length > 0)
    return {
      answer: `${listText(coming.map(upcomingFailureSentence), '; ', 3)}.`,
      details: coming.map((row) => ({
        from: 'forecasts',
        id: upcomingFailureFactId(row),
        text: `${[row.title, row.reasons.join('; ')].filter(Boolean).join(': ')}. ${row.advice}`,
      })),
      nextSteps: [{ text: t`What breaks next`, command: 'homeostat forecast' }],
    };
  if (metrics === null)
    return { answer: t`No forecast says that ${subjectText(query)} will fail in the next 4 weeks.` };
  const current = answerValue({ ...query, backMs: null });
  if (current.isUnknown) return current;
  return { ...current, answer: `${t`No forecast says that it will in the next 4 weeks.`} ${current.answer}` };
}
