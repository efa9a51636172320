import { allowedMs, requestsIn } from '../../../model/deadline.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { PatchPreview } from '../../../model/patches/resource-patch.ts';
import { statement, templated } from '../../../model/statement.ts';
import type { CoreInput } from '../../core.ts';
import { latencyOf } from '../../monitor/monitor.ts';
import type { StepLog } from '../../step-log.ts';
import { patchPlanParts } from '../candidates/patch-plan.ts';
import { finalizePlan } from '../playbooks/bind-playbook.ts';
import { queueProposalAnswer, submitProposal, whyClosedToProposals } from './admit.ts';
import { planOfCandidates } from './compile.ts';
import { contextOfTargets, proposalContext } from './context.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { PatchSubmission } from './state.ts';

/** Dry runs that one caller may have under way. */
const previewsMax = 8;
const previewTimeoutMs = 20_000;
const retriesMax = 30;

/** Requests the dry run of a proposed patch. Returns null if it is under way; the caller is answered after the verdict. */
export function submitPatchProposal(
  { proposals, knowledge }: AgentStateForProposals,
  log: StepLog,
  submission: PatchSubmission,
  nowMs: number,
): ProposalRefusal | null {
  const { patch, incidentId, caller } = submission;
  const own = [...proposals.previewing.values()].filter((one) => one.caller?.personId === caller?.personId);
  if (own.length >= previewsMax)
    return proposalRefusal(
      'PROPOSAL_BUSY',
      templated(phrase('{0} dry runs are still under way'), own.length),
      statement('try-again-shortly'),
    );
  proposals.previewCount += 1;
  const requestId = `proposal/${proposals.previewCount}`;
  proposals.previewing.set(requestId, { ...submission, sinceMs: nowMs });
  // The incident tells apart clusters that have an object of the same name.
  const condition = knowledge.diagnoses.get(incidentId)?.causes[0]?.condition;
  const integration = condition?.object.namespace === patch.object.namespace ? condition.source : undefined;
  log.requests.push({ type: 'preview-patch', requestId, patch, integration });
  return null;
}

/** Turns finished dry runs into plans for the guard, and answers those that were refused. */
export function applyPatchPreviews(
  agent: AgentStateForProposals,
  log: StepLog,
  nowMs: number,
  inputs: readonly CoreInput[],
): void {
  const { previewing } = agent.proposals;
  for (const [requestId, submission] of [...previewing]) {
    const input = inputs.filter((one) => one.type === 'patch-previewed').find((one) => one.requestId === requestId);
    const { caller, proposer, incidentId, retries = 0 } = submission;
    const isUnavailable = input === undefined || (!input.preview.ok && input.preview.code === 'PATCH_UNAVAILABLE');
    // An automatic draft has no caller who could try again, so one slow answer would lose it.
    const mayRetry = isUnavailable && caller === null && proposer.source === 'model' && retries < retriesMax;
    const timeoutMs = allowedMs(previewTimeoutMs, latencyOf(agent.monitor), requestsIn.preflight);
    if ((input === undefined || mayRetry) && Math.abs(nowMs - submission.sinceMs) < timeoutMs) continue;
    previewing.delete(requestId);
    if (mayRetry && whyClosedToProposals(agent, incidentId, nowMs) === null) {
      submitPatchProposal(agent, log, { ...submission, retries: retries + 1 }, nowMs);
      continue;
    }
    const refused = input
      ? submitPreviewed(agent, submission, input.preview, nowMs)
      : proposalRefusal(
          'PATCH_UNAVAILABLE',
          templated(phrase('the dry run was not answered in time')),
          statement('try-again-shortly'),
        );
    if (refused !== null) queueProposalAnswer(agent, caller, refused, false);
  }
}

function submitPreviewed(
  agent: AgentStateForProposals,
  submission: PatchSubmission,
  preview: PatchPreview,
  nowMs: number,
): ProposalRefusal | null {
  if (!preview.ok) {
    const refusal = proposalRefusal(preview.code, preview.why, templated(phrase('nothing was changed or proposed')));
    // The old values go into the model's report only. Other proposers may have no right to read them.
    const isDraft = submission.dryRun && submission.proposer.source === 'model';
    return { ...refusal, ...(isDraft && preview.diff && { diff: preview.diff }) };
  }
  const { incidentId, proposer, dryRun, caller } = submission;
  const named = proposalContext(agent, incidentId, nowMs);
  if (isProposalRefusal(named)) return named;
  const workloads = preview.patch.workloadIds.map((id) => ({ kind: 'workload' as const, id }));
  const context = contextOfTargets(named, [preview.target, ...workloads]);
  const conditions = context.signals.flatMap(({ condition }) => condition ?? []);
  const parts = patchPlanParts(preview, context.topology.inventory, conditions);
  const candidates = parts.steps.map((step) => ({ step, value: null, playbook: null, fit: 1 }));
  const base = planOfCandidates(context, candidates, submission, proposer);
  if (isProposalRefusal(base)) return base;
  // Findings verify a patch where there are any. Signals cannot clear before a deferred patch has taken effect.
  const usesSignals = !preview.rehearsal.isDeferred && (conditions.length === 0 || submission.clears != null);
  const verification = { ...(usesSignals && base.verification), ...parts.verification };
  const rehearsal = {
    status: 'none',
    why: templated(phrase('a patch is tried on a copy of the objects instead')),
  } as const;
  const plan = finalizePlan({ ...base, ...parts, verification, rehearsal }, base.decisionId, base.revision);
  return submitProposal(agent, { plan, dryRun, caller }, nowMs);
}
