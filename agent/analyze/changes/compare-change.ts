import type { ChangeCheck } from '../../../model/changes/change-check.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { watchedCounterOf } from '../../../model/telemetry/watched-counter.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { redactText } from '../../knowledge/redact.ts';
import { seriesOfEntity } from '../../monitor/series-store.ts';
import { levelsOf, recentLevels, type ServiceScope, valuesOf } from '../services/readings.ts';
import { measuredAfterMs } from '../services/repair-aftermath.ts';
import { servicesBehind, workloadRef } from '../services/service-graph.ts';
import { isOutage } from '../services/symptoms.ts';
import { slisServedBy } from '../slis/application-state.ts';
import { compareWork } from '../slis/compare-work.ts';
import { isWorkSucceeding, readSli } from '../slis/read-sli.ts';
import { describeSliChange } from '../slis/sli-change.ts';

const listedMax = 3;
const lineCharsMax = 160;

/** Compares the workloads of a change with their own past: their SLIs, their counters and their logs. */
export function compareChange(
  scope: ServiceScope,
  workloadIds: readonly string[],
  effectAtMs: number,
  raised: readonly Signal[],
): Omit<ChangeCheck, 'effectAtMs' | 'isFinal'> {
  const { monitor, topology, nowMs } = scope;
  const slis = slisServedBy(scope, workloadIds).map((sli) => ({
    before: readSli({ ...scope, nowMs: effectAtMs }, sli),
    after: readSli(scope, sli, { sinceMs: effectAtMs, onsetMs: effectAtMs }),
  }));
  const isSignalled = ({ workloadId }: Sli) =>
    raised.some(
      ({ kind, entity, condition }) =>
        (kind === 'bad-work' || condition?.type === 'errors-logged') && entity.id === workloadId,
    );
  const isSettled = nowMs - effectAtMs >= measuredAfterMs;
  const hurt = slis.filter(
    ({ before, after }) =>
      after.state === 'bad' &&
      !isWorkSucceeding(after) &&
      (before.state !== 'bad' || compareWork(before.work, after.work) === 'worse') &&
      (isSettled || isSignalled(after.sli)),
  );
  const down = raised.filter(
    (signal) =>
      isOutage(signal) &&
      signal.sinceMs >= effectAtMs &&
      servicesBehind(topology, signal.entity).some((id) => workloadIds.includes(id)),
  );
  const counters = isSettled ? workloadIds.flatMap((id) => changedCounters(scope, id, effectAtMs)) : [];
  const templates = workloadIds.flatMap(
    (id) => monitor.programs.services.get(entityKey(workloadRef(id)))?.templates.newSince(effectAtMs) ?? [],
  );
  const good = slis.filter(({ after }) => after.state === 'good');
  const results = [
    ['harmful', hurt.length > 0 || (isSettled && down.length > 0)],
    ['checking', !isSettled],
    ['better', good.some(({ before }) => before.state === 'bad')],
    ['differs', counters.length + templates.length > 0],
    ['same', slis.some(({ after }) => after.state !== 'unknown' && !after.sli.isCommand)],
  ] as const;
  return {
    result: results.find(([, applies]) => applies)?.[0] ?? 'unmeasured',
    findings: [
      ...[...new Set([...hurt, ...good, ...slis])].slice(0, listedMax).map(describeSliChange),
      ...down.slice(0, 1).map(({ entity, explanation }) => statement('about', { what: entity.id, why: explanation })),
      ...counters.slice(0, listedMax),
    ],
    newLogLines: templates
      .slice(0, listedMax)
      .map(({ example }) => escapeForDisplay(redactText(example), lineCharsMax)),
  };
}

/** The watched counters that grew steadily before and do not now, or the other way round. */
function changedCounters(scope: ServiceScope, workloadId: string, effectAtMs: number): Statement[] {
  const { series } = scope.monitor;
  return seriesOfEntity(series, workloadRef(workloadId)).flatMap((id) => {
    const counter = watchedCounterOf(series.names.metricOf(id));
    if (counter === undefined) return [];
    const before = valuesOf(levelsOf(scope, id, effectAtMs - 2 * measuredAfterMs, effectAtMs));
    const now = valuesOf(recentLevels(scope, id));
    const grows = (rates: readonly number[]) => rates.length > 0 && rates.every((perS) => perS > 0);
    if (grows(before) && !now.some(Boolean)) return templated(phrase('the counter {0} has stopped'), counter.metric);
    // A steady counter without a past has only just been chosen for watching.
    const wasFlat = !before.some(Boolean) && (before.length > 0 || counter.role !== 'steady');
    return wasFlat && grows(now) ? templated(phrase('the counter {0} has started'), counter.metric) : [];
  });
}
