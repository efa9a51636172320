import { type FailingRoute, isWellFormed, type RouteCount } from '../../../../model/telemetry/route.ts';
import type { Sli } from '../../../../model/telemetry/sli.ts';
import { routeSilenceMsMax, type WorkHistory, type WorkPeriod } from '../work-history.ts';
import type { RouteFailure, RouteStep } from './route-record.ts';
import { RouteTable } from './route-table.ts';

/** A route that has an SLI of its own. */
export interface WatchedRoute {
  sli: Sli & { readonly route: FailingRoute };
  /** The SLI of the total that it belongs to; null after a restart of the agent, until some SLI reports the route. */
  totalId: string | null;
  /** Whether the failures of strangers are left out. */
  readonly countsOnlyUsual: boolean;
}

interface Counted {
  total: Sli;
  readonly table: RouteTable;
  lastAtMs: number;
}

/** With at most 300 routes in each, all tables together take a few tens of megabytes. */
const tablesMax = 200;

export const failuresIn = (steps: readonly RouteStep[], onlyUsual: boolean): RouteFailure[] =>
  steps.flatMap(({ failures }) => failures).filter(({ usualCaller }) => !onlyUsual || usualCaller !== undefined);

/** The status of most of these failures. */
export function commonStatusOf(failures: readonly RouteFailure[]): string | undefined {
  const counts = new Map<string, number>();
  for (const { status, count } of failures) counts.set(status, (counts.get(status) ?? 0) + count);
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
}

/** The requests of every SLI by route. Only a route that fails gets an SLI of its own, so the others cost little. */
export class Routes {
  /** By the id of the total's SLI. */
  readonly counted = new Map<string, Counted>();
  /** By the id of the route's SLI. */
  readonly watched = new Map<string, WatchedRoute>();

  add(work: WorkHistory, total: Sli, counts: readonly RouteCount[], period: WorkPeriod, reporter: string): void {
    if (!this.counted.has(total.id) && this.counted.size >= tablesMax) return;
    const counted = this.counted.get(total.id) ?? { total, table: new RouteTable(), lastAtMs: period.toMs };
    this.counted.set(total.id, Object.assign(counted, { total, lastAtMs: period.toMs }));
    const own = [...this.watched.values()].filter(
      ({ sli, totalId }) => sli.workloadId === total.workloadId && (totalId ?? total.id) === total.id,
    );
    for (const { sli } of own) counted.table.keep(sli.route.name);
    const steps = counted.table.add(counts.filter(isWellFormed), period.fromMs, period.toMs);
    for (const watched of own) {
      const step = steps.get(watched.sli.route.name);
      if (step === undefined) continue;
      Object.assign(watched, { totalId: total.id, sli: { ...watched.sli, source: total.source } });
      addRouteStep(work, watched, step, reporter);
    }
  }

  /** Whether a route of a workload's SLI is counted already. */
  has(totalId: string, route: string): boolean {
    return this.counted.get(totalId)?.table.nameOf(route) !== undefined;
  }

  /** Routes outlast the SLI of their total, so that they are still known after a quiet night. */
  expire(nowMs: number): void {
    for (const [id, { lastAtMs }] of this.counted)
      if (Math.abs(nowMs - lastAtMs) > routeSilenceMsMax) this.counted.delete(id);
  }
}

/** Adds a period to the SLI of a route. */
export function addRouteStep(work: WorkHistory, watched: WatchedRoute, step: RouteStep, reporter: string): void {
  const { countsOnlyUsual, sli } = watched;
  const { fromMs, toMs, good } = step;
  const bad = countsOnlyUsual ? step.failedUsual : step.failed;
  const status = (good === 0 && commonStatusOf(failuresIn([step], countsOnlyUsual))) || sli.route.status;
  watched.sli = { ...sli, route: { ...sli.route, status } };
  if (good + bad > 0) work.add(watched.sli, { fromMs, toMs, good, bad }, { reporter });
}
