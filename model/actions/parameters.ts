/*
 * The schema of one action parameter. Parameters are strictly typed, and only `command.run` holds a shell command.
 * `agent/guard/parameters.ts` checks every plan against these schemas.
 */

import type { PreparedPatch } from '../patches/prepared-patch.ts';
import { type PackageChange, packageChangesMax } from '../patching/patch.ts';
import type { PreparedCommand, PreparedSetting } from '../plans/prepared-steps.ts';
import { addressesPerActionMax } from '../security/containment-kinds.ts';

export type ActionParameter = { readonly nullable?: true; readonly optional?: true } & (
  | { readonly type: 'integer'; readonly min: number; readonly max?: number }
  | { readonly type: 'number'; readonly min?: number; readonly above?: number; readonly max: number }
  | { readonly type: 'text'; readonly lengthMax: number }
  | { readonly type: 'choice'; readonly of: readonly string[] }
  | { readonly type: 'addresses'; readonly lengthMax: number }
  | { readonly type: 'word'; readonly pattern: RegExp }
  | { readonly type: 'prepared-patch' | 'prepared-command' | 'prepared-setting' }
  | { readonly type: 'package-changes'; readonly lengthMax: number }
);

/** A parameter with its TypeScript type attached. `value` exists only at compile time. */
export type TypedParameter<Value> = ActionParameter & { readonly value?: Value };

export const integerParam = <Value extends number = number>(
  min: number,
  max?: number,
): TypedParameter<NoInfer<Value>> => (max === undefined ? { type: 'integer', min } : { type: 'integer', min, max });
export const textParam = (lengthMax: number): TypedParameter<string> => ({ type: 'text', lengthMax });
export const positiveParam = (max: number): TypedParameter<number> => ({ type: 'number', above: 0, max });
export const choiceParam = <Value extends string>(...of: Value[]): TypedParameter<Value> => ({ type: 'choice', of });
export const nullableParam = <Value>(parameter: TypedParameter<Value>): TypedParameter<Value | null> => ({
  ...parameter,
  nullable: true,
});
export const optionalParam = <Value>(parameter: TypedParameter<Value>): TypedParameter<Value> & { optional: true } => ({
  ...parameter,
  optional: true,
});

/**
 * Maximum grace period, in ms. One hour exceeds any engine's grace period, but still catches a value in the wrong unit.
 */
export const graceMsMax = 3_600_000;
export const actionInstanceCountMax = 10_000;

export const nameParam = textParam(253);
export const ratioParam: TypedParameter<number> = { type: 'number', min: 0, max: 1 };
export const countParam = integerParam(0, actionInstanceCountMax);
/** From 4 MiB to 64 TiB. */
export const memoryBytesParam = integerParam(4 * 1024 ** 2, 64 * 1024 ** 4);

export const packageChangesParam: TypedParameter<readonly PackageChange[]> = {
  type: 'package-changes',
  lengthMax: packageChangesMax,
};

export const preparedPatchParam: TypedParameter<PreparedPatch> = { type: 'prepared-patch' };
export const preparedCommandParam: TypedParameter<PreparedCommand> = { type: 'prepared-command' };
export const preparedSettingParam: TypedParameter<PreparedSetting> = { type: 'prepared-setting' };

/** IP addresses in their canonical spelling; no ranges. */
export const addressesParam: TypedParameter<readonly string[]> = {
  type: 'addresses',
  lengthMax: addressesPerActionMax,
};

export const noParams = { params: {}, sample: (): Record<string, never> => ({}) };
export const gracePeriodParams = {
  params: { graceMs: integerParam(0, graceMsMax) },
  sample: () => ({ graceMs: 10_000 }),
};
