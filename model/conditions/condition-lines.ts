import type { Rendered } from '../messages/render.ts';
import { renderStatement } from '../messages/render-statement.ts';
import { type Statement, statement } from '../statement.ts';
import { shellQuote } from '../strings/shell-quote.ts';
import { escapeForDisplay, isoTime } from '../text.ts';
import { type Condition, formatEngineObjectRef, type ObjectChange, type ReportedCondition } from './condition.ts';

/** A condition as reported by an integration, stored in the journal, or rendered by a view. */
type DisplayableCondition = (Condition | Rendered<Condition>) & Pick<ReportedCondition, 'runbook'>;

/** Character limits for a condition's evidence and diff, so that the suggested fix below them stays visible. */
const evidenceCharsMax = 2_200;
const diffCharsMax = 1_000;

/** The explanation of a condition, safe for a terminal: cause, object, field, evidence, change and fix. */
export function conditionLines(condition: DisplayableCondition): string[] {
  return conditionStatements(condition).map((line) => escapeForDisplay(renderStatement(line)));
}

/** Like `conditionLines` but without the fix, for views that list next steps separately. */
export function conditionLinesWithoutFix(condition: DisplayableCondition): string[] {
  const { fix, ...explanation } = condition;
  return conditionLines(fix?.command === undefined ? condition : explanation);
}

function conditionStatements(condition: DisplayableCondition): Statement[] {
  const { field, evidence, change } = condition;
  return [
    summaryStatement(condition),
    objectStatement(condition),
    ...(field === undefined ? [] : [statement('condition-field', field)]),
    ...limitLines(
      evidenceCharsMax,
      evidence.map((why) => statement('condition-evidence', { why })),
    ),
    ...(change === undefined ? [] : changeStatements(change)),
    ...fixStatements(condition),
  ];
}

export const summaryStatement = ({ summary: why, suspected, loss }: DisplayableCondition): Statement =>
  suspected && loss
    ? statement('suspected-loss', { why })
    : statement('condition-cause', { why, suspected: suspected ?? false });

export const objectStatement = ({ object, reason }: DisplayableCondition): Statement =>
  statement('condition-object', { object: formatEngineObjectRef(object), container: object.container ?? null, reason });

export function fixStatements({ fix, runbook }: Pick<DisplayableCondition, 'fix' | 'runbook'>): Statement[] {
  return [
    ...(fix === undefined ? [] : [statement('condition-fix', { why: fix.text })]),
    ...(fix?.command === undefined ? [] : [statement('fix-command', { command: shellQuote(fix.command) })]),
    ...(runbook === undefined ? [] : [statement('condition-runbook', { runbook })]),
  ];
}

function changeStatements({ object, atMs, by, fields }: ObjectChange): Statement[] {
  return [
    statement('condition-change', { object: formatEngineObjectRef(object), time: isoTime(atMs), by }),
    ...limitLines(
      diffCharsMax,
      fields.map((field) => statement('field-change', field)),
    ),
  ];
}

/** Keeps the first lines that fit in `charsMax` (at least one), and adds a note of how many were left out. */
function limitLines(charsMax: number, lines: readonly Statement[]): Statement[] {
  let chars = 0;
  const fitting = lines.filter((line, index) => {
    chars += renderStatement(line).length;
    return index === 0 || chars <= charsMax;
  });
  const count = lines.length - fitting.length;
  return count === 0 ? fitting : [...fitting, statement('lines-left-out', { count })];
}

/** One line that names the entity, the fault, the engine's own term for it and the object. */
export function conditionTitle(
  condition: Pick<ReportedCondition, 'title' | 'entity' | 'reason' | 'object'>,
): Statement {
  const { title: template, entity, reason, object } = condition;
  const parts = entity.id.split('/');
  const isNamed =
    object.name === entity.id || [object.namespace ?? object.name, object.name].every((one) => parts.includes(one));
  return statement('condition-title', {
    template,
    entity: entity.id,
    reason,
    object: isNamed ? null : formatEngineObjectRef(object),
  });
}

/** The distinct conditions behind a diagnosis's causes, starting with that of the top-ranked cause. */
export function diagnosisConditions<One extends Pick<ReportedCondition, 'key' | 'source'>>(
  diagnosis: { readonly causes: readonly { readonly condition?: One }[] } | null | undefined,
): One[] {
  const all = (diagnosis?.causes ?? []).flatMap(({ condition }) => condition ?? []);
  return [...new Map(all.map((one) => [`${one.source}/${one.key}`, one])).values()];
}
