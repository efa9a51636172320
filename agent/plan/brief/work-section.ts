import { alertKeyOf } from '../../../model/alerts/alert.ts';
import type { Queue } from '../../../model/inventory.ts';
import { type Sli, sumWork } from '../../../model/telemetry/sli.ts';
import { secondMs } from '../../../model/time.ts';
import { rateSliOf, rateStepsOf } from '../../analyze/slis/rate-slis.ts';
import { readSli, type SliReading } from '../../analyze/slis/read-sli.ts';
import { findSeries } from '../../monitor/series-store.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import { consumersOf } from '../../monitor/topology.ts';
import { conditionFacts, symptomFacts } from './conditions.ts';
import { ago, inTurns, isMeasured, listed, nameOf, seriesShift, shift } from './figures.ts';
import { forecastFacts } from './forecasts.ts';
import { linkFacts } from './links.ts';
import type { Period } from './periods.ts';
import { pipelineFacts } from './pipeline.ts';
import type { BriefScope, Fact } from './scope.ts';

/** Whether the application gets its work done, and what the owner's alerts and the engines say about it. */
export function workSection(scope: BriefScope): Fact[] {
  const slis = sliFacts(scope);
  const kinds = [
    slis.length > 0 ? slis : ['No SLI counts the work of these workloads. Judge it by their activity and their logs.'],
    queueFacts(scope),
    pipelineFacts(scope),
    forecastFacts(scope),
    alertFacts(scope),
    conditionFacts(scope),
    symptomFacts(scope),
    linkFacts(scope),
  ];
  return inTurns(kinds.map((texts, place) => texts.map((text) => ({ text, place }))));
}

const worstFirst = { bad: 0, unknown: 1, good: 2 } as const;

/** The SLIs of the workloads, the worst first. A workload that has none may have the rates of an engine or a profile. */
export function sliReadingsOf(scope: BriefScope): SliReading[] {
  const slis = scope.monitor.work.list();
  const counted = Map.groupBy(
    slis.filter(({ isCommand }) => !isCommand),
    ({ workloadId }) => workloadId,
  );
  return scope.workloadIds
    .flatMap((id) => counted.get(id) ?? rateSliOf(scope, id) ?? [])
    .concat(slis.filter(({ isCommand, workloadId }) => isCommand && scope.workloadIds.includes(workloadId)))
    .map((sli) => {
      const usual = scope.agent.analysis.badWork.usuals.get(sli.id);
      return readSli(scope, sli, { onsetMs: scope.before.toMs, ...(usual && { usual }) });
    })
    .sort((a, b) => worstFirst[a.state] - worstFirst[b.state]);
}

/** The counts of an SLI that ended in a period. */
export function stepsIn(scope: BriefScope, sli: Sli, { fromMs, toMs }: Period): WorkPeriod[] {
  const all = sli.source === 'rate' ? rateStepsOf(scope, sli) : scope.monitor.work.steps(sli.id, toMs);
  return all.filter((step) => step.toMs > fromMs && step.toMs <= toMs);
}

/** Good and failed work per second; NaN if nothing was measured. */
function ratesOf(steps: readonly WorkPeriod[]): { readonly good: number; readonly bad: number } {
  const seconds = ((steps.at(-1)?.toMs ?? 0) - (steps[0]?.fromMs ?? 0)) / secondMs;
  const { good, bad } = sumWork(steps);
  return { good: good / seconds, bad: bad / seconds };
}

