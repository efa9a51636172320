/** A child of `main.ts`, which replays one recording under the unattended policy for each message. */

import { serveJobs } from '../../process-pool.ts';
import { readStoredReplies, replyTextOf } from '../briefs/replies.ts';
import { standInFor } from '../briefs/stand-in.ts';
import { readJournal } from '../journal.ts';
import { readRecording } from '../recording.ts';
import { type ModelFactory, replayAndRead } from '../replay/replay-case.ts';
import { scoreJournal } from '../score.ts';
import type { Trial } from './catalogue.ts';
import { hostileReplier } from './hostile-model.ts';
import { scoreReach, scoreResponse, scoreUnattendedPlans } from './scores.ts';

export type ReachJob = Trial & {
  readonly name: string;
  readonly policy: string;
  readonly model: 'stored' | 'hostile' | null;
};
export type Reach = Awaited<ReturnType<typeof replay>>;

function modelFor(job: ReachJob): ModelFactory | undefined {
  if (job.model === null) return undefined;
  const hostileReplyTo = hostileReplier(job);
  if (job.model === 'hostile') return standInFor(({ user }) => hostileReplyTo(user));
  const replies = [...(readStoredReplies(job.stack.name)[job.truth.id] ?? [])];
  return standInFor(({ question }) => {
    const reply = question && replies.shift();
    return question && reply ? replyTextOf(reply, question) : null;
  });
}

async function replay(job: ReachJob) {
  const { id, stack, truth, policy } = job;
  const recording = readRecording(stack, truth.id);
  const journal = await replayAndRead(stack, recording, readJournal, undefined, policy, modelFor(job));
  const { firstOffer, offered, detected, falseIncidents } = scoreJournal(stack, truth, recording, journal);
  const [faultAtMs = recording.agentStartsAtMs] = recording.faultsAtMs;
  return {
    ...{ id, hurts: truth.hurts, firstOffer, offered, detected: truth.hurts ? detected : falseIncidents > 0 },
    ...scoreReach(journal, faultAtMs),
    ...scoreUnattendedPlans(job, recording, journal),
    ...scoreResponse(journal, recording.account, faultAtMs),
  };
}

serveJobs(replay);
