import { z } from 'zod';
import { investigationToolNames } from '../model/investigation/investigation-tools.ts';
import { investigatorToolArgumentsSchema } from '../views/answers/tool-call.ts';

export const askEndpoints = {
  ask: {
    method: 'post',
    path: '/v1/ask',
    scope: 'read',
    summary:
      'Investigates a question: streams one event per tool call, then the answer; quoted text needs the scope logs',
    body: z.strictObject({
      text: z.string().trim().min(1).max(500),
      conversation: z.string().max(100).default('api').describe('name of the conversation; private to each caller'),
      follows: z.boolean().default(false).describe('follow up on the last question of the conversation'),
      model: z.string().max(200).optional().describe('`none`, or the name of the configured model'),
    }),
    answers: z.string(),
    mediaType: 'text/event-stream',
  },
  chat: {
    method: 'post',
    path: '/v1/chat',
    scope: 'admin',
    summary: 'Sends one message to the chat bot as the caller; streams its replies, each with `text` and `language`',
    body: z.strictObject({
      text: z.string(),
      conversation: z.string().max(100).default('api').describe('a confirmation counts only in its own conversation'),
      width: z.number().min(40).optional().describe('wrap the replies at this many columns'),
    }),
    answers: z.string(),
    mediaType: 'text/event-stream',
  },
  look: {
    method: 'get',
    path: '/v1/look',
    scope: 'read',
    summary: 'Runs one investigator tool; tools that quote logs, runbooks or engine output need the scope logs',
    query: investigatorToolArgumentsSchema.extend({ tool: z.enum(investigationToolNames) }),
  },
  logs: {
    method: 'get',
    path: '/v1/logs',
    scope: 'logs',
    summary: 'Recent log lines of an entity or its instances, with secrets redacted',
    query: z.object({ entity: z.string().min(1).max(300) }),
  },
  incidentBrief: {
    method: 'get',
    path: '/v1/incidents/:id/brief',
    scope: 'logs',
    summary: 'The summary of an incident that the language model gets; settings and inspections need the scope inspect',
  },
  recording: {
    method: 'get',
    path: '/v1/recording',
    scope: 'admin',
    summary: 'Snapshot of all the data that an investigation can read, for use as a test case',
  },
  incidentRecording: {
    method: 'get',
    path: '/v1/incidents/:id/recording',
    scope: 'admin',
    summary: 'What the agent observed around an incident, with secrets redacted, as a file for `replay --file`',
  },
} as const;
