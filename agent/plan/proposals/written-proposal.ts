import { allowedMs, requestsIn } from '../../../model/deadline.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import type { WrittenActionSpec, WrittenStepPreview, WrittenStepRequest } from '../../../model/plans/written-repair.ts';
import { isDeniedByPolicyOrEngine, isReadingPlan } from '../../../model/plans/written-steps.ts';
import { statement, templated } from '../../../model/statement.ts';
import type { CoreInput } from '../../core.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { lastingDenialsOf } from '../../guard/waiting.ts';
import { sourceIdsOf } from '../../monitor/aliases.ts';
import { latencyOf, type Monitor } from '../../monitor/monitor.ts';
import { owningIntegrationOf } from '../../monitor/owners.ts';
import type { AddressedWrittenStep } from '../../preview-written.ts';
import type { StepLog } from '../../step-log.ts';
import { writtenDecisionsOf } from '../brief/earlier-steps.ts';
import { type ModelRepair, refusalOfStep } from '../model/resolve-steps.ts';
import { queueProposalAnswer, submitProposal } from './admit.ts';
import { composeRepair } from './compose-repair.ts';
import { type ProposalContext, proposalContext } from './context.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import { writtenTextOf } from './same-actions.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { WrittenSubmission } from './state.ts';

const previewTimeoutMs = 20_000;

export const writtenRequestsOf = ({ steps }: ModelRepair): WrittenStepRequest[] =>
  steps.flatMap((step) => (step.kind === 'written' ? step.request : []));

/** Requests the previews of a repair's commands and settings. The caller is answered after the verdict. */
export function submitWrittenProposal(
  { proposals, monitor }: AgentStateForProposals,
  log: StepLog,
  submission: WrittenSubmission,
  nowMs: number,
): void {
  const requestId = `written/${++proposals.previewCount}`;
  proposals.previewingWritten.set(requestId, { ...submission, sinceMs: nowMs });
  const steps = writtenRequestsOf(submission.repair).map((step) => addressed(monitor, step));
  log.requests.push({ type: 'preview-written', requestId, steps });
}

function addressed(monitor: Monitor, step: WrittenStepRequest): AddressedWrittenStep {
  const { target } = step;
  const integration = owningIntegrationOf(monitor, target)?.name ?? null;
  const id = sourceIdsOf(monitor.aliases.get(integration ?? ''), [target])[entityKey(target)] ?? target.id;
  return { step: { ...step, target: { ...target, id } }, integration };
}

/** Turns finished previews into a plan for the guard. A repair of which one step is refused never becomes a plan. */
export function applyWrittenPreviews(agent: AgentStateForProposals, nowMs: number, inputs: readonly CoreInput[]): void {
  const { previewingWritten } = agent.proposals;
  const answers = inputs.filter((input) => input.type === 'written-previewed');
  for (const [requestId, submission] of [...previewingWritten]) {
    const previews = answers.find((answer) => answer.requestId === requestId)?.previews;
    const timeoutMs = allowedMs(previewTimeoutMs, latencyOf(agent.monitor), requestsIn.preflight);
    if (previews === undefined && Math.abs(nowMs - submission.sinceMs) < timeoutMs) continue;
    previewingWritten.delete(requestId);
    const refused = previews
      ? submitPreviewed(agent, submission, previews, nowMs)
      : proposalRefusal('DRAFT_WAITING', templated(phrase('the dry run was not answered in time')));
    if (refused !== null) queueProposalAnswer(agent, submission.caller, refused, false);
  }
}

function submitPreviewed(
  agent: AgentStateForProposals,
  { incidentId, repair, proposer, caller }: WrittenSubmission,
  previews: readonly WrittenStepPreview[],
  nowMs: number,
): ProposalRefusal | null {
  const actions = actionsOf(repair, previews);
  if (isProposalRefusal(actions)) return actions;
  const context = proposalContext(agent, incidentId, nowMs);
  if (isProposalRefusal(context)) return context;
  const plan = composeRepair(context, repair, actions, proposer);
  if (isProposalRefusal(plan)) return plan;
  const refused = whyFutile(context, plan) ?? whyNotJournalled(agent, plan, nowMs);
  return refused ?? submitProposal(agent, { plan, dryRun: false, caller }, nowMs);
}

/** The model is told of every refused step at once, since each correction costs a request. */
function actionsOf(
  repair: ModelRepair,
  previews: readonly WrittenStepPreview[],
): WrittenActionSpec[] | ProposalRefusal {
  const written = repair.steps.flatMap((step, index) => (step.kind === 'written' ? { index, ...step.request } : []));
  const results = written.flatMap(({ index, target }, at): (WrittenActionSpec | ProposalRefusal)[] => {
    const preview = previews[at];
    if (preview === undefined) return [];
    // The integration has answered with its own id for the target.
    return [
      preview.ok ? { ...preview.action, target } : refusalOfStep(index, proposalRefusal(preview.code, preview.why)),
    ];
  });
  const refusals = results.filter(isProposalRefusal);
  if (refusals[0] === undefined) return results.filter((result) => 'name' in result);
  return proposalRefusal(refusals[0].code, statement('each', { all: refusals.map(({ message }) => message) }));
}

/** A repair that has run to its end without curing the fault is not offered again. To read again is no repeat. */
function whyFutile({ agent, incident }: ProposalContext, plan: Plan): ProposalRefusal | null {
  const tried = writtenDecisionsOf(agent.knowledge, incident).find(
    ({ plan: other, outcome, actions }) =>
      outcome !== null &&
      outcome.result !== 'succeeded' &&
      actions.size > 0 &&
      actions.values().every(({ ok }) => ok) &&
      writtenTextOf(other) === writtenTextOf(plan),
  );
  return tried === undefined || isReadingPlan(plan)
    ? null
    : proposalRefusal(
        'DRAFT_DENIED',
        templated(phrase('the same steps have run as {0}, and the fault lasts'), tried.id),
      );
}

/** A denial that will pass makes the repair wait, and one that other steps could avoid goes back to the model. */
function whyNotJournalled(agent: AgentStateForProposals, plan: Plan, nowMs: number): ProposalRefusal | null {
  const verdict = evaluatePlan(agent, plan, 'apply', nowMs);
  if (verdict?.effect !== 'deny') return null;
  const lasting = lastingDenialsOf(agent, plan, nowMs);
  if (lasting.length === 0) return proposalRefusal('DRAFT_WAITING', verdict.why);
  const others = lasting.filter((check) => !isDeniedByPolicyOrEngine(check));
  const all = others.map(({ name, why }) => statement('about', { what: name, why }));
  return others.length === 0 ? null : proposalRefusal('DRAFT_DENIED', statement('each', { all }));
}
