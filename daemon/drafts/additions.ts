import { Document, isMap, isSeq, visit } from 'yaml';
import type { CustomActionDeclaration } from '../../config/custom-actions.ts';
import { isCustomActionName } from '../../model/actions/custom-action.ts';
import { t } from '../../model/messages/language.ts';

/* What a drafted playbook needs in the owner's files. The agent never reads these texts: the owner copies them. */

export interface AlertCause {
  readonly id: string;
  readonly title: string;
  readonly alert: string;
}

/** The part of `homeostat.yaml`; null if the playbook needs none. */
export function configAdditions(
  actions: readonly CustomActionDeclaration[],
  causes: readonly AlertCause[],
): string | null {
  if (actions.length + causes.length === 0) return null;
  const document = new Document({ ...(actions.length > 0 && { actions }), ...(causes.length > 0 && { causes }) });
  for (const [index, { effects, http }] of actions.entries()) {
    const node = document.getIn(['actions', index]);
    const comments = [
      effects === undefined
        ? t`It counts as interrupting its workload. If it does not, add effects: []`
        : t`effects: [] tells the guard that it interrupts nothing; remove that if it does.`,
      ...(http ? [t`The agent sends the request, so it must be able to reach the address.`] : []),
    ];
    if (isMap(node)) node.commentBefore = comments.map((line) => ` ${line}`).join('\n');
  }
  return textOf(document);
}

/** The policy rules that grant a playbook's actions. Other plans with the same built-in actions are not affected. */
export function policyAdditions(playbook: string, actions: readonly string[]): string {
  const changes = actions.filter((action) => action !== 'person.page');
  const when = `plan.playbook == "${playbook}"`;
  const ask = { id: playbook, effect: 'ask', actions: changes, ...(!changes.every(isCustomActionName) && { when }) };
  const page = { id: `${playbook}-page`, effect: 'auto', actions: ['person.page'], when };
  const rules = [
    ...(changes.length > 0 ? [{ ...ask, why: t`An operator approves each run.` }] : []),
    ...(changes.length < actions.length ? [{ ...page, why: t`A page changes nothing.` }] : []),
  ];
  return textOf(new Document({ rules }));
}

function textOf(document: Document): string {
  visit(document, (_key, node, path) => {
    if (isSeq(node) && path.length > 3) node.flow = true;
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
