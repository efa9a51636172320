/** A child of `slow-faults.ts`, which replays one case for each message. */
import { serveJobs } from '../../process-pool.ts';
import { readRecording } from '../recording.ts';
import { replayCase } from './replay-case.ts';
import type { ReplayJob } from './replay-process.ts';
import { scoreSlowFault } from './slow-fault.ts';

serveJobs(async (job: ReplayJob) => {
  const recording = readRecording(job.stack, job.truth.id);
  return scoreSlowFault(job, recording, await replayCase(job.stack, recording));
});
