import { closestMatch } from '../../../config/closest-match.ts';
import type { ValidationError } from '../../../config/document.ts';
import type { PartiallyParsed } from '../../../config/partial-parse.ts';
import type { CustomActionDefinition } from '../../../model/actions/custom-action.ts';
import { type ActionType, actionEntryOf, actionRefOf } from '../../../model/actions.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { canSignalTriggerAction } from '../../../model/signal.ts';
import { actionParameterError, actionParameterNames } from '../../guard/parameters.ts';
import { validateExpression } from '../conditions/conditions.ts';
import { playbookMetricNames } from '../conditions/metric-aliases.ts';
import type { PlaybookFile } from './playbook-schema.ts';

type Text = PartiallyParsed<PlaybookFile>;
type StepText = NonNullable<NonNullable<Text['steps']>[number]>;
type Path = readonly PropertyKey[];

/** Cross-field validation, and the syntax and types of all expressions, for the parts of a playbook that parsed. */
export function validatePlaybook(
  text: Text,
  customSeries: readonly string[],
  customActions: readonly CustomActionDefinition[] = [],
): ValidationError[] {
  const metrics = [...playbookMetricNames, ...customSeries];
  return [
    ...validateExpressions(text, metrics),
    ...(text.steps ?? []).flatMap((step = {}, i) => [
      ...validateAction(text, step, customActions, ['steps', i]),
      ...validateParamReferences(text, step, ['steps', i, 'params']),
      ...validateMetric(step, ['steps', i, 'predict', 'metric'], metrics),
      ...validateStepOptions(step, i === text.steps!.length - 1, ['steps', i]),
    ]),
    ...validateRequire(text),
    ...validateTrigger(text),
    ...validateSignals(text, metrics),
    ...validateNamedParams(text),
  ];
}

function validateAction(
  text: Text,
  step: StepText,
  customActions: readonly CustomActionDefinition[],
  path: Path,
): ValidationError[] {
  const type = step.action && actionRefOf(step.action, customActions);
  if (type === null) {
    const near = closestMatch(
      step.action ?? '',
      customActions.map(({ name }) => name),
    );
    const hint = near === null ? t`declare it in homeostat.yaml` : t`did you mean ${near}?`;
    return [
      {
        code: 'PLAYBOOK_VALUE',
        message: t`${step.action} is not declared under \`actions\``,
        hint,
        path: [...path, 'action'],
      },
    ];
  }
  const missing = Object.entries(type?.definition?.params ?? {})
    .filter(([key, values]) => values.default === undefined && step.params?.[key] === undefined)
    .map(([key]) => `params.${key}`);
  if (type !== undefined && type.definition === undefined && !('each' in step)) missing.push('each');
  return [
    ...missing.map((key) => ({
      code: 'PLAYBOOK_PARAMETER',
      message: t`${step.action} needs ${key}`,
      hint: t`add it to the step`,
      path,
    })),
    ...validateEach(text, step, type, [...path, 'each']),
    ...(type
      ? [...validateActionParams(type, step, [...path, 'params']), ...validateUndo(text, type, [...path, 'action'])]
      : []),
  ];
}

function validateSignals({ trigger, steps = [] }: Text, metrics: readonly string[]): ValidationError[] {
  const acts = steps.some((step) => step?.action !== undefined && step.action !== 'person.page');
  return (trigger?.signals ?? []).flatMap((signal, i): ValidationError[] => {
    const path = ['trigger', 'signals', i];
    const { kind, metric } = typeof signal === 'string' ? { kind: signal, metric: undefined } : (signal ?? {});
    if (i === 0 && acts && kind !== undefined && !canSignalTriggerAction(kind)) {
      const hint = t`list a measured or engine-reported signal first, or declare a cause under causes: in homeostat.yaml`;
      return [{ code: 'PLAYBOOK_VALUE', message: t`the signal ${kind} cannot trigger an action`, hint, path }];
    }
    if (metric === undefined || metrics.includes(metric)) return [];
    const hint = didYouMean(metric, metrics, 'metrics');
    return [{ code: 'PLAYBOOK_METRIC', message: t`${metric} is not a metric`, hint, path: [...path, 'metric'] }];
  });
}

