import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';
import { labelName, metricName, namedService, namePattern, selection } from './profile-patterns.ts';

/** The series of all metrics whose name matches. */
const series = z.array(z.strictObject({ from: namePattern, where: selection.where })).default([]);

/** A count of a program's work that its metrics' names do not give away. */
export const profileSli = z
  .strictObject({
    name: metricName,
    unit: z.enum(['requests', 'jobs']).default('jobs'),
    /** Counters of the work that succeeded. */
    good: series,
    /** Counters of all work, including the failed. */
    all: series,
    failed: series,
    /** Counters whose labels tell the result. */
    byStatus: series,
    /** For an exporter that reports on many services: the labels that name a service, or else one of its containers. */
    service: namedService.optional(),
    container: labelName.optional(),
    includesHealthChecks: z.boolean().default(false),
  })
  .refine(
    ({ good, all, failed, byStatus }) => byStatus.length > 0 || (failed.length > 0 && good.length + all.length > 0),
    phrase('needs `byStatus`, or `failed` with `good` or `all`'),
  );

export type ProfileSli = z.output<typeof profileSli>;

export const readsMetric = ({ good, all, failed, byStatus }: ProfileSli, metric: string): boolean =>
  [good, all, failed, byStatus].some((parts) => parts.some(({ from }) => from.test(metric)));
