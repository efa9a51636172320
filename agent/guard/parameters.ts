import { z } from 'zod';
import type { Parameter } from '../../model/actions/parameters.ts';
import { type ActionKind, type ActionName, type ActionSpec, actionCatalogue } from '../../model/actions.ts';
import { entityKinds } from '../../model/entity.ts';
import { packageName, packageVersion } from '../../model/patch.ts';
import { canonicalAddress } from '../../model/security/address.ts';
import { type Statement, stated } from '../../model/statement.ts';

/*
 * The catalogue's parameters as schemas. Types vanish at run time, and a plan may come from a file, a model's choice or a
 * journal, so every plan is held against these before anything else is believed about it.
 */

const version = z.string().regex(packageVersion);
const packageChange = z.strictObject({ package: z.string().regex(packageName), from: version, to: version });

const address = z.string().refine((text) => canonicalAddress(text) === text, 'is not a canonical IP address');

function valueSchema(parameter: Parameter): z.ZodType {
  switch (parameter.type) {
    case 'integer':
      return parameter.max === undefined ? z.int().min(parameter.min) : z.int().min(parameter.min).max(parameter.max);
    case 'number':
      return (parameter.above === undefined ? z.number().min(parameter.min ?? 0) : z.number().gt(parameter.above)).max(
        parameter.max,
      );
    case 'text':
      return z.string().min(1).max(parameter.lengthMax);
    case 'choice':
      return z.enum(parameter.of);
    case 'addresses':
      return z.array(address).min(1).max(parameter.lengthMax);
    case 'package-changes':
      return z.array(packageChange).min(1).max(parameter.lengthMax);
  }
}

function schemaOf({ params, conflict }: ActionKind): z.ZodObject {
  const shape = Object.entries(params).map(([key, one]) => [
    key,
    one.nullable ? valueSchema(one).nullable() : valueSchema(one),
  ]);
  const schema = z.strictObject(Object.fromEntries(shape));
  if (conflict === undefined) return schema;
  return schema.superRefine((values, context) => {
    const message = conflict(values);
    if (message !== null) context.addIssue(message);
  });
}

const schemas = Object.fromEntries(
  Object.entries(actionCatalogue).map(([name, entry]) => [name, schemaOf(entry)]),
) as Readonly<Record<ActionName, z.ZodObject>>;

/** Names of the parameters that an action takes. */
export function parametersOf(name: ActionName): string[] {
  return Object.keys(schemas[name].shape);
}

/** Says what is wrong with the value of one parameter that an action takes, or null. */
export function invalidParameter(name: ActionName, parameter: string, value: unknown): string | null {
  const checked = schemas[name].shape[parameter]!.safeParse(value);
  return checked.success ? null : checked.error!.issues[0]!.message;
}

const target = z.strictObject({ kind: z.enum(entityKinds), id: z.string().min(1) });

/** Says what is wrong with an action, or null: unknown name, wrong kind of target, parameters outside the catalogue. */
export function invalidAction(action: ActionSpec): Statement | null {
  if (!Object.hasOwn(actionCatalogue, action.name)) return stated('not-in-catalogue', { action: action.name });
  const checkedTarget = target.safeParse(action.target);
  if (!checkedTarget.success) return stated('target-invalid', { detail: checkedTarget.error.issues[0]!.message });
  const { targetKind, otherTargetKind } = actionCatalogue[action.name];
  if (action.target.kind !== targetKind && action.target.kind !== otherTargetKind)
    return stated('target-of-other-kind', { action: action.name, takes: targetKind, given: action.target.kind });
  const checked = schemas[action.name].safeParse(action.params);
  if (checked.success) return null;
  const issue = checked.error.issues[0]!;
  return stated('parameter-invalid', { action: action.name, parameter: issue.path.join(' '), detail: issue.message });
}
