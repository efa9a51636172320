import { z } from 'zod';
import { accessSettings, address } from '../../collectors/access.ts';
import { bytes, durationMs } from '../../config/units.ts';
import { phrase } from '../../model/words/language.ts';
import { kubeSettings } from '../kube-resources.ts';
import { memberSettings } from '../member-settings.ts';
import { yarnSettings } from '../yarn-applications.ts';

const application = z.strictObject({
  submission: z.string().min(1).describe('file with the request by which it is submitted to the REST port'),
  repeatable: z.boolean().default(false).describe('it may run twice'),
});

const kubernetes = kubeSettings.extend({
  driverUi: z
    .enum(['proxy', 'direct'])
    .default('proxy')
    .describe('reach a driver’s UI through the API server’s proxy, or directly at its pod address'),
});

const historyServer = z.strictObject({ url: address.describe('of its web UI'), ...accessSettings });

const eventLogDir = z
  .string()
  .min(1)
  .regex(/^(?![\w+.-]+:\/)/, phrase('must be a local path; for logs in HDFS or an object store set `historyServer`'));

export const settings = z
  .object({
    urls: z.array(address).default([]).describe('of the web UI of each standalone master, or of the proxy before them'),
    submitUrl: address.optional().describe('of the REST port, unless that is 6066 of the active master'),
    reverseProxy: z
      .boolean()
      .default(false)
      .describe('drivers are reached through the master, as with `spark.ui.reverseProxy`'),
    applications: z
      .array(application)
      .default([])
      .describe('standalone applications in cluster deploy mode that the agent may resubmit or kill'),
    kubernetes: kubernetes.optional().describe('find driver pods and SparkApplications; `{}` uses the defaults'),
    yarn: yarnSettings.optional().describe('find the applications of type SPARK on YARN'),
    historyServer: historyServer.optional().describe('read finished applications from the History Server'),
    eventLogDir: eventLogDir.optional().describe('read event logs from this local or mounted directory'),
    reportEndedFor: durationMs.default(3_600_000).describe('how long a finished application is still reported'),
    stalledAfter: durationMs
      .default(3_600_000)
      .describe('a standalone application hangs if no task ends for so long, a query if one micro-batch takes so long'),
    behindAfter: durationMs
      .default(600_000)
      .describe('a streaming query falls behind if its input outpaces its processing for so long'),
    skewedAfter: durationMs.default(120_000).describe('a task counts as skewed only if it takes at least so long'),
    spillAbove: bytes.default(2 ** 30).describe('a stage is reported if it spills more than this to disk'),
    ...accessSettings,
    ...memberSettings,
  })
  .refine((one) => one.urls.length > 0 || (one.kubernetes ?? one.yarn ?? one.historyServer ?? one.eventLogDir), {
    path: ['urls'],
    message: phrase('is missing; set it, or one of `kubernetes`, `yarn`, `historyServer` and `eventLogDir`'),
  });
export type Settings = z.output<typeof settings>;
