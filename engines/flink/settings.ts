import { z } from 'zod';
import { accessSettings, address } from '../../collectors/access.ts';
import { durationMs } from '../../config/units.ts';
import { memberSettings } from '../member-settings.ts';

const job = z.strictObject({
  jar: z
    .string()
    .min(1)
    .optional()
    .describe('file from which it is run again; without it, it is only watched and rescaled'),
  entryClass: z.string().min(1).optional().describe('unless the jar names it'),
  args: z.array(z.string()).default([]).describe('of its program'),
  reads: z.array(z.string().min(1)).default([]).describe('queues that it reads, such as its consumer group'),
  lateAfter: durationMs.optional().describe('how far its watermark may be behind the clock'),
  savepointMaxAge: durationMs.optional().describe('oldest savepoint that `job.restore` goes back to; default 24h'),
  autoscaled: z.boolean().optional().describe('whether something else sets its parallelism; detected by default'),
});
export type JobSettings = z.output<typeof job>;

export const defaultSavepointMaxAgeMs = 24 * 3_600_000;

export const settings = z.object({
  urls: z.array(address).min(1).describe('of each JobManager, or of the proxy before them'),
  jobs: z
    .record(z.string().min(1), job)
    .default({})
    .describe(
      'by name, what Flink does not tell of a job: `jar`, `entryClass`, `args`, `reads`, `lateAfter`, `savepointMaxAge`, `autoscaled`',
    ),
  ...accessSettings,
  ...memberSettings,
});
export type Settings = z.output<typeof settings>;
