import { phrase } from '../../../model/messages/language.ts';
import type { PreparedSetting, SettingEdit } from '../../../model/plans/written-repair.ts';
import { whyNotShown } from '../../../model/refusals/shown-text.ts';
import { refusalOfHiddenText, refusalOfLabelIn } from '../../../model/refusals/written-text.ts';
import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';
import { refusedStep, throwIfRefused } from './refused-step.ts';
import { variableRunsCode } from './runs-code.ts';
import { settingDiff } from './setting-diff.ts';

export type VariableEdit = Extract<SettingEdit, { readonly kind: 'variable' }>;

export const variableProblems = {
  name: phrase('The name of a variable may hold only letters, digits, dots, dashes and underscores'),
  secret: phrase('{0} holds a secret or personal data, which is never shown or stored. A person must change it'),
};

/**
 * @param previous the present value, which the journal keeps for the undo
 * @throws if either value cannot be shown
 */
export function prepareVariableEdit(
  edit: VariableEdit,
  previous: string | null,
  commandLines: readonly string[],
): Pick<PreparedSetting, 'edit' | 'previous' | 'diff' | 'runsCode'> {
  const { name, value } = edit;
  if (!/^[A-Za-z_][\w.-]{0,199}$/.test(name)) throw refusedStep('WRITTEN_INVALID', variableProblems.name);
  throwIfRefused(refusalOfLabelIn(value ?? ''));
  const linesOf = (text: string | null) => {
    if (text === null) return [];
    if (redactObjectSecrets(text, name) !== text) throw refusedStep('WRITTEN_NOT_SHOWN', variableProblems.secret, name);
    const why = whyNotShown(`${name}=${text}`);
    throwIfRefused(why === null ? null : refusalOfHiddenText(why));
    return [`${name}=${text}`];
  };
  const diff = settingDiff(linesOf(previous), linesOf(value));
  return {
    edit: { kind: 'variable', name, value },
    previous,
    diff,
    runsCode: variableRunsCode(name, value, commandLines),
  };
}

/** The value that an action is to leave, and the one that it may replace. */
export const variableValuesOf = ({ value }: VariableEdit, previous: string | null, restore: 'before' | 'after') =>
  restore === 'after' ? { wanted: value, replaced: previous } : { wanted: previous, replaced: value };
