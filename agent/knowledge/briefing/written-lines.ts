import { describeFieldSource } from '../../../model/changes/describe-field-source.ts';
import { isDataStore } from '../../../model/cluster/stored-data.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan, PlanStep } from '../../../model/plan.ts';
import { planTitleOf, someNamesOf } from '../../../model/plans/plan-title.ts';
import { restoresFile } from '../../../model/plans/prepared-steps.ts';
import { shortPlanHash, type WrittenLine } from '../../../model/plans/written-line.ts';
import type { PreparedCommand, PreparedSetting } from '../../../model/plans/written-repair.ts';
import { isDeniedByPolicyOrEngine, isReadingPlan, isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../../model/statement.ts';
import { fitsOnDisplay } from '../../../model/text.ts';
import type { Decision } from '../knowledge.ts';

interface Scope {
  readonly inventory?: Inventory | null | undefined;
}

type Value = string | number | Statement;

const lineOf =
  (kind: WrittenLine['kind']) =>
  (template: string, ...values: Value[]): WrittenLine => ({ kind, text: templated(template, ...values) });
const [heading, fact, warning, claim] = [lineOf('heading'), lineOf('fact'), lineOf('warning'), lineOf('claim')];
const exact = (kind: WrittenLine['kind'], text: string): WrittenLine => ({ kind, text: verbatimStatement(text) });

/**
 * What a person reads before a written repair or a request to read: the exact text with the agent's facts, the warnings,
 * and last the model's claims. Every card, page and answer renders these lines. Empty for any other plan.
 */
export function writtenLinesOf(scope: Scope, decision: Pick<Decision, 'plan' | 'verdict' | 'approval'>): WrittenLine[] {
  const { plan } = decision;
  if (!isWrittenPlan(plan)) return [];
  const hash = shortPlanHash(plan.planHash);
  const isByHand = isLeftToPerson(decision);
  return [
    isReadingPlan(plan)
      ? heading(phrase('The language model wrote this request to read (plan {0}).'), hash)
      : heading(phrase('The language model wrote this repair (plan {0}).'), hash),
    ...plan.steps.flatMap((step, index) =>
      stepLines(scope, step, templated(phrase('Step {0} of {1}'), index + 1, plan.steps.length), isByHand),
    ),
    heading(phrase('Before you decide')),
    ...warningsOf(plan),
    ...claimsOf(plan),
  ];
}

/** The lines of a command that the model wrote in an answer. No plan carries it, so nothing can approve it. */
export function suggestedCommandLines(scope: Scope, target: EntityRef, command: PreparedCommand): WrittenLine[] {
  return [
    heading(phrase('The language model wrote this command for its answer. It is unverified.')),
    ...commandLines(command, templated(phrase('Command')), true).toSpliced(2, 0, dataLine(scope, target)),
    warning(noUndo),
    warning(readLogs),
  ];
}

/** Whether only the policy or the engine keeps the agent from a plan. STOP, a hold or a quorum speak against it for anybody. */
export function isLeftToPerson({ verdict, approval }: Pick<Decision, 'verdict' | 'approval'>): boolean {
  const denials = verdict?.checks.filter(({ ok, effect }) => !ok && effect === 'deny') ?? [];
  return approval === null && verdict?.effect === 'deny' && denials.every(isDeniedByPolicyOrEngine);
}

function stepLines(scope: Scope, step: PlanStep, number: Statement, isByHand: boolean): WrittenLine[] {
  const { action } = step;
  if (action.name === 'command.run')
    return commandLines(action.params.command, number, isByHand).toSpliced(2, 0, dataLine(scope, action.target));
  if (action.name === 'setting.change')
    return settingLines(action.params.setting, action.target, number, dataLine(scope, action.target));
  return [heading('{0}: {1}', number, planTitleOf({ steps: [step] }))];
}

function commandLines(command: PreparedCommand, number: Statement, isByHand: boolean): WrittenLine[] {
  const { script, container, runsAs, inCopy, byHand } = command;
  return [
    inCopy
      ? heading(phrase('{0}: run in a temporary copy of container {1}, as user {2}'), number, container, runsAs)
      : heading(phrase('{0}: run in container {1}, as user {2}'), number, container, runsAs),
    exact('command', script),
    ...lookAlikeWarning([script]),
    ...(inCopy
      ? [fact(phrase('The container cannot start. The copy writes to its real volumes, and is then removed.'))]
      : []),
    ...(isByHand && byHand !== null && fitsOnDisplay(byHand)
      ? [fact(phrase('The agent will not run it. If you agree with it, run it yourself:')), exact('by-hand', byHand)]
      : []),
  ];
}

const restoresMasked = phrase(
  'This is the text from before its last change. A masked part goes back too, even a password that was changed on purpose.',
);

function settingLines(
  setting: PreparedSetting,
  target: EntityRef,
  number: Statement,
  data: WrittenLine,
): WrittenLine[] {
  const { edit, diff, container, workloadIds, runsCode, source } = setting;
  const place = container === null ? target.id : templated(phrase('{0}, container {1}'), target.id, container);
  const others = workloadIds.filter((id) => id !== target.id);
  return [
    edit.kind === 'file'
      ? heading(phrase('{0}: edit the file {1} of {2}'), number, edit.path, place)
      : heading(phrase('{0}: change the variable {1} of {2}'), number, edit.name, place),
    ...diff.map((line) => exact('diff', line)),
    ...(edit.kind === 'file' && restoresFile(edit) ? [warning(restoresMasked)] : []),
    ...lookAlikeWarning(diff.filter((line) => line.startsWith('+'))),
    ...(runsCode
      ? [
          warning(
            phrase('This setting runs code, so it can do whatever a command can. What the code does has no undo.'),
          ),
        ]
      : []),
    data,
    ...costLines(setting, target.id),
    ...(others.length > 0 ? [fact(phrase('It also changes for {0}.'), statement('listed', { all: others }))] : []),
    fact(phrase('The old value is put back if the change does not help.')),
    fact(phrase('Source: {0}'), describeFieldSource(source)),
  ];
}

function costLines({ applies, discards }: PreparedSetting, id: string): WrittenLine[] {
  if (applies === 'nothing') return [fact(phrase('Nothing restarts; {0} must read the file again.'), id)];
  if (applies === 'restart') return [fact(phrase('{0} restarts, which interrupts its work in progress.'), id)];
  const recreated = fact(phrase('{0} is created again, which interrupts its work in progress.'), id);
  if (discards === null)
    return [recreated, warning(phrase('That loses every file that it wrote outside its volumes.'))];
  return discards.length === 0
    ? [recreated]
    : [recreated, warning(phrase('That loses these files outside its volumes: {0}'), someNamesOf(discards))];
}

/** Unless the inventory shows otherwise, a target counts as holding data. */
function dataLine({ inventory }: Scope, target: EntityRef): WrittenLine {
  const id =
    target.kind === 'instance' ? inventory?.instances.find((one) => one.id === target.id)?.workloadId : target.id;
  const workload = inventory?.workloads.find((one) => one.id === id);
  const volumes = [...(workload?.dataVolumes ?? []), ...(workload?.sharedVolumes ?? [])];
  if (volumes.length > 0) return fact(phrase('{0} holds data, in {1}.'), target.id, someNamesOf([...new Set(volumes)]));
  if (workload?.isDataStore) return fact(phrase('{0} holds data.'), target.id);
  return isDataStore(workload)
    ? fact(phrase('{0} may hold data.'), target.id)
    : fact(phrase('{0} is not known to hold data, but can reach what its credentials allow.'), target.id);
}

/** A Cyrillic letter can pass for a Latin one, and a no-break space for a space. */
function lookAlikeWarning(texts: readonly string[]): WrittenLine[] {
  const codes = [...new Set(texts.join('').match(/\P{ASCII}/gu))].map(
    (character) => `U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`,
  );
  return codes.length === 0
    ? []
    : [warning(phrase('It has characters outside ASCII, which can look like others: {0}'), someNamesOf(codes))];
}

const noUndo = phrase('A command has no undo.');
const readLogs = phrase('The model read logs, which outsiders can write. Judge the text itself.');

function warningsOf(plan: Plan): WrittenLine[] {
  return [
    ...(isReadingPlan(plan)
      ? [
          warning(phrase('The agent cannot prove that a command only reads.')),
          warning(phrase("The output is redacted, and then sent to the model's provider.")),
        ]
      : []),
    ...(plan.steps.some(({ action }) => action.name === 'command.run') ? [warning(noUndo)] : []),
    warning(readLogs),
  ];
}

function claimsOf({ proposal }: Plan): WrittenLine[] {
  const { purposes = [], mayLose = '' } = proposal?.written ?? {};
  // A double quote would end the quotation.
  const quoted = (text: string) =>
    `"${text
      .replace(/["“”＂]/g, "'")
      .replace(/\s+/g, ' ')
      .trim()}"`;
  const claims = [
    ...purposes.flatMap((text, index) =>
      text ? claim(phrase('Purpose of step {0}: {1}'), index + 1, quoted(text)) : [],
    ),
    ...(mayLose.trim() === '' ? [] : [claim(phrase('May be lost: {0}'), quoted(mayLose))]),
  ];
  return claims.length === 0
    ? []
    : [heading(phrase("The model's own words, unverified. If the text does more, reject it.")), ...claims];
}
