/** A child of `first-pages.ts`, which replays one case for each message. */
import { serveJobs } from '../../process-pool.ts';
import { replayPages } from './first-page.ts';

serveJobs(replayPages);
