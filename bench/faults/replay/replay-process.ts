/** A child of `replay-pool.ts`, which replays and scores one case for each message. */
import { rankingListeners } from '../../../agent/analyze/diagnose/rank-services.ts';
import type { Suspect } from '../../../agent/analyze/diagnose/ranking.ts';
import { scoreBaselines } from '../baselines.ts';
import { engines } from '../engines.ts';
import type { ReplayResult } from '../funnel.ts';
import { type Recording, readRecording, type Truth } from '../recording.ts';
import { type Score, scoreJournal } from '../score.ts';
import type { Stack } from '../stack.ts';
import { replayCase } from './replay-case.ts';

export type ReplayAnswer = { result: ReplayResult } | { error: NodeJS.ErrnoException };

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

async function answer(stack: Stack, truth: Truth): Promise<ReplayAnswer> {
  rankingsByTime.clear();
  try {
    const recording = readRecording(stack, truth.id);
    const score = scoreJournal(stack, truth, recording, await replayCase(stack, recording));
    const ranking = lastRanking(stack, recording, score);
    return { result: { ...score, ...scoreBaselines(stack, truth, recording), ranking } };
  } catch (caught) {
    const error = caught as NodeJS.ErrnoException;
    return { error: { ...error, message: `${stack.name}, ${truth.id}: ${error.message}` } };
  }
}

process.on('message', async ([stack, truth]: [Stack, Truth]) => process.send?.(await answer(stack, truth)));
