import { z } from 'zod';
import { labelName, metricName, namePattern, valuePattern } from './profile-patterns.ts';

/** How discovery finds queues in a program's metrics. */
export const profileQueues = z.strictObject({
  /** Gauges of the waiting messages. */
  depth: z.array(namePattern).min(1),
  /** The first of these labels that a series has names its queue. */
  labels: z.array(labelName).min(1),
  /** For gauges that count a queue's jobs in every state. Those in `depth` may have such a label too. */
  byState: z
    .strictObject({ depth: z.array(namePattern).default([]), labels: z.array(labelName).min(1), waiting: valuePattern })
    .optional(),
  /** Labels that tell apart queues of one name, such as a virtual host. */
  within: z.array(labelName).default([]),
  /** Names that are no work queue. */
  except: namePattern.optional(),
  /** Counters with the same labels. The first that has counted something for the queue is used. */
  enqueued: z.array(metricName).default([]),
  dequeued: z.array(metricName).default([]),
  /** What to set if the exporter runs but shows no queue. */
  needs: z.string().min(1).optional(),
});

export type ProfileQueues = z.output<typeof profileQueues>;
