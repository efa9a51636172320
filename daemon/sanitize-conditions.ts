import { redactText } from '../agent/knowledge/redact.ts';
import type { RecordedChange } from '../model/changes/recorded-change.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import type { Condition, ConditionFix, ObjectChange, ObjectRef } from '../model/conditions/condition.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { redactName } from '../model/secrets/in-names.ts';
import { isPrivateField } from '../model/secrets/in-objects.ts';
import type { Statement } from '../model/statement.ts';
import { isStatement } from '../model/statement.ts';
import { withoutColourCodes } from '../model/strings/colour-codes.ts';
import { escapeForDisplay } from '../model/text.ts';
import { isValidCondition } from './validate-observations.ts';

/*
 * Size limits for conditions (problems reported by an engine). They are untrusted input, because they quote events,
 * logs and specs that any workload owner can write.
 */

const conditionsMax = 500;
const explainsMax = 500;
const itemsMax = 12;
const nameCharsMax = 300;
const textCharsMax = 500;
const valueCharsMax = 300;
const commandCharsMax = 1_500;
/** Maximum text length scanned for secrets; the stored text is much shorter. */
const readCharsMax = 8_000;
const depthMax = 3;

/**
 * Cleans the conditions (problems) that an engine reported: drops invalid ones, truncates long text, and removes
 * secrets and control characters. If there are too many, keeps the most severe.
 */
export function sanitizeConditions(reported: readonly unknown[]): { conditions: Condition[]; invalid: number } {
  const valid = (reported.filter(isValidCondition) as Condition[]).flatMap((one) => cleaned(one) ?? []);
  const rank = ({ suspected, provenSeverity, severity = 3 }: Condition) =>
    suspected ? (provenSeverity ?? 5) : severity;
  const conditions =
    valid.length <= conditionsMax ? valid : valid.toSorted((a, b) => rank(a) - rank(b)).slice(0, conditionsMax);
  return { conditions, invalid: reported.length - valid.length };
}

/** Truncates and redacts one condition. Returns null if one of its messages cannot be rendered. */
const cleaned = memoizeWeak((condition: Condition): Condition | null => {
  const { type, key, entity, explains, object, reason, summary, field, evidence, change, fix, severity } = condition;
  try {
    return {
      type,
      key: name(key, 2 * nameCharsMax),
      entity,
      explains: explains.slice(0, explainsMax),
      object: cleanObject(object),
      reason: reason && name(reason, 100),
      summary: cleanStatement(summary),
      ...(field && { field: { path: name(field.path), value: fieldValue(field.path, field.value) } }),
      evidence: evidence.slice(0, itemsMax).map(cleanStatement),
      ...(change && { change: cleanChange(change) }),
      ...(fix && { fix: cleanFix(fix) }),
      confidence: Math.round(100 * Math.min(1, Math.max(0, condition.confidence))) / 100,
      ...(severity && { severity }),
      ...(condition.suspected && { suspected: true }),
      ...(condition.provenSeverity && { provenSeverity: condition.provenSeverity }),
      ...(condition.advisory && { advisory: true }),
      ...(condition.survivesRestart && { survivesRestart: true }),
      ...(condition.loss && {
        loss: {
          count: Number.isFinite(condition.loss.count) ? condition.loss.count : null,
          ...(condition.loss.isLowerBound === true && { isLowerBound: true as const }),
        },
      }),
      ...(Number.isFinite(condition.dueAtMs) && { dueAtMs: condition.dueAtMs! }),
      ...((condition.input === 'withheld' || condition.input === 'missing') && { input: condition.input }),
      ...(condition.refines && { refines: true }),
    };
  } catch {
    // The caller counts and reports the condition as invalid.
    return null;
  }
});

function oneLine(text: string, charsMax: number): string {
  const plain = withoutColourCodes(text).replace(/\s+/g, ' ');
  return escapeForDisplay(plain, charsMax);
}

/** Long names and paths resemble tokens, so only definite secrets are redacted from them. */
const withoutSecrets = (text: string) => redactName(text.slice(0, readCharsMax), () => '[secret]');
const name = (text: string, charsMax = nameCharsMax) => oneLine(withoutSecrets(text), charsMax);
const freeText = (text: string, charsMax = textCharsMax) => oneLine(redactText(oneLine(text, readCharsMax)), charsMax);

/**
 * The path of a secret ends in its name, as in `env[DB_PASSWORD].value` or `data.api-key`. A path that only names a Secret
 * does not, and the diagnosis needs that name.
 */
function fieldValue(path: string, value: string): string {
  const isScalar = !/^([{[]|true$|false$)/.test(value);
  const isPrivate = isPrivateField(path.replace(/["'\]]*(?:\.value)?$/, ''), value.replace(/^"|"$/g, ''));
  return isScalar && isPrivate ? '[secret]' : freeText(value, valueCharsMax);
}

function cleanObject({ kind, namespace, name: own, container }: ObjectRef): ObjectRef {
  return {
    kind: name(kind),
    namespace: namespace && name(namespace),
    name: name(own),
    ...(container && { container: name(container) }),
  };
}

/** Truncates and redacts the texts of an engine's change history, which have the same sources as those of conditions. */
export const sanitizeRecordedChange = memoizeWeak((change: RecordedChange): RecordedChange => {
  const { object, by, fields } = cleanChange({ ...change, revertible: false });
  return { ...change, object, by, fields };
});

function cleanChange({ id, object, atMs, by, fields, revertible }: ObjectChange): ObjectChange {
  return {
    id,
    object: cleanObject(object),
    atMs,
    by: by && name(by),
    fields: fields.slice(0, 2 * itemsMax).map(({ path, before, after }) => ({
      path: name(path),
      before: before && fieldValue(path, before),
      after: after && fieldValue(path, after),
    })),
    revertible,
  };
}

/**
 * Sanitizes a suggested fix. Its command is dropped if it would have to be truncated or redacted, because the altered
 * command would do something else when pasted. The patch has the same values, and is dropped with it.
 */
function cleanFix({ text, command = [], patch }: ConditionFix): ConditionFix {
  const isExact = (arg: string) => escapeForDisplay(withoutSecrets(arg)) === arg;
  const isShown = command.length > 0 && command.join(' ').length <= commandCharsMax && command.every(isExact);
  return { text: cleanStatement(text), ...(isShown && { command }), ...(isShown && patch && { patch }) };
}

function cleanStatement(original: Statement): Statement {
  const clean = cleanValue(original, 0) as Statement;
  if (!isStatement(clean)) throw new TypeError('not a statement');
  renderStatement(clean);
  return clean;
}

function cleanValue(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return freeText(value);
  if (typeof value !== 'object' || value === null) return value;
  if (depth > 3 * depthMax + 2) throw new RangeError('nested too deeply');
  if (Array.isArray(value)) return value.slice(0, itemsMax).map((one) => cleanValue(one, depth + 1));
  // Do not redact message templates. They are translation keys, and one such as `Secret: {0}` only looks like a secret.
  const cleanField = (key: string, one: unknown) =>
    key === 'template' ? escapeForDisplay(one as string, textCharsMax) : cleanValue(one, depth + 1);
  const fields = Object.entries(value).slice(0, itemsMax);
  return Object.fromEntries(fields.map(([key, one]) => [key, cleanField(key, one)]));
}
