import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { isMetricsRelay } from '../counter-subjects.ts';
import type { WorkHistory } from './work-history.ts';

const indexOf = memoizeWeak((slis: readonly Sli[]) => ({
  positions: new Map(slis.map((sli, position) => [sli, position])),
  byWorkload: Map.groupBy(slis, ({ workloadId }) => workloadId),
  byApplication: Map.groupBy(slis, ({ application }) => application),
  borrowed: slis.filter(({ isCommand, workloadId }) => isCommand || isMetricsRelay(workloadId)),
}));

export const slisOfWorkload = (work: WorkHistory, workloadId: string): readonly Sli[] =>
  indexOf(work.list()).byWorkload.get(workloadId) ?? [];

export const slisOfApplication = (work: WorkHistory, application: string): readonly Sli[] =>
  indexOf(work.list()).byApplication.get(application) ?? [];

/** Each once, in the order of the whole list. */
export function inListOrder(work: WorkHistory, slis: readonly Sli[]): Sli[] {
  const { positions } = indexOf(work.list());
  return [...new Set(slis)].sort((a, b) => positions.get(a)! - positions.get(b)!);
}

/**
 * The SLIs that may count the work of these workloads, in the order of the whole list: their own, and those of command probes
 * and relays, which count the work of others.
 */
export function slisNear(work: WorkHistory, workloadIds: Iterable<string>): Sli[] {
  const own = [...workloadIds].flatMap((id) => slisOfWorkload(work, id));
  return inListOrder(work, [...own, ...indexOf(work.list()).borrowed]);
}
