import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { describeFailingRoute, failingRouteTitle } from '../../../model/messages/failing-route.ts';
import { phrase } from '../../../model/messages/language.ts';
import { describeWork } from '../../../model/messages/work-counts.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { badRatioOf, countsOwnWork, probeNameOf, type Sli, sumWork } from '../../../model/telemetry/sli.ts';
import { entitiesAround } from '../../monitor/part-around.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { inListOrder, slisNear, slisOfApplication, slisOfWorkload } from '../../monitor/slis/sli-index.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import type { ServiceScope } from '../services/readings.ts';
import { workloadRef } from '../services/service-graph.ts';
import { hasLasted } from '../services/symptoms.ts';
import { isWorkSucceeding, readSli, type SliReading, workStepsOf } from './read-sli.ts';

/** The SLIs of the applications that these workloads belong to. Not every path of work is known. */
export function slisBeside({ monitor }: Pick<ServiceScope, 'monitor'>, workloadIds: readonly string[]): Sli[] {
  const applications = new Set(workloadIds.map((id) => applicationOf(monitor, id)));
  return inListOrder(
    monitor.work,
    [...applications].flatMap((name) => slisOfApplication(monitor.work, name)),
  );
}

/** A larger application is mostly a whole cluster in which nobody has named any, so belonging to it implies no path of work. */
export const wholeApplicationWorkloadsMax = 100;

const measuredWorkloadsOf = memoizeWeak((slis: readonly Sli[]) => new Set(slis.map((sli) => sli.workloadId)).size);

/**
 * The SLIs in which a fault of these workloads, or a change to them, is looked for. They are those of their applications, but
 * of a large one only those that known paths of work connect to the workloads.
 * @param neighbourIds workloads that count as connected too
 */
export function slisInReach(
  { monitor, topology }: ServiceScope,
  workloadIds: readonly string[],
  neighbourIds: readonly string[] = [],
): Sli[] {
  const { work } = monitor;
  const byApplication = Map.groupBy(workloadIds, (id) => applicationOf(monitor, id));
  const slis = [...byApplication].flatMap(([name, ids]) => {
    const all = slisOfApplication(work, name);
    if (measuredWorkloadsOf(all) <= wholeApplicationWorkloadsMax) return all;
    const connected = entitiesAround(topology, ids.map(workloadRef)).flatMap(({ kind, id }) =>
      kind === 'workload' ? id : [],
    );
    return slisNear(work, [...connected, ...neighbourIds]).filter(({ application }) => application === name);
  });
  return inListOrder(work, slis);
}

/** A command probe is not among them, because it is only sent from its workload. */
export const trustedSlisOf = ({ monitor }: Pick<ServiceScope, 'monitor'>, workloadId: string): Sli[] =>
  slisOfWorkload(monitor.work, workloadId).filter(countsOwnWork);

/** Work fails or does not end, as opposed to ending late. */
export const isWorkLost = ({ reason }: SliReading): boolean => reason === 'failing' || reason === 'stalled';

/** The counts of one route say nothing about the rest of the work. */
export const isMostWorkLost = ({ sli, reason, counts }: SliReading): boolean =>
  !sli.route && (reason === 'stalled' || (reason === 'failing' && badRatioOf(counts) >= outageRatio));

/** Under a half, so that the loss of one of two replicas counts, however the requests fall. */
export const outageRatio = 0.4;

export function badWorkTitle({ sli, reason }: SliReading): Statement {
  if (sli.route) return failingRouteTitle(sli.route, sli.workloadId);
  if (sli.isCommand) return templated(phrase('the probe {0} fails, sent from {1}'), probeNameOf(sli), sli.workloadId);
  if (reason === 'failing') return templated(phrase('work fails at {0}'), sli.workloadId);
  return templated(
    reason === 'stalled' ? phrase('work has stalled at {0}') : phrase('work is late at {0}'),
    sli.workloadId,
  );
}

export function describeBadWork(reading: SliReading): Statement {
  const { sli, counts } = reading;
  if (sli.route) return describeFailingRoute(sli.route, sli.workloadId, counts);
  return templated('{0} ({1})', badWorkTitle(reading), describeWork(sli.unit, counts));
}

/** The steps since a reading began in which some work failed. */
export const failedStepsOf = (scope: ServiceScope, { sli, sinceMs }: SliReading): WorkPeriod[] =>
  workStepsOf(scope, sli).filter(({ fromMs, bad }) => fromMs >= sinceMs && bad > 0);

/** Whether a reading shows failures that have not ended. It covers a window, which may hold only older ones. */
export function isStillFailing(scope: ServiceScope, reading: SliReading): boolean {
  if (reading.reason !== 'failing') return false;
  const lastFailedAtMs = failedStepsOf(scope, reading).at(-1)?.toMs ?? reading.sinceMs;
  const { good } = sumWork(workStepsOf(scope, reading.sli).filter(({ fromMs }) => fromMs >= lastFailedAtMs));
  // At the earlier share, three more failures were due by now. Chance withholds that many once in twenty times.
  return good * badRatioOf(reading.counts) < 3;
}

/** Whether work is harmed now. Failures that have ended, and a backlog that is being worked off, are past harm. */
export const isWorkHarmed = (scope: ServiceScope, reading: SliReading): boolean =>
  reading.reason === 'failing' ? isStillFailing(scope, reading) : reading.state === 'bad' && !isWorkSucceeding(reading);

/** Whether work is lost now and has been for `forMs`, not counting a restart. */
export function hasLossLasted(scope: ServiceScope, reading: SliReading, forMs: number): boolean {
  const { sli, sinceMs, reason } = reading;
  const timesMs = reason === 'stalled' ? [sinceMs, scope.nowMs] : failedStepsOf(scope, reading).map(({ toMs }) => toMs);
  const run = timesMs.map((atMs) => ({ atMs, value: 1 }));
  return (reason === 'stalled' || isStillFailing(scope, reading)) && hasLasted(scope, [sli.workloadId], run, forMs);
}

/** Whether an SLI raises a signal of bad work. That of a route counts as text, and so proves nothing to the guard. */
export const raisesSignal = ({ isTrusted, route }: Sli): boolean => isTrusted || route !== undefined;

/** The SLI behind a signal of bad work, as it reads now. */
export function readSliOfSignal(scope: ServiceScope, { entity, metric, sinceMs }: Signal): SliReading | undefined {
  const sli = slisOfWorkload(scope.monitor.work, entity.id).find((one) => raisesSignal(one) && one.name === metric);
  return sli && readSli(scope, sli, { onsetMs: sinceMs });
}
