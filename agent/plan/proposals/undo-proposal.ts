import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { whyNotPermitted, whyNotUndoable } from '../../../model/changes/undo-bounds.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan, Proposer } from '../../../model/plan.ts';
import type { Proposal } from '../../../model/plans/proposal.ts';
import { statement, templated } from '../../../model/statement.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { likelyChangesOf } from '../../knowledge/undo-queries.ts';
import { finalizePlan } from '../playbooks/bind-playbook.ts';
import { undoPlanParts } from '../undo/undo-plan.ts';
import { planOfCandidates } from './compile.ts';
import { contextOfTargets, type ProposalContext, proposalContext } from './context.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';

const listChanges = statement('command', { command: 'homeostat change ls' });

/** The plan that undoes one recorded change, or a change set. Of a set that an incident is blamed on, only the blamed part, which is all of a deploy. */
export function compileUndo(
  given: ProposalContext,
  proposal: Proposal & { readonly undo: string },
  proposer: Omit<Proposer, 'reason'>,
): Plan | ProposalRefusal {
  const { agent, topology, nowMs } = given;
  const { recordedChanges = [] } = topology.inventory;
  const wanted = proposal.undo.toLowerCase();
  const named = recordedChanges.filter(
    ({ id, setId }) => id.toLowerCase() === wanted || setId.toLowerCase() === wanted,
  );
  const blamedPart = (incidentId: ProposalContext['incident']['id']): RecordedChange[] =>
    named.filter(({ id }) => likelyChangesOf(agent.knowledge, incidentId).some((suspect) => suspect.id === id));
  const incident = openIncidents(agent.knowledge).find(({ id }) => blamedPart(id).length > 0);
  const chosen = incident === undefined ? named : blamedPart(incident.id);
  const writable = chosen.filter((change) => whyNotUndoable(change) === null);
  const permitted = writable.filter(
    (change) => !change.deploy || whyNotPermitted(change, agent.guard.policy.limits) === null,
  );
  // If the policy permits no part, the guard says what it lacks.
  const changes = permitted.length > 0 ? permitted : writable;
  if (changes.length === 0) {
    const [why] = chosen.flatMap((change) => whyNotUndoable(change) ?? []);
    const command = chosen.find(({ ended }) => !ended)?.deploy?.rollbackCommand;
    const id = proposal.undo.slice(0, 80);
    return why === undefined
      ? proposalRefusal('PROPOSAL_TARGET_UNKNOWN', templated(phrase('no change {0} is on record'), id), listChanges)
      : proposalRefusal(
          'PROPOSAL_NOT_APPLICABLE',
          templated(phrase('{0} cannot be undone: {1}'), id, why),
          command ? statement('command', { command }) : listChanges,
        );
  }
  const targets = changes.map(({ entity }) => entity);
  const context = incident ? proposalContext(agent, incident.id, nowMs) : contextOfTargets(given, targets);
  if (isProposalRefusal(context)) return context;
  const parts = undoPlanParts(changes);
  const candidates = parts.steps.map((step) => ({ step, value: null, playbook: null, fit: 1 }));
  const base = planOfCandidates(context, candidates, proposal, proposer);
  if (isProposalRefusal(base)) return base;
  const verification = { ...base.verification, ...parts.verification };
  return finalizePlan({ ...base, ...parts, verification }, base.decisionId, base.revision);
}
