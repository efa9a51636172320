import type { CommandAction, DeclarableCommand } from '../../../model/actions/runbook-command.ts';
import type { ActionName } from '../../../model/actions.ts';
import { t } from '../../../model/messages/language.ts';
import { textsOfCall } from './declarable.ts';
import type { RunbookInstruction } from './instructions.ts';
import { runbookSectionOf } from './prose-analysis.ts';
import { mayBeMutating } from './read-only.ts';

const restarts = /restart|bounce|delete|kill|재시작|재기동|삭제/i;
const actionPatternOf = (action: ActionName): RegExp =>
  action.endsWith('.restart')
    ? restarts
    : action === 'workload.rollback'
      ? /roll.{0,12}back|undo|revert|롤백/i
      : new RegExp(`\\b${action.split(/[.-]/)[1]}`, 'i');

/** Finds a prohibition anywhere in the runbook that may apply to this action. */
export function findRunbookProhibition(
  { action, name, workload }: CommandAction,
  all: readonly RunbookInstruction[],
): RunbookInstruction | undefined {
  const target = (name ?? workload)?.split('/').at(-1) ?? '';
  const forbids = ({ source }: RunbookInstruction) =>
    actionPatternOf(action).test(source) && source.includes(target) && !/\s--(all|force)\b/.test(source);
  return all.find((one) => one.kind === 'negated' && forbids(one));
}

/** Finds a prohibition that has the verb of this command, such as `reload` or `FLUSHALL`. */
export function findCommandProhibition(
  { call }: DeclarableCommand,
  all: readonly RunbookInstruction[],
): RunbookInstruction | undefined {
  const wordsOf = (text: string) => text.toLowerCase().split(/[^a-z]+/);
  const verbs = textsOfCall(call).flatMap(wordsOf).filter(mayBeMutating);
  return all.find(({ kind, source }) => kind === 'negated' && wordsOf(source).some((word) => verbs.includes(word)));
}

/**
 * Marks the runbook instructions that need a human because of their context. A precondition of a later action becomes a
 * manual step. Actions in sections that are alternatives to each other become conditional.
 */
export function resolveRunbookPreconditionsAndAlternatives(all: readonly RunbookInstruction[]): RunbookInstruction[] {
  const mayAct = ({ kind }: RunbookInstruction) => kind === 'action' || kind === 'declarable' || kind === 'open';
  const sectionKey = ({ headings }: RunbookInstruction) => headings.join('\n');
  const remediations = all.filter((one) => mayAct(one) || one.kind === 'manual' || one.kind === 'conditional');
  const [first] = remediations.filter(({ kind }) => kind === 'action' || kind === 'declarable').concat(remediations);
  // Sibling headings such as "### Memory leak" and "### Bad release" are alternatives, not a sequence.
  const parentKey = ({ headings }: RunbookInstruction) => headings.slice(0, -1).join('\n');
  const isCase = (one: RunbookInstruction) =>
    one.headings.length > 0 &&
    runbookSectionOf(one.headings.at(-1)!) !== 'procedure' &&
    remediations.some((other) => sectionKey(other) !== sectionKey(one) && parentKey(other) === parentKey(one));
  const isFirstCase = first !== undefined && isCase(first);
  const lastAction = all.findLastIndex(mayAct);
  return all.map((one, index): RunbookInstruction => {
    if (one.kind === 'gate')
      return index < lastAction
        ? { ...one, kind: 'manual', why: t`it is a precondition of a later step` }
        : { ...one, kind: 'diagnostic' };
    if (!mayAct(one) || (!isFirstCase && sectionKey(one) === sectionKey(first!))) return one;
    const context = [one.headings.at(-1), one.context].filter(Boolean).join(': ');
    return {
      ...one,
      context,
      kind: 'conditional',
      why: t`it is one of several alternatives that an operator must choose from`,
    };
  });
}
