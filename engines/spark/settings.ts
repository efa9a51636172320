import { z } from 'zod';
import { accessSettings, address } from '../../collectors/access.ts';
import { durationMs } from '../../config/units.ts';
import { memberSettings } from '../member-settings.ts';

const application = z.strictObject({
  submission: z.string().min(1).describe('file with the request by which it is submitted to the REST port'),
  repeatable: z.boolean().default(false).describe('it may run twice'),
});

export const settings = z.object({
  urls: z.array(address).min(1).describe('of the web page of each master, or of the proxy before them'),
  submitUrl: address.optional().describe('of the REST port, unless that is 6066 of the active master'),
  reverseProxy: z
    .boolean()
    .default(false)
    .describe('drivers are reached through the master, as with `spark.ui.reverseProxy`'),
  applications: z
    .array(application)
    .default([])
    .describe('those whose drivers run in the cluster; only of these is it known how they ended'),
  stalledAfter: durationMs
    .default(3_600_000)
    .describe('an application hangs where no task has ended for so long while some run'),
  ...accessSettings,
  ...memberSettings,
});
export type Settings = z.output<typeof settings>;
