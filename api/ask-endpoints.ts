import { z } from 'zod';
import { toolArguments } from '../agent/views/ask/look.ts';
import { toolNames } from '../model/reading-tools.ts';

/** The investigator's rows of the table of endpoints. */
export const askEndpoints = {
  ask: {
    method: 'post',
    path: '/v1/ask',
    scope: 'read',
    summary: 'Investigates a question: an event for each look, then the answer; quoted text needs the scope logs',
    body: z.strictObject({
      text: z.string().trim().min(1).max(500),
      conversation: z.string().max(100).default('api').describe('each caller has their own of this name'),
      follows: z.boolean().default(false).describe('goes on from the last question of the conversation'),
      model: z.string().max(200).optional().describe('none, or the configured one'),
    }),
    answers: z.string(),
    mediaType: 'text/event-stream',
  },
  look: {
    method: 'get',
    path: '/v1/look',
    scope: 'read',
    summary: 'Uses one of the investigator’s tools; those that quote need the scope logs',
    query: toolArguments.extend({ tool: z.enum(toolNames) }),
  },
  logs: {
    method: 'get',
    path: '/v1/logs',
    scope: 'logs',
    summary: 'The last lines of an entity, or of its instances, without secrets',
    query: z.object({ entity: z.string().min(1).max(300) }),
  },
  recording: {
    method: 'get',
    path: '/v1/recording',
    scope: 'admin',
    summary: 'All that an investigation may look at, to be kept as a case',
  },
} as const;
