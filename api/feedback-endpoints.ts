import { z } from 'zod';
import { causeKinds } from '../model/incident.ts';
import { feedbackLabels } from '../model/incidents/feedback-labels.ts';

/** API endpoints for giving feedback on incidents, and for reading how often the agent was right. */
export const feedbackEndpoints = {
  giveFeedback: {
    method: 'post',
    path: '/v1/incidents/:id/feedback',
    scope: 'answer',
    summary: 'Gives feedback on an incident (right, wrong cause or false alarm), or withdraws it',
    body: z
      .strictObject({
        says: z.enum(feedbackLabels),
        cause: z.enum(causeKinds).optional().describe('with wrong-cause: the actual cause'),
        why: z.string().max(500).default(''),
      })
      .refine(
        ({ says, cause }) => cause === undefined || says === 'wrong-cause',
        '`cause` is allowed only with wrong-cause',
      ),
    answers: z.object({ ok: z.literal(true), message: z.string() }),
  },
  feedback: {
    method: 'get',
    path: '/v1/feedback',
    scope: 'read',
    summary: 'Active feedback and its effects',
  },
  calibration: {
    method: 'get',
    path: '/v1/calibration',
    scope: 'read',
    summary:
      'How often each detector, cause and prediction was right on this cluster, and predicted against observed probabilities',
  },
} as const;
