import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { MenuChoice, ModelAdvice } from '../../../model/plans/brief.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../../model/statement.ts';
import { secondMs } from '../../../model/time.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import type { StandingAdvice } from '../../knowledge/model-advice.ts';

/** A model that has seen only placeholders keeps its choice ahead of the rules' plan for at most this long. */
export const choiceLeadsMs = 150 * secondMs;

/**
 * What the model has last chosen from a brief of placeholders. It rules nothing out. A preference among the rules' plans
 * ends after `choiceLeadsMs`, and a draft then stays only while the rules have nothing.
 */
export function placeholderAdviceOf(
  { drafts, decisions }: Knowledge,
  incident: Incident,
  nowMs: number,
): StandingAdvice | null {
  const isRecent = (sinceMs: number) => Math.abs(nowMs - sinceMs) < choiceLeadsMs;
  const preferences = incident.decisionIds
    .flatMap((id) => decisions.get(id) ?? [])
    .flatMap(({ advice, plan }) => (advice?.choices && isRecent(plan.atMs) ? advice : []));
  const draft = drafts.get(incident.id)?.findLast(({ choices }) => choices !== undefined);
  const record = [...preferences, ...(draft ? [draft] : [])].toSorted((a, b) => a.atMs - b.atMs).at(-1);
  if (record?.choices === undefined) return null;
  const { choices, atMs } = record;
  const isDraft = record === draft;
  const yieldsToRules = isDraft && (!draft.draft?.requestedBy || !isRecent(atMs));
  return { isHarmed: true, choices, ruledOut: [], atMs, culprit: undefined, alwaysAsks: isDraft, yieldsToRules };
}

export function describeChoices(choices: readonly MenuChoice[]): Statement {
  const all = choices.map(({ action, target, value }) =>
    verbatimStatement([['step', 'playbook'].includes(action) ? value : action, target?.id].join(' ').trim()),
  );
  return templated(phrase('the model chose: {0}'), statement('each', { all }));
}

const isPassive = ({ target }: MenuChoice): boolean => target === null;

/** The model's choices up to the first `wait` or `hand-over`. What it lists after those is not to be done now. */
export function actionsChosenIn(advice: ModelAdvice | null): readonly MenuChoice[] {
  const choices = advice?.choices ?? [];
  const end = choices.findIndex(isPassive);
  return end < 0 ? choices : choices.slice(0, end);
}

/** Whether the model wants nothing done beyond the actions that it has chosen. */
export const endsWithoutAction = ({ choices }: ModelAdvice): boolean => choices.some(isPassive);
