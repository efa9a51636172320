import { z } from 'zod';
import type { ActionParameter } from '../../model/actions/parameters.ts';
import {
  type ActionCatalogueEntry,
  type ActionRef,
  type ActionSpec,
  actionEntryOf,
  entryParamsOf,
  isKnownAction,
} from '../../model/actions.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { entityKinds } from '../../model/entity.ts';
import { packageNamePattern, packageVersionPattern } from '../../model/patching/patch.ts';
import { canonicalIpAddress } from '../../model/security/address.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { preparedPatchSchema } from './prepared-patch-schema.ts';
import { preparedCommandSchema, preparedSettingSchema } from './written-step-schemas.ts';

/*
 * Runtime schemas for the catalogue's action parameters. A plan may come from a file, an LLM or a journal, so it is
 * validated against these before any other check.
 */

const version = z.string().regex(packageVersionPattern);
const packageChange = z.strictObject({ package: z.string().regex(packageNamePattern), from: version, to: version });

const address = z.string().refine((text) => canonicalIpAddress(text) === text, 'is not a canonical IP address');

function valueSchema(parameter: ActionParameter): z.ZodType {
  switch (parameter.type) {
    case 'integer':
      return parameter.max === undefined ? z.int().min(parameter.min) : z.int().min(parameter.min).max(parameter.max);
    case 'number':
      return (parameter.above === undefined ? z.number().min(parameter.min ?? 0) : z.number().gt(parameter.above)).max(
        parameter.max,
      );
    case 'text':
      return z.string().min(1).max(parameter.lengthMax);
    case 'word':
      return z.string().regex(parameter.pattern);
    case 'choice':
      return z.enum(parameter.of);
    case 'addresses':
      return z.array(address).min(1).max(parameter.lengthMax);
    case 'prepared-patch':
      return preparedPatchSchema;
    case 'prepared-command':
      return preparedCommandSchema;
    case 'prepared-setting':
      return preparedSettingSchema;
    case 'package-changes':
      return z.array(packageChange).min(1).max(parameter.lengthMax);
  }
}

function schemaOf({ params, conflict }: ActionCatalogueEntry): z.ZodObject {
  const shape = Object.entries(params).map(([key, one]) => {
    const value = one.nullable ? valueSchema(one).nullable() : valueSchema(one);
    return [key, one.optional ? value.optional() : value];
  });
  const schema = z.strictObject(Object.fromEntries(shape));
  if (conflict === undefined) return schema;
  return schema.superRefine((values, context) => {
    const message = conflict(values);
    if (message !== null) context.addIssue(message);
  });
}

const cachedSchemaOf = memoizeWeak(schemaOf);
const schemaFor = (action: ActionRef) => cachedSchemaOf(actionEntryOf(action));

export function actionParameterNames(action: ActionRef): string[] {
  return Object.keys(schemaFor(action).shape);
}

/** Returns the validation error for the value of one action parameter, or null. */
export function actionParameterError(action: ActionRef, parameter: string, value: unknown): string | null {
  const checked = schemaFor(action).shape[parameter]!.safeParse(value);
  return checked.success ? null : checked.error!.issues[0]!.message;
}

const target = z.strictObject({ kind: z.enum(entityKinds), id: z.string().min(1) });

/** Returns the validation error for an action, or null: an unknown name, a wrong target kind, or invalid parameters. */
export function actionValidationError(action: ActionSpec): Statement | null {
  if (!isKnownAction(action)) return statement('not-in-catalogue', { action: action.name });
  const checkedTarget = target.safeParse(action.target);
  if (!checkedTarget.success) return statement('target-invalid', { detail: checkedTarget.error.issues[0]!.message });
  const { targetKind, otherTargetKind } = actionEntryOf(action);
  if (action.target.kind !== targetKind && action.target.kind !== otherTargetKind)
    return statement('target-of-other-kind', { action: action.name, takes: targetKind, given: action.target.kind });
  const checked = schemaFor(action).safeParse(entryParamsOf(action));
  if (checked.success) return null;
  const issue = checked.error.issues[0]!;
  return statement('parameter-invalid', {
    action: action.name,
    parameter: issue.path.join(' '),
    detail: issue.message,
  });
}
