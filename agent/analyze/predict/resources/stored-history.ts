import { z } from 'zod';
import { hourMs, minuteMs } from '../../../../model/time.ts';
import { forecastKey, type ResourceState, type ResourceTrack } from './tracks.ts';

/*
 * An engine or a gauge has no history to backfill, so the coarser buckets are kept in the model store. The key has the form that
 * expires with its entity.
 */

export const storedHistoryPrefix = 'latest usage ';
const storeEveryMs = 6 * hourMs;
/** A restart of the agent must not cost a leak of a few hours its beginning. */
const ifRisen = { everyMs: 5 * minuteMs, ofLimit: 0.02, ofUsage: 0.1 };
const storedPerCallMax = 200;

const storedSchema = z.object({
  buckets: z.array(z.array(z.number())),
  renewedAtMs: z.array(z.number()),
  interruptedAtMs: z.array(z.number()).default([]),
  results: z.array(z.object({ atMs: z.number(), came: z.boolean() })).default([]),
  versions: z.array(z.object({ version: z.string(), sinceMs: z.number() })),
});

const keyOf = (track: ResourceTrack): string => `${storedHistoryPrefix}${forecastKey(track)}`;
const isStored = ({ role, isQueried, isGauge }: ResourceTrack): boolean => role === 'usage' && (!isQueried || isGauge);

/** @returns whether there was a readable one */
export function restoreHistory({ stored }: ResourceState, track: ResourceTrack): boolean {
  const text = isStored(track) ? stored.get(keyOf(track)) : undefined;
  if (text === undefined) return false;
  stored.delete(keyOf(track));
  try {
    const { data } = storedSchema.safeParse(JSON.parse(text));
    if (data === undefined) return false;
    track.predictor.history.addCoarseBuckets(data.buckets);
    track.predictor.renewedAtMs = data.renewedAtMs;
    track.predictor.interruptedAtMs = data.interruptedAtMs;
    track.results = data.results;
    const last = data.versions.at(-1)?.version;
    track.versions = [...data.versions, ...track.versions.filter(({ version }) => version !== last)];
    return true;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

/** The histories that are due to be stored. */
export function takeDueHistories(
  { tracks, lastStored }: ResourceState,
  nowMs: number,
): { key: string; text: string }[] {
  const isDue = (track: ResourceTrack) => {
    const { sampledAtMs, firstLimit, predictor } = track;
    // The first is stored after an hour.
    const last = lastStored.get(track) ?? { atMs: nowMs, dueAtMs: nowMs + hourMs, used: predictor.used };
    lastStored.set(track, last);
    const riseMin = firstLimit ? ifRisen.ofLimit * firstLimit.value : ifRisen.ofUsage * last.used;
    const hasRisen = predictor.used - last.used > riseMin && sampledAtMs - last.atMs >= ifRisen.everyMs;
    // After a restart of the process, the next rise begins lower.
    const hasEnded = (predictor.renewedAtMs.at(-1) ?? 0) > last.atMs && predictor.used < last.used;
    return sampledAtMs >= last.dueAtMs || hasRisen || hasEnded;
  };
  return [...tracks.values().filter(isStored).filter(isDue).take(storedPerCallMax)].map((track) => {
    const { predictor, versions, results } = track;
    lastStored.set(track, { atMs: nowMs, dueAtMs: nowMs + storeEveryMs, used: predictor.used });
    const { history, renewedAtMs, interruptedAtMs } = predictor;
    const state = { buckets: history.coarseBuckets(), renewedAtMs, interruptedAtMs, versions, results };
    return { key: keyOf(track), text: JSON.stringify(state) };
  });
}
