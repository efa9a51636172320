import { z } from 'zod';

const hook = {
  method: 'post',
  scope: 'ingest',
  body: z.looseObject({}),
  answers: z.object({ accepted: z.number(), rejected: z.number() }),
} as const;

export const hookEndpoints = {
  changes: {
    method: 'post',
    path: '/v1/hooks/changes',
    scope: 'ingest',
    summary:
      'Reports a deploy, a configuration or feature flag change, or any other change; also accepted as a CloudEvent',
    body: hook.body,
    answers: z.object({ id: z.string() }),
  },
  auditEvents: {
    ...hook,
    path: '/v1/hooks/audit',
    summary: 'Audit webhook of an API server: an `EventList` of audit.k8s.io',
    bodyBytesMax: 8 * 2 ** 20,
  },
  falco: {
    ...hook,
    path: '/v1/hooks/falco',
    summary: 'One alert of Falco’s `http_output`',
    bodyBytesMax: 2 ** 20,
    query: z.object({
      token: z.string().optional().describe('a token with only the scope ingest, since Falco cannot send headers'),
    }),
    takesTokenInUrl: true,
  },
} as const;
