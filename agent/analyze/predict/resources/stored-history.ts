import { z } from 'zod';
import { hourMs } from '../../../../model/time.ts';
import { forecastKey, type ResourceState, type ResourceTrack } from './tracks.ts';

/*
 * An engine has no history to backfill, so the hourly buckets are kept in the model store. The key has the form that
 * expires with its entity.
 */

export const storedHistoryPrefix = 'latest usage ';
const storeEveryMs = 6 * hourMs;
const storedPerCallMax = 200;

const storedSchema = z.object({
  buckets: z.array(z.array(z.number())),
  renewedAtMs: z.array(z.number()),
  interruptedAtMs: z.array(z.number()).default([]),
  results: z.array(z.object({ atMs: z.number(), came: z.boolean() })).default([]),
  versions: z.array(z.object({ version: z.string(), sinceMs: z.number() })),
});

const keyOf = (track: ResourceTrack): string => `${storedHistoryPrefix}${forecastKey(track)}`;
const isStored = ({ role, isQueried }: ResourceTrack): boolean => role === 'usage' && !isQueried;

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
  { tracks, storedAtMs }: ResourceState,
  nowMs: number,
): { key: string; text: string }[] {
  const isDue = (track: ResourceTrack) => {
    const lastMs = storedAtMs.get(track);
    // The first is stored after an hour.
    if (lastMs === undefined) storedAtMs.set(track, nowMs - storeEveryMs + hourMs);
    return lastMs !== undefined && track.sampledAtMs - lastMs >= storeEveryMs;
  };
  return [...tracks.values().filter(isStored).filter(isDue).take(storedPerCallMax)].map((track) => {
    storedAtMs.set(track, nowMs);
    const { predictor, versions, results } = track;
    const { history, renewedAtMs, interruptedAtMs } = predictor;
    const state = { buckets: history.coarseBuckets(), renewedAtMs, interruptedAtMs, versions, results };
    return { key: keyOf(track), text: JSON.stringify(state) };
  });
}
