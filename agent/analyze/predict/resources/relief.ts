import { phrase } from '../../../../model/messages/language.ts';
import type { GrowthAfterPlan } from '../../../../model/outcome.ts';
import type { Prevention } from '../../../../model/plan.ts';
import { type Statement, statement, templated } from '../../../../model/statement.ts';
import { minuteMs, secondMs } from '../../../../model/time.ts';
import { type ResourceState, type ResourceTrack, tracksOf, tracksOfWorkload } from './tracks.ts';

/* What became of a resource after a plan acted on its prediction. */

/** A smaller fall, as a share of the limit, may be noise. */
const reliefRatioMin = 0.05;
/** A process takes memory and descriptors as it starts, which is no leak. */
const settlesMs = 30 * secondMs;
const watchMs = 2 * minuteMs;
/** A rise by less of the limit does not stand out from the noise. */
const visibleRatio = 0.02;
/** The load varies, and a leak with it, so a third of the earlier pace is still the same leak. */
const samePaceMin = 1 / 3;

/** How long to watch for the return of a growth; undefined if it is too slow to show within minutes. */
export const watchMsFor = (ratioPerMs: number): number | undefined =>
  ratioPerMs * (watchMs - settlesMs) >= visibleRatio ? watchMs : undefined;

interface Relief {
  readonly track: ResourceTrack;
  readonly limit: number;
  /** It uses clearly less of its limit, and has more time left. */
  readonly isRelieved: boolean;
}

/** Null until the resource has been sampled after the action. */
export function reliefAfter(state: ResourceState, before: Prevention, actedAtMs: number): Relief | null {
  const { entity, metric, isQueried, workloadId = null } = before;
  // An engine and a server may count differently, so the source that measured it before measures it again.
  const own = tracksOf(state, entity, metric).filter((track) => track.isQueried === isQueried);
  const successors = tracksOfWorkload(state, workloadId, { role: 'usage', metric, isQueried }).filter(
    ({ startedAtMs }) => (startedAtMs ?? 0) >= actedAtMs - settlesMs,
  );
  const track = [...own, ...successors].find(({ sampledAtMs }) => sampledAtMs > actedAtMs);
  // Usage may have fallen back under a ceiling, but the plan was measured against the cliff.
  const limit = Math.max(track?.firstLimit?.value ?? 0, before.limit ?? 0);
  if (track === undefined || limit === 0) return null;
  // A warm-up is listed with a short time left, but raises no finding.
  const leftMs = track.finding === null ? Number.POSITIVE_INFINITY : (track.forecast?.limit?.crossMsP50 ?? 0);
  const isLower = track.predictor.used / limit <= before.usedRatio - reliefRatioMin;
  return { track, limit, isRelieved: isLower && leftMs > before.leftMs };
}

const courses = {
  stopped: phrase('the growth has stopped'),
  'goes-on': phrase('it is growing again, and will reach the limit in about {0}'),
  unknown: phrase('it is too early to tell whether the growth has stopped; the agent reports if it returns'),
};
const defect = phrase('the leak in {0} has returned after a repair, so it is a defect to fix at its source');

/**
 * Whether the growth has stopped since a plan acted. Undefined if nothing was measured.
 * @param culprit the workload on which the plan acted
 */
export function growthAfter(
  state: ResourceState,
  before: Prevention,
  actedAtMs: number,
  culprit: string,
): GrowthAfterPlan | undefined {
  const relief = reliefAfter(state, before, actedAtMs);
  if (relief === null) return undefined;
  const { track, limit, isRelieved } = relief;
  if (!isRelieved) return { course: 'goes-on', why: templated(phrase('the usage has not fallen')) };
  const { history, used } = track.predictor;
  const settled = history.range(actedAtMs + settlesMs, track.sampledAtMs);
  const first = history.range(actedAtMs + settlesMs, (actedAtMs + settlesMs + track.sampledAtMs) / 2);
  const watchedMs = first === null ? 0 : track.sampledAtMs - first.lowAtMs;
  const expected = (before.ratioPerMs ?? 0) * limit * watchedMs;
  const gained = used - (settled?.low ?? used);
  const isSeen = watchedMs >= settlesMs && expected >= (visibleRatio / 2) * limit;
  const course = !isSeen ? 'unknown' : gained >= samePaceMin * expected ? 'goes-on' : 'stopped';
  // A temporary replica takes a part of the load during the watch, so the leak is expected to regain its earlier pace.
  const leftMs = Math.round(((limit - used) * watchedMs) / Math.max(gained, expected));
  const left: Statement[] = course === 'goes-on' ? [statement('time-left', { ms: leftMs })] : [];
  const { type, part } = track;
  const fell = statement('usage-fell', { resource: type.name, part, from: before.usedRatio, to: used / limit });
  const hasReturned = course === 'goes-on' || (course === 'unknown' && before.recurs);
  return {
    course,
    why: statement('each', { all: [fell, templated(courses[course], ...left)] }),
    ...(hasReturned && { defect: templated(defect, culprit) }),
  };
}