function validateNamedParams({ params = {} }: Text): ValidationError[] {
  return Object.entries(params).flatMap(([key, param]): ValidationError[] => {
    if (param === undefined || !('from' in param) || (param.from === 'named') === 'name' in param) return [];
    const [message, hint] = [t`name and from: named go together`, t`set both, or neither`];
    return [{ code: 'PLAYBOOK_PARAMETER', message, hint, path: ['params', key] }];
  });
}

function validateTrigger({ trigger, steps = [] }: Text): ValidationError[] {
  if (trigger === undefined) return [];
  if (trigger.fallback && steps.some((step) => step?.action !== undefined && step.action !== 'person.page')) {
    const [message, hint] = [t`a fallback playbook may only page`, t`list its causes in trigger.causes instead`];
    return [{ code: 'PLAYBOOK_VALUE', path: ['trigger', 'fallback'], message, hint }];
  }
  if (trigger.fallback || trigger.anyCondition || trigger.remedy || 'causes' in trigger || 'signals' in trigger)
    return [];
  const [message, hint] = [t`the trigger names no cause`, t`set trigger.causes, or trigger.fallback: true`];
  return [{ code: 'PLAYBOOK_VALUE', path: ['trigger'], message, hint }];
}

type Expression = readonly [text: string | undefined, path: Path];

function validateExpressions(text: Text, metrics: readonly string[]): ValidationError[] {
  const conditions: Expression[] = [
    ...(text.diagnose?.of ?? []).map((one, i): Expression => [one, ['diagnose', 'of', i]]),
    ...(text.checks ?? []).map((one, i): Expression => [one, ['checks', i]]),
    ...(text.due ?? []).map((due, i): Expression => [due, ['due', i]]),
    ...(text.verify?.expect ?? []).map((one, i): Expression => [one, ['verify', 'expect', i]]),
    ...(text.steps ?? []).flatMap((step, i) =>
      (['when', 'until'] as const).flatMap((key) =>
        (step?.[key] ?? []).map((one, j): Expression => [one, ['steps', i, key, j]]),
      ),
    ),
  ];
  const numbers: Expression[] = [
    ...Object.entries(text.params ?? {}).flatMap(([name, param]): Expression[] =>
      param?.type === 'number' ? [[param.value, ['params', name, 'value']]] : [],
    ),
    ...(text.steps ?? []).flatMap((step, i): Expression[] =>
      typeof step?.predict?.value === 'string' ? [[step.predict.value, ['steps', i, 'predict', 'value']]] : [],
    ),
  ];
  const check =
    (type: 'bool' | 'double') =>
    ([expression, path]: Expression): ValidationError[] => {
      const wrong = expression === undefined ? null : validateExpression(expression, type, metrics);
      if (wrong === null) return [];
      return [{ code: 'PLAYBOOK_EXPRESSION', message: `"${expression}": ${wrong.message}`, hint: wrong.hint, path }];
    };
  return [...conditions.flatMap(check('bool')), ...numbers.flatMap(check('double'))];
}

/**
 * Checks that a step's `each` names an entity parameter of the right kind. Parameters that failed to parse are skipped,
 * as they are already reported.
 */
function validateEach(
  { params }: Text,
  { each }: StepText,
  action: ActionType | undefined,
  path: Path,
): ValidationError[] {
  if (each === undefined || params === undefined || (each in params && params[each]?.type === undefined)) return [];
  const type = params[each]?.type;
  if (type === undefined || type === 'number') {
    const hint = didYouMean(each, Object.keys(params), 'parameters');
    return [{ code: 'PLAYBOOK_PARAMETER', message: t`${each} is not an entity parameter`, hint, path }];
  }
  const wanted = action === undefined ? type : actionEntryOf(action).targetKind;
  if (type === wanted || (action !== undefined && type === actionEntryOf(action).otherTargetKind)) return [];
  const message = t`${action?.name} applies to a ${wanted}, but ${each} is a ${type}`;
  return [{ code: 'PLAYBOOK_TARGET', message, hint: t`declare ${each} as type: ${wanted}`, path }];
}

