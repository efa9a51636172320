import type { CustomActionDefinition } from '../../../model/actions/custom-action.ts';
import { isInDeclaredScope } from '../../../model/actions/custom-action-scope.ts';
import type { CustomActionSpec } from '../../../model/actions.ts';
import { isCustomAction } from '../../../model/actions.ts';
import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import { isReadingPlan, isWrittenCommand } from '../../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { actionsBefore } from '../../knowledge/attempts.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';

/** An owner's action must be as it is declared now, and stay within its workload. */
export function checkDeclarations(context: GuardContext): GuardCheck[] {
  const own = context.actions.filter(isCustomAction);
  if (own.length === 0) return [];
  const [why] = own.flatMap((action) => violationOf(action, context) ?? []);
  return [
    why === undefined
      ? passedCheck('declaration', templated(phrase('as declared in the configuration')))
      : failedCheck('declaration', 'deny', 'GUARD_DECLARATION', why),
  ];
}

/** The hash covers the command. Its text may differ after a restart, when more of its secrets are known and masked. */
const identityOf = ({ undo, ...own }: CustomActionDefinition): string =>
  canonicalJson({ ...own, command: null, undo: undo && { ...undo, command: null } });

function violationOf({ name, definition, target, params }: CustomActionSpec, context: GuardContext): Statement | null {
  const { inventory, madeUp } = context.facts;
  const declared = context.policy.customActions?.find((known) => known.name === name);
  if (declared === undefined) return templated(phrase('{0} is not declared under `actions`'), name);
  if (identityOf(definition) !== identityOf(context.purpose === 'undo' ? { ...declared, undo: null } : declared))
    return templated(phrase('the declaration of {0} has changed since the plan was made'), name);
  if (madeUp !== 'cluster' && !isInDeclaredScope(declared, target, inventory))
    return templated(phrase('{0} is declared for {1}, not for {2}'), name, declared.workload, target.id);
  const unknown = Object.entries(madeUp ? {} : declared.params).find(
    ([key, values]) =>
      'idOf' in values && !isInInventory({ kind: values.idOf, id: String(params.values[key]) }, inventory),
  );
  return unknown === undefined ? null : statement('not-in-inventory', { target: String(params.values[unknown[0]]) });
}

/**
 * Nothing can tell whether an unanswered command ran. Only an operator, who can look, may propose it again for the same
 * incident; for another incident it needs an approval.
 */
export function checkUnknownResults({ actions, facts, plan }: GuardContext): GuardCheck[] {
  const ofOwners = actions.filter(isCustomAction).flatMap(({ name }) => {
    const last = actionsBefore(plan, facts.history, { name }).at(-1);
    if (!last?.isUnanswered) return [];
    const effect = last.incidentId === plan.incidentId && chooserOf(plan) !== 'person' ? 'deny' : 'ask';
    const why = templated(phrase('{0} may already have run in {1}; check that first'), name, last.decisionId ?? '');
    return failedCheck('unknownResult', effect, 'GUARD_UNKNOWN_RESULT', why);
  });
  // The next command may be another text, or the check that is needed, so its approver is only told.
  const ofModels = actions.filter(isWrittenCommand).flatMap(({ name, target }) => {
    if (isReadingPlan(plan)) return [];
    const last = actionsBefore(plan, facts.history, { name, target: entityKey(target) }).at(-1);
    if (!last?.isUnanswered) return [];
    const why = templated(
      phrase('it is not known whether the command of {0} ran in {1}'),
      last.decisionId ?? '',
      target.id,
    );
    return failedCheck('unknownResult', 'ask', 'GUARD_UNKNOWN_RESULT', why);
  });
  return [...ofOwners, ...ofModels];
}

/** A model or an MCP client may propose an owner's action only if the policy opts in. */
export function checkCustomProposal({ actions, plan, policy }: GuardContext): GuardCheck[] {
  const own = actions.find(isCustomAction);
  // A playbook that the model has only preferred is still the owner's own use of the action.
  const isOfModel = ['model-move', 'model-proposal', 'mcp'].includes(chooserOf(plan));
  if (own === undefined || !isOfModel || policy.modelMoves) return [];
  const why = templated(phrase('a model may propose {0} only with `modelMoves: true`'), own.name);
  return [failedCheck('proposal.customActions', 'deny', 'GUARD_PROPOSAL_RISK', why)];
}