function sliFacts(scope: BriefScope): string[] {
  return sliReadingsOf(scope).map(({ sli, state, reason, sinceMs, usual }) => {
    const counted = stepsIn(scope, sli, scope.before);
    const usualPerS = secondMs * usual.perMs;
    const remembered = { good: usualPerS * (1 - usual.badRatio), bad: usualPerS * usual.badRatio };
    const before = counted.length > 0 ? ratesOf(counted) : remembered;
    const fromMs = state === 'bad' ? Math.max(scope.now.fromMs, sinceMs) : scope.now.fromMs;
    const steps = stepsIn(scope, sli, { fromMs, toMs: scope.nowMs });
    const now = ratesOf(steps);
    // How often a command runs says nothing about the application, so its runs are counted.
    const runs = sli.isCommand && sumWork(steps);
    const [good, bad] = (['good', 'bad'] as const).map((kind) =>
      runs ? runs[kind] : shift({ before: before[kind], now: now[kind] }, '/s'),
    );
    const status = sli.route ? ` with status ${sli.route.status}` : '';
    const verdict =
      state === 'bad'
        ? `BAD (${reason})${status}, began ${ago(scope, sinceMs)}`
        : reason
          ? `${state} (${reason})`
          : state;
    const limit = sli.cannotConfirm ? '; it cannot show every failure' : '';
    return `${sli.workloadId} ${sli.unit} (${scope.quote(sli.name, 120)}): ${verdict}; good ${good}, failed ${bad}${limit}`;
  });
}

const queueMetrics = [
  ['queue.depth', 'waiting', '', 1],
  ['queue.oldest_age', 'oldest', ' s', 1 / secondMs],
  ['queue.enqueued', 'in', '/s', 1],
  ['queue.dequeued', 'out', '/s', 1],
  ['queue.redelivered', 'redelivered', '/s', 1],
] as const;

/** The queues whose backlog has grown most come first. */
function queueFacts(scope: BriefScope): string[] {
  // A queue whose consumers are unknown belongs to no application, and may be the one that is stuck.
  const isShown = ({ id }: Queue) =>
    scope.concerns({ kind: 'queue', id }) ||
    (consumersOf(scope.topology, id).length === 0 && scope.mayRead({ kind: 'queue', id }));
  return scope.topology.inventory.queues
    .filter(isShown)
    .map((queue) => describeQueue(scope, queue))
    .sort((a, b) => b.growth - a.growth)
    .map(({ text }) => text);
}

function describeQueue(scope: BriefScope, { id, consumerPaused, stuckMessageId, partitions }: Queue) {
  const measured = queueMetrics.flatMap(([metric, label, unit, scale]) => {
    const series = findSeries(scope.monitor.series, { kind: 'queue', id }, metric);
    const values = series === null ? null : seriesShift(scope, series);
    return values && isMeasured(values) ? { metric, values, text: `${label} ${shift(values, unit, scale)}` } : [];
  });
  const consumers = consumersOf(scope.topology, id).filter((one) => scope.mayRead({ kind: 'workload', id: one.id }));
  const depth = measured.find(({ metric }) => metric === 'queue.depth')?.values;
  const parts = [
    measured.map(({ text }) => text).join(', ') || 'not measured',
    consumers.length > 0
      ? `read by ${listed(
          consumers.map((one) => one.id),
          4,
        )}`
      : 'its consumers are not known',
    partitions !== undefined && `${partitions} partitions`,
    consumerPaused && 'PAUSED',
    stuckMessageId !== undefined && 'one message is redelivered again and again',
  ];
  const growth = (depth?.now || 0) - (depth?.before || 0);
  return { growth, text: `queue ${scope.quote(id, 80)}: ${parts.filter(Boolean).join('; ')}` };
}

function alertFacts(scope: BriefScope): string[] {
  const { alerts, contexts } = scope.agent.knowledge;
  const related = (scope.incident && contexts.get(scope.incident.id)?.alertIds) ?? [];
  const firing = [...alerts.values()].filter(
    ({ id, entity, endedAtMs, isBackground }) =>
      endedAtMs === null &&
      !isBackground &&
      (scope.concerns(entity) || ((related.includes(id) || entity.kind === 'cluster') && scope.mayRead(entity))),
  );
  return [...new Map(firing.map((alert) => [alertKeyOf(alert), alert])).values()]
    .sort((a, b) => Number(b.severity === 'critical') - Number(a.severity === 'critical'))
    .map(({ rule, severity, entity, startedAtMs, summary }) => {
      const about = entity.kind === 'cluster' ? '' : ` on ${scope.quote(nameOf(entity), 80)}`;
      const text = scope.quote(summary, 160);
      return `the owner's ${severity} alert ${scope.quote(rule, 60)}${about} began ${ago(scope, startedAtMs)}: ${text}`;
    });
}
