/** A child of `replay-pool.ts`, which replays and scores one case for each message. */
import { rankingListeners } from '../../../agent/analyze/diagnose/rank-services.ts';
import type { Suspect } from '../../../agent/analyze/diagnose/ranking.ts';
import { serveJobs } from '../../process-pool.ts';
import { scoreBaselines } from '../baselines.ts';
import { engines } from '../engines.ts';
import type { ReplayResult } from '../funnel.ts';
import { noiseOf } from '../noise.ts';
import { type Recording, readRecording, type Truth } from '../recording.ts';
import { type Score, scoreJournal } from '../score.ts';
import type { Stack } from '../stack.ts';
import { replayCase } from './replay-case.ts';

export interface ReplayJob {
  readonly name: string;
  readonly stack: Stack;
  readonly truth: Truth;
}

const rankingsByTime = new Map<number, readonly Suspect[]>();
// A tick ranks each incident, and again on less evidence. The longest list is the hardest choice.
rankingListeners.add((suspects, nowMs) => {
  if (suspects.length > (rankingsByTime.get(nowMs)?.length ?? 0)) rankingsByTime.set(nowMs, suspects);
});

function lastRanking({ engine }: Stack, { cluster, faultsAtMs }: Recording, { firstOfferAfterMs }: Score): Suspect[] {
  const [faultAtMs = Infinity] = faultsAtMs;
  const untilMs = faultAtMs + (firstOfferAfterMs ?? Infinity);
  const [, suspects = []] = [...rankingsByTime].findLast(([atMs]) => atMs >= faultAtMs && atMs <= untilMs) ?? [];
  return suspects.map(({ id, features }) => ({ id: engines[engine].serviceOf(cluster, id), features }));
}

serveJobs(async ({ stack, truth }: ReplayJob): Promise<ReplayResult> => {
  rankingsByTime.clear();
  const recording = readRecording(stack, truth.id);
  const journal = await replayCase(stack, recording);
  const score = scoreJournal(stack, truth, recording, journal);
  return {
    ...score,
    ...noiseOf(journal, recording),
    ...scoreBaselines(stack, truth, recording),
    ranking: lastRanking(stack, recording, score),
  };
});