/**
 * Reports parameters that the action does not accept, and invalid literal values. `$name` values are checked at
 * planning time.
 */
function validateActionParams(type: ActionType, { action, params = {} }: StepText, path: Path): ValidationError[] {
  const known = actionParameterNames(type);
  return Object.entries(params).flatMap(([key, value]): ValidationError[] => {
    const at = [...path, key];
    if (!known.includes(key)) {
      const hint = known.length === 0 ? t`it takes none` : didYouMean(key, known, t`parameters of ${action}`);
      return [{ code: 'PLAYBOOK_PARAMETER', message: t`${action} does not take ${key}`, hint, path: at }];
    }
    const isLiteral = value !== undefined && !(typeof value === 'string' && value.startsWith('$'));
    const wrong = isLiteral ? actionParameterError(type, key, value) : null;
    if (wrong === null) return [];
    const hint = t`see docs/reference/actions.md`;
    return [{ code: 'PLAYBOOK_PARAMETER', message: t`${key} of ${action}: ${wrong}`, hint, path: at }];
  });
}

function validateParamReferences(text: Text, { params = {} }: StepText, path: Path): ValidationError[] {
  const declared = text.params;
  if (declared === undefined) return [];
  const numbers = Object.keys(declared).filter((name) => declared[name]?.type === 'number');
  return Object.entries(params).flatMap(([key, value]): ValidationError[] => {
    if (typeof value !== 'string' || !value.startsWith('$')) return [];
    const name = value.slice(1);
    if (numbers.includes(name) || (name in declared && declared[name] === undefined)) return [];
    const message = t`${value} is not a number parameter`;
    const hint = t`number parameters: ${numbers.join(', ') || t`none`}`;
    return [{ code: 'PLAYBOOK_PARAMETER', message, hint, path: [...path, key] }];
  });
}

function validateStepOptions(
  { action, when, until, reducible }: StepText,
  isLast: boolean,
  path: Path,
): ValidationError[] {
  const errorAt = (key: string, message: string, hint: string): ValidationError[] => [
    { code: 'PLAYBOOK_PARAMETER', message, hint, path: [...path, key] },
  ];
  if (isLast && until !== undefined)
    return errorAt('until', t`\`until\` is not allowed on the last step`, t`move the conditions to verify.expect`);
  if (isLast && when !== undefined)
    return errorAt('when', t`the last step cannot be skipped`, t`move the conditions to checks`);
  if (reducible === true && action !== undefined && action !== 'workload.scale')
    return errorAt('reducible', t`only workload.scale can be reduced`, t`remove reducible`);
  return [];
}

function validateMetric({ predict }: StepText, path: Path, metrics: readonly string[]): ValidationError[] {
  if (predict?.metric === undefined || metrics.includes(predict.metric)) return [];
  const hint = didYouMean(predict.metric, metrics, 'metrics');
  return [{ code: 'PLAYBOOK_METRIC', message: t`${predict.metric} is not a metric`, hint, path }];
}

function didYouMean(word: string, known: readonly string[], of: string): string {
  const near = closestMatch(word, known);
  return near === null ? `${of}: ${known.join(', ')}` : t`did you mean ${near}?`;
}

function validateRequire({ diagnose }: Text): ValidationError[] {
  const { require, of } = diagnose ?? {};
  if (require === undefined || of === undefined || require <= of.length) return [];
  const message = t`${require} conditions are required, ${of.length} are given: it could never run`;
  return [{ code: 'PLAYBOOK_REQUIRE', message, hint: t`at most ${of.length}`, path: ['diagnose', 'require'] }];
}

function validateUndo({ undo }: Text, action: ActionType, path: Path): ValidationError[] {
  if (undo === undefined || 'reason' in undo) return [];
  const kind = actionEntryOf(action);
  if (kind.inverse !== null) return [];
  const message = t`${action.name} has no inverse: ${translated(String(kind.inverseReason))}`;
  return [{ code: 'PLAYBOOK_UNDO', message, hint: t`write undo: { reason: ... }`, path }];
}
