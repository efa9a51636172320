import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { DraftSubjects } from '../../../model/investigation/findings.ts';
import { phrase } from '../../../model/messages/language.ts';
import { parsePatchText } from '../../../model/patches/parse-patch.ts';
import { type PatchRequest, patchFieldsMax } from '../../../model/patches/resource-patch.ts';
import type { BriefQuestion } from '../../../model/plans/brief.ts';
import type { ProposedStep } from '../../../model/plans/proposal.ts';
import { statement, templated, verbatimStatement } from '../../../model/statement.ts';
import { type ProposalRefusal, proposalRefusal } from '../proposals/refusal.ts';
import { entityNamed } from './reply.ts';
import type { ReplyStep } from './step-grammar.ts';

/* The steps that `llm.investigate` adds. Their words only select from what the model has read within its scope. */

/** The journal repeats a refused value, so it must not carry a sentence or a link. */
const valuePattern = /^[\w.,=+%/-]{0,200}$/;

/** An action of the catalogue, or the undo of a recorded change. */
export function actionOfStep(
  { action, target: name, value }: Extract<ReplyStep, { kind: 'action' }>,
  { actions = [], subjects }: Pick<BriefQuestion, 'actions' | 'subjects'>,
  read: DraftSubjects | undefined,
): ProposedStep | { readonly undo: string } | ProposalRefusal {
  if (!actions.includes(action))
    return proposalRefusal(
      'STEP_NOT_OFFERED',
      templated(phrase('the model may use only these actions: {0}'), actions.join(', ')),
    );
  if (action === 'change.revert')
    return read?.changeIds.includes(name)
      ? { undo: name }
      : proposalRefusal(
          'OBJECT_NOT_READ',
          templated(phrase('an undo needs the id of a change that the model has read')),
        );
  const target = entityNamed(name, [...subjects, ...(read?.entities ?? [])]);
  if (target === undefined) {
    const why = phrase('a target must be the KIND/ID of something that the model has read within its scope');
    return proposalRefusal('OBJECT_NOT_READ', templated(why));
  }
  return valuePattern.test(value ?? '')
    ? { action, target: entityKey(target), value }
    : proposalRefusal('PROPOSAL_VALUE_INVALID', statement('value-invalid', { action }));
}

/** With several clusters, the id of an object begins with the name of its integration. */
export const objectPathIn = (text: string): string =>
  text
    .replace(/^object:/, '')
    .split('/')
    .slice(-3)
    .join('/');

/** Which fields a patch may set is not decided here, but by its dry run and the guard, as for any proposer. */
export function patchOfStep(
  { object, set }: Pick<Extract<ReplyStep, { kind: 'patch' }>, 'object' | 'set'>,
  read: readonly EntityRef[],
): PatchRequest | ProposalRefusal {
  if (set.length > patchFieldsMax)
    return proposalRefusal('PATCH_INVALID', templated(phrase('a draft may set at most {0} fields'), patchFieldsMax));
  const path = objectPathIn(object);
  const patch = parsePatchText(path, set);
  if (typeof patch === 'string') return proposalRefusal('PATCH_INVALID', verbatimStatement(patch));
  // This also keeps a patch away from the objects of other teams, which the model cannot read.
  if (!read.some(({ kind, id }) => kind === 'resource' && objectPathIn(id).toLowerCase() === path.toLowerCase()))
    return proposalRefusal('OBJECT_NOT_READ', templated(phrase('the model must read an object before it patches it')));
  if (set.some((one) => /\[(secret|ip|email)\]/.test(one)))
    return proposalRefusal('PATCH_INVALID', templated(phrase('the patch would write the label of a redacted value')));
  return patch;
}
