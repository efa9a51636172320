import type { SeriesDeviation } from '../../../model/investigation/inspection.ts';
import { watchedCounterOf } from '../../../model/telemetry/watched-counter.ts';
import { minuteMs } from '../../../model/time.ts';
import { exportedBy, workloadRef } from '../../analyze/services/service-graph.ts';
import { seriesLabelsOf, seriesOfEntity } from '../../monitor/series-store.ts';
import { ago, type BeforeAndNow, figure, inTurns, meanShift, seriesShift, shift, totalShift } from './figures.ts';
import type { BriefScope, Fact } from './scope.ts';

/** The section on workloads has these already. */
const shownElsewhere = /^(cpu\.|memory\.|disk\.usage|network\.errors)/;
/** A stored series is shown if it has changed by this share of the larger of its two values. */
const changeRatioMin = 0.4;
const perWorkloadMax = { stored: 4, searched: 8 };
const replicasMax = 10;

/** The series that moved most. The workloads take turns. */
export function metricsSection(scope: BriefScope): Fact[] {
  return inTurns(
    scope.workloadIds.map((id, place) => {
      const searched = scope.mayInspect ? searchedSeries(scope, id) : [];
      return inTurns([searched, storedSeries(scope, id, searched.length > 0)]).map((text) => ({ text, place }));
    }),
  );
}

/** What the last search of all its series found, on its own targets and on those of its exporters. */
function searchedSeries(scope: BriefScope, workloadId: string): string[] {
  const subjectOf = (id: string) => exportedBy(scope.topology, id).find((one) => scope.workloadIds.includes(one)) ?? id;
  return [...scope.monitor.deviations.values()]
    .filter(
      ({ entity, observedAtMs }) =>
        observedAtMs >= scope.onsetMs && subjectOf(entity.id) === workloadId && scope.mayRead(entity),
    )
    .flatMap(({ found, observedAtMs }) => {
      const age = scope.nowMs - observedAtMs > 1.5 * minuteMs ? ` (measured ${ago(scope, observedAtMs)})` : '';
      return found
        .slice(0, perWorkloadMax.searched)
        .map((one) => `${workloadId}: ${describeDeviation(scope, one)}${age}`);
    });
}

function describeDeviation(scope: BriefScope, { series, baseline, value, isRate, extremes }: SeriesDeviation): string {
  const replicas = extremes?.map((one) => `${one.instanceId} ${figure(one.value)}`).join(', ');
  const values = shift({ before: baseline, now: value }, isRate ? '/s' : '');
  return `${scope.quote(series, 130).replaceAll('"', '')} ${values}${replicas ? ` (${replicas})` : ''}`;
}

/** The agent's own series of a workload and its replicas, which exist with every kind of source. */
function storedSeries(scope: BriefScope, workloadId: string, isSearched: boolean): string[] {
  const replicas = scope.topology.instancesOfWorkload.get(workloadId)?.slice(0, replicasMax) ?? [];
  const entities = [workloadRef(workloadId), ...replicas.map(({ id }) => ({ kind: 'instance', id }) as const)];
  const all = [scope.monitor, scope.monitor.pushed].flatMap(({ series }) => {
    const within = { ...scope, monitor: { ...scope.monitor, series } };
    return entities
      .flatMap((entity) => seriesOfEntity(series, entity))
      .map((id) => ({ id, ...seriesLabelsOf(series, id) }))
      .filter(({ metric }) => !shownElsewhere.test(metric) && !(isSearched && watchedCounterOf(metric)))
      .filter(({ metric }) => scope.mayRead(workloadRef(/callee=([^,}]+)/.exec(metric)?.[1] ?? workloadId)))
      .map((labels) => ({ ...labels, values: seriesShift(within, labels.id) }));
  });
  return [...Map.groupBy(all, ({ metric, entity }) => `${entity.kind} ${metric}`).values()]
    .flatMap((alike) => {
      const [first] = alike;
      if (first === undefined) return [];
      const values = (first.type === 'counter' ? totalShift : meanShift)(alike.map((one) => one.values));
      if (first.metric === 'scrape.up')
        return values.now < 1 ? { moved: 2, text: scrapeFailure(values), figures: '' } : [];
      const unit = first.type === 'counter' || first.unit.endsWith('/s') ? '/s' : first.unit === 'ms' ? ' ms' : '';
      const name = scope.quote(watchedCounterOf(first.metric)?.metric ?? first.metric, 110);
      const failed = watchedCounterOf(first.metric)?.role === 'failures' ? ' (failures)' : '';
      const text = `${name}${failed} ${first.unit === '1' ? shift(values, ' %', 100) : shift(values, unit)}`;
      return { moved: changeRatioOf(values, first.unit === '1' ? 0.02 : 0.1), text, figures: shift(values) };
    })
    .filter(({ moved }) => moved >= changeRatioMin)
    .sort((a, b) => b.moved - a.moved)
    .filter(({ figures }, index, sorted) => sorted.findIndex((other) => other.figures === figures) === index)
    .slice(0, isSearched ? perWorkloadMax.stored / 2 : perWorkloadMax.stored)
    .map(({ text }) => `${workloadId}: ${text}`);
}

const scrapeFailure = ({ now }: BeforeAndNow): string =>
  now > 0 ? 'some replicas do not answer scrapes of their metrics' : 'it does not answer scrapes of its metrics';

/** @param floor values around this size are noise */
const changeRatioOf = ({ before, now }: BeforeAndNow, floor: number): number =>
  Math.abs(now - before) / (Math.max(Math.abs(before), Math.abs(now)) + floor);
