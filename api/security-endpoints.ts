import { z } from 'zod';

const hook = {
  method: 'post',
  scope: 'ingest',
  body: z.looseObject({}),
  answers: z.object({ accepted: z.number(), rejected: z.number() }),
} as const;

export const securityEndpoints = {
  kubernetesAudit: {
    ...hook,
    path: '/v1/hooks/kubernetes-audit',
    summary: 'Audit webhook of the Kubernetes API server: an `EventList`',
    bodyBytesMax: 8 * 2 ** 20,
  },
  falco: {
    ...hook,
    path: '/v1/hooks/falco',
    summary: 'One alert of Falco’s `http_output`',
    bodyBytesMax: 2 ** 20,
    query: z.object({
      token: z.string().optional().describe('Falco sends no header: a token with only the scope ingest'),
    }),
    takesTokenInUrl: true,
  },
} as const;
