import { isCustomActionName } from '../../../model/actions/custom-action.ts';
import { actionEntryOf } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { DraftBlame, DraftSubjects } from '../../../model/investigation/investigated-draft.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { ProposedStep } from '../../../model/plans/proposal.ts';
import { statement, templated } from '../../../model/statement.ts';
import type { ProposalContext } from './context.ts';
import { parseInvestigatedDraft } from './investigated-draft-schema.ts';
import { type ProposalRefusal, proposalRefusal } from './refusal.ts';

/* What a model names under `modelMoves`. Its words only select from what it has read. */

export const undoAction = 'change.revert';

/** The journal repeats a refused value, so it must not carry a sentence or a link. */
const valuePattern = /^[\w.,=+%/-]{0,200}$/;

/** The actions that a rule grants and an integration has. Containment and severe actions are left to people. */
export function actionsForModel({ agent: { guard, monitor } }: ProposalContext): string[] {
  const { rules } = guard.policy;
  const granted = new Set(rules.flatMap(({ effect, grants }) => (effect === 'deny' ? [] : [...grants])));
  return [...granted].sort().filter((name) => {
    if (isCustomActionName(name)) return true;
    const { risk, namedOnly } = actionEntryOf(name);
    const isSupported = monitor.integrations.some(({ actions }) => actions.includes(name));
    return isSupported && risk !== 'severe' && !namedOnly && name !== 'person.page';
  });
}

/** By key, or else by an id that only one kind has. */
function entityNamed(name: string | undefined, { entities }: DraftSubjects): EntityRef | undefined {
  const byId = entities.filter(({ id }) => id === name);
  return entities.find((entity) => entityKey(entity) === name) ?? (byId.length === 1 ? byId[0] : undefined);
}

/** Reads `ACTION:TARGET[:VALUE]`, or `change.revert:CHANGE`. */
export function namedMove(
  text: string,
  actions: readonly string[],
  subjects: DraftSubjects,
): ProposedStep | { readonly undo: string } | ProposalRefusal {
  const [action = '', ...parts] = text.split(':').map((part) => part.trim());
  if (!actions.includes(action))
    return proposalRefusal(
      'STEP_NOT_OFFERED',
      templated(phrase('the model may use only these actions: {0}'), actions.join(', ')),
    );
  const rest = parts.join(':');
  if (action === undoAction)
    return subjects.changeIds.includes(rest)
      ? { undo: rest }
      : proposalRefusal(
          'OBJECT_NOT_READ',
          templated(phrase('an undo needs the id of a change that the model has read')),
        );
  // An id may have a colon too.
  for (let length = Math.min(parts.length, 3); length > 0; length--) {
    const target = entityNamed(parts.slice(0, length).join(':'), subjects);
    if (target === undefined) continue;
    const value = parts.slice(length).join(':');
    return valuePattern.test(value)
      ? { action, target: entityKey(target), value: value || null }
      : proposalRefusal('PROPOSAL_VALUE_INVALID', statement('value-invalid', { action }));
  }
  return proposalRefusal(
    'OBJECT_NOT_READ',
    templated(phrase('a target must be the KIND/ID of something that the model has read within its scope')),
  );
}

/** The culprit and the change of a reply, as far as the model has read them. */
export function blameIn(reply: string, subjects: DraftSubjects | undefined): DraftBlame {
  if (subjects === undefined) return {};
  const draft = parseInvestigatedDraft(reply);
  const culprit = entityNamed(draft?.culprit, subjects);
  const changeId = subjects.changeIds.find((id) => id === draft?.change);
  return { ...(culprit && { culprit }), ...(changeId && { changeId }) };
}
