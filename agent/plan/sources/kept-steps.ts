import { fitsMenu, isCommandStep, type RepairStep, scriptOf } from '../../../model/actions/repair-steps.ts';
import { idNamed } from '../../../model/cluster/entity-alias.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { templated } from '../../../model/statement.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { decisionsFor } from '../../knowledge/cures.ts';
import { resembles } from '../../knowledge/earlier-cure.ts';
import type { StepLog } from '../../step-log.ts';
import type { ResolvedStep } from '../model/resolve-steps.ts';
import { moveScopeOf } from '../moves/fault.ts';
import { isModelReading } from '../planner-state.ts';
import type { ProposalContext } from '../proposals/context.ts';
import { proposalRefusal } from '../proposals/refusal.ts';
import type { AgentStateForProposals } from '../proposals/scope.ts';
import { submitWrittenProposal } from '../proposals/written-proposal.ts';
import type { Situation } from '../situation.ts';
import { draftChoice } from './draft-choice.ts';

/**
 * Offers a kept repair that cannot stand on the menu as a written repair, once in an incident, if no model has answered. One
 * that has answered has read it in the brief. The engine's preview refuses a setting that no longer applies.
 * @returns whether there was one to offer
 */
export function submitKeptSteps(agent: AgentStateForProposals, log: StepLog, situation: Situation): boolean {
  const { incident, advice, fault, nowMs } = situation;
  const { knowledge, guard, planner } = agent;
  const hasOffer = decisionsFor(knowledge, incident.id).some(({ plan }) => isWrittenPlan(plan));
  if (fault === null || advice !== null || hasOffer || isModelReading(planner, incident.id)) return false;
  for (const { repair } of (guard.policy.customActions ?? []).toReversed()) {
    if (!repair?.steps || !repair.keptFrom || fitsMenu(repair.steps)) continue;
    if (!resembles(knowledge, repair.keptFrom, incident)) continue;
    const { steps: kept, purpose, deletes } = repair;
    const steps = kept.map((step, index) => resolved(step, kept.slice(0, index), purpose, situation));
    if (!steps.every((step) => step !== null)) continue;
    const submission = {
      incidentId: incident.id,
      repair: { steps, isReading: false, mayLose: deletes ?? '', cause: purpose },
      proposer: { source: 'model', by: null },
      caller: null,
    } as const;
    submitWrittenProposal(agent, log, submission, nowMs);
    return true;
  }
  return false;
}

/** Null if its workload is gone, or has no container for a command. */
function resolved(
  step: RepairStep,
  earlier: readonly RepairStep[],
  purpose: string,
  { agent, topology }: Situation,
): ResolvedStep | null {
  const id = idNamed([topology.inventory], 'workload', step.workload);
  if (id === undefined) return null;
  const members = topology.instancesOfWorkload.get(id) ?? [];
  if ('restart' in step) {
    const action = members.some(({ state }) => state === 'stopped') ? 'start' : 'restart';
    const choice = { action, target: workloadRef(id), value: null } as const;
    return { kind: 'menu', purpose, choice, draft: (context) => restartSteps(agent, choice, context) };
  }
  const container = step.container ?? null;
  if (!isCommandStep(step)) {
    const [edit, restarts] =
      'variable' in step
        ? [{ kind: 'variable', name: step.variable, value: step.value } as const, true]
        : [{ kind: 'file', path: step.file, before: step.before, after: step.after } as const, step.restarts];
    return {
      kind: 'written',
      purpose,
      request: { kind: 'setting', target: workloadRef(id), container, edit, restarts },
    };
  }
  const replica = members.find(({ state, ready }) => state !== 'running' || ready === false) ?? members[0];
  if (replica === undefined) return null;
  const followsStart = earlier.some(
    (one) => one.workload === step.workload && !isCommandStep(one) && (!('file' in one) || one.restarts),
  );
  const command = { container, user: step.user ?? null, script: scriptOf(step), isReading: false, followsStart };
  return {
    kind: 'written',
    purpose,
    request: { kind: 'command', target: { kind: 'instance', id: replica.id }, ...command },
  };
}

function restartSteps(agent: Situation['agent'], choice: MenuChoice, { incident, nowMs }: ProposalContext) {
  const scope = moveScopeOf(agent, incident, nowMs);
  const draft =
    scope && draftChoice(scope, choice, { source: 'model', why: templated(phrase('the language model chose it')) });
  return draft?.steps ?? proposalRefusal('PROPOSAL_NOT_APPLICABLE', templated(phrase('that entry no longer applies')));
}
