/** A child of `bench faults --briefs`, which replays and scores one case for each message. */
import { serveJobs } from '../../process-pool.ts';
import { playWithReplies } from './play-case.ts';

serveJobs(playWithReplies);
