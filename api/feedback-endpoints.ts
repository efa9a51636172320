import { z } from 'zod';
import { causeKinds } from '../model/incident.ts';
import { feedbackSayings } from '../model/saying.ts';

/** The rows of the table of endpoints by which the agent is judged. */
export const feedbackEndpoints = {
  giveFeedback: {
    method: 'post',
    path: '/v1/incidents/:id/feedback',
    scope: 'answer',
    summary: 'Says that an incident was right, had another cause, or was none; or takes that back',
    body: z
      .strictObject({
        says: z.enum(feedbackSayings),
        cause: z.enum(causeKinds).optional().describe('with wrong-cause: what it was instead'),
        why: z.string().max(500).default(''),
      })
      .refine(({ says, cause }) => cause === undefined || says === 'wrong-cause', '`cause` goes with wrong-cause'),
    answers: z.object({ ok: z.literal(true), message: z.string() }),
  },
  feedback: {
    method: 'get',
    path: '/v1/feedback',
    scope: 'read',
    summary: 'What people said of incidents that still counts, and what it changes',
  },
  calibration: {
    method: 'get',
    path: '/v1/calibration',
    scope: 'read',
    summary: 'How often each detector, cause and prediction was right here, and stated probabilities beside what came',
  },
} as const;
