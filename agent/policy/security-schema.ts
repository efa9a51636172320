import { z } from 'zod';
import { phrase } from '../../model/messages/language.ts';

const pattern = (what: string) => z.string().min(1).optional().describe(`${what}; \`*\` is a wildcard`);

const expectedWorkload = z
  .strictObject({
    user: pattern('who creates it, such as `system:serviceaccount:ci:runner`'),
    namespace: pattern('its namespace'),
    name: pattern('the name of the pod or workload'),
    via: pattern('the access proxy that impersonates `user`'),
  })
  .refine(
    ({ user, namespace }) => (user ?? namespace) !== undefined,
    phrase('needs a user or a namespace, because anybody can choose a name'),
  );

export const securitySchema = z.strictObject({
  expectedPrivileged: z
    .array(expectedWorkload)
    .default([])
    .describe('privileged pods and workloads that open no incident'),
});

export const selfApprovalKeys = {
  ownRequest: z.boolean().default(false).describe('whether the requester of an action may approve it'),
  ownUnblock: z
    .boolean()
    .default(false)
    .describe('whether the only approver may approve their own request to lift a block'),
};
