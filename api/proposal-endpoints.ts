import { z } from 'zod';
import { proposalStepsMax } from '../model/plans/proposal.ts';

const orNull = <Value>(value: Value | null | undefined): Value | null => value ?? null;

const step = z.strictObject({
  action: z.string().min(1).max(100).describe('such as workload.scale'),
  target: z
    .string()
    .min(1)
    .max(300)
    .describe('an entity key such as workload/worker, or a name that matches one entity'),
  value: z.string().min(1).max(300).nullish().transform(orNull).describe('one of the values of the move, such as +2'),
});

const proposal = z.strictObject({
  steps: z.array(step).min(1).max(proposalStepsMax).optional().describe('either steps, or patch and set, or undo'),
  undo: z.string().min(1).max(100).optional().describe('the id of a change set, or of one change, from /v1/changes'),
  patch: z.string().max(400).optional().describe('the object to patch, as KIND/NAMESPACE/NAME'),
  set: z
    .array(z.string().max(4_000))
    .max(20)
    .optional()
    .describe('FIELD=VALUE; a value is JSON or plain text, and null removes the field'),
  clears: z
    .array(z.string().min(1).max(300))
    .max(100)
    .nullish()
    .transform(orNull)
    .describe('ids of the raised signals that must end for the plan to succeed; default: all of them'),
  reason: z.string().max(500).nullish().transform(orNull).describe('shown to approvers and kept in the journal'),
});

export type ProposalBody = z.output<typeof proposal>;

export const proposalEndpoints = {
  moves: {
    method: 'get',
    path: '/v1/incidents/:id/moves',
    scope: 'read',
    summary: 'The actions that can be proposed for an incident, each with the verdict that it would get',
  },
  checkProposal: {
    method: 'post',
    path: '/v1/incidents/:id/proposals/check',
    scope: 'read',
    summary: 'Dry run of a proposal: returns its rehearsal and verdict, and records nothing',
    body: proposal,
  },
  propose: {
    method: 'post',
    path: '/v1/incidents/:id/proposals',
    scope: 'propose',
    summary: 'Proposes a plan for an incident; it is rehearsed and guarded like any other plan',
    body: proposal,
  },
  checkChange: {
    method: 'post',
    path: '/v1/proposals/check',
    scope: 'read',
    summary: 'Dry run of a proposal that names no incident; a patch also needs the scope logs',
    body: proposal,
  },
  proposeChange: {
    method: 'post',
    path: '/v1/proposals',
    scope: 'propose',
    summary: 'Proposes a plan or a patch without naming an incident',
    body: proposal,
  },
  offerAgain: {
    method: 'post',
    path: '/v1/decisions/:id/offer-again',
    scope: 'answer',
    summary:
      'Offers a rejected or expired plan again, as a new decision that needs an approval; an incident id names its latest',
    body: z.strictObject({}),
  },
  draft: {
    method: 'post',
    path: '/v1/incidents/:id/drafts',
    scope: 'answer',
    summary: 'Asks the language model to draft a plan, which always needs an approval',
    needsIdempotencyKey: true,
    pending: 'The model is still drafting: send the same request again, with the same Idempotency-Key',
    body: z.strictObject({}),
  },
} as const;
