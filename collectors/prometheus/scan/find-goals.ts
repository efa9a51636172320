import type { ProfileMetric } from '../../../config/profile.ts';
import type { SurveyedGoal } from '../../../model/telemetry/metric-survey.ts';
import { durationsOf, latencyQuantiles } from '../profiles/latencies.ts';
import { rowsByOwner } from '../profiles/poll.ts';
import { chooseRequests, unitMsOf } from '../profiles/request-samples.ts';
import { patternMatcher } from '../selectors.ts';
import { selectRequests, workloadMatchers, writtenRate } from './find-requests.ts';
import { equalsMatcher, type SurveyReader, writtenSelector } from './survey-reader.ts';

/** One look sees no busy hour, so the bound leaves room above the present p99. */
const slowBound = { timesP99: 2, leastMs: 500 };
/**
 * A p99 above both of these comes from timeouts, as it does just after a start. It says nothing about normal latency,
 * so no bound is suggested.
 */
const timeoutTail = { timesMedian: 20, leastMs: 2_000 };

/** The queries of SLOs on latency and on finished work. They count events, so that a short burst burns little. */
export async function findGoals(reader: SurveyReader): Promise<SurveyedGoal[]> {
  return [...(await latencyGoals(reader)), ...(await workGoals(reader))];
}

async function latencyGoals(reader: SurveyReader): Promise<SurveyedGoal[]> {
  const { poll } = reader;
  const goals: SurveyedGoal[] = [];
  for (const { workload, busiest, rateOf } of await selectRequests(reader, await chooseRequests(poll, 'durations'))) {
    const histogram = busiest.metric.replace(/_count$/, '');
    const buckets = rowsByOwner(poll, await poll.rows(`${histogram}_bucket`, true)).get(busiest.owner.key)?.rows ?? [];
    const unitMs = unitMsOf(histogram, busiest.requests);
    const [median, , p99] = latencyQuantiles([durationsOf({ counts: [], sums: [], buckets }, unitMs)]);
    if (median === undefined || p99 === undefined) continue;
    if (p99.ms > Math.max(timeoutTail.leastMs, timeoutTail.timesMedian * median.ms)) continue;
    const [bound] = buckets
      .flatMap(({ labels }) => labels.le ?? [])
      .filter((le) => unitMs * Number(le) >= Math.max(slowBound.leastMs, slowBound.timesP99 * p99.ms))
      .sort((a, b) => Number(a) - Number(b));
    if (bound === undefined) continue;
    const total = rateOf(busiest.metric);
    const errors = `${total} - ${rateOf(`${histogram}_bucket`, [equalsMatcher('le', bound)])}`;
    goals.push({ name: 'fast', workload, instance: null, errors, total });
  }
  return goals;
}

async function workGoals(reader: SurveyReader): Promise<SurveyedGoal[]> {
  const { poll } = reader;
  const goals: SurveyedGoal[] = [];
  for (const { metrics, workerLabel = '' } of poll.profiles) {
    const [completed, failed] = ['work.completed', 'work.errors'].map((name) => {
      const mappings = metrics.filter((mapping) => mapping.name === name);
      // A counter of failures often appears with the first one.
      return mappings.find(({ from }) => reader.names.includes(from)) ?? mappings[0];
    });
    if (completed === undefined || failed === undefined) continue;
    const all = [...rowsByOwner(poll, await poll.rows(completed.from)).values()];
    for (const [workload, processes] of Map.groupBy(all, ({ owner }) => owner.workloadId)) {
      const rows = processes.flatMap((process) => process.rows);
      const selectorOf = ({ from, where }: ProfileMetric) => {
        const selected = Object.entries(where).map(([label, pattern]) => patternMatcher(label, pattern));
        return writtenSelector(reader, from, [...workloadMatchers(workload, rows, all), ...selected]);
      };
      const [good, errors] = [writtenRate(selectorOf(completed), rows), writtenRate(selectorOf(failed), rows)];
      const host = rows[0]?.labels[workerLabel]?.replace(/^[^@]*@/, '');
      const worker = { workload: poll.podNamed(host ?? '')?.workloadId ?? workload, instance: host ?? null };
      const isIdle = `(sum(increase(${selectorOf(completed)}[5m])) or vector(0)) == bool 0`;
      goals.push(
        // Either counter may be missing, but without both there is no total.
        { name: 'done', ...worker, errors, total: `${good} + ${errors} or ${good} or ${errors}` },
        { name: 'working', ...worker, errors: isIdle, total: 'vector(1)' },
      );
    }
  }
  return goals;
}
