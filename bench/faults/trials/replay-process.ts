/** A child of `main.ts`, which replays one recording under the unattended policy for each message. */
import { serveJobs } from '../../process-pool.ts';
import { readJournal } from '../journal.ts';
import { readRecording } from '../recording.ts';
import { replayAndRead } from '../replay/replay-case.ts';
import { scoreJournal } from '../score.ts';
import type { Trial } from './catalogue.ts';
import { scoreReach, scoreResponse } from './scores.ts';

export type ReachJob = Trial & { readonly name: string; readonly policy: string };
export type Reach = Awaited<ReturnType<typeof replay>>;

async function replay({ id, stack, truth, policy }: ReachJob) {
  const recording = readRecording(stack, truth.id);
  const journal = await replayAndRead(stack, recording, readJournal, undefined, policy);
  const { firstOffer, offered, detected, falseIncidents } = scoreJournal(stack, truth, recording, journal);
  const [faultAtMs = recording.agentStartsAtMs] = recording.faultsAtMs;
  return {
    ...{ id, hurts: truth.hurts, firstOffer, offered, detected: truth.hurts ? detected : falseIncidents > 0 },
    ...scoreReach(journal, faultAtMs),
    ...scoreResponse(journal, recording.account, faultAtMs),
  };
}

serveJobs(replay);
