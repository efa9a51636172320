/** A child of `first-pages.ts`, which replays one case for each message. */
import { serveJobs } from '../../process-pool.ts';
import { readRecording } from '../recording.ts';
import { replayFirstPage } from './first-page.ts';
import type { ReplayJob } from './replay-process.ts';

serveJobs(({ stack, truth }: ReplayJob) => replayFirstPage(stack, readRecording(stack, truth.id)));
