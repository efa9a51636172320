/** A child of `main.ts`, which plays one case for each message. */
import { serveJobs } from '../process-pool.ts';
import { decisionCases } from './cases.ts';

const cases = decisionCases();
serveJobs((job) => cases.find(({ name }) => name === job.name)?.play());
