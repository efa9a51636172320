/*
 * Parameters of actions as data: closed and typed, with no shell and no free text. Their TypeScript types are derived here,
 * and `agent/guard/parameters.ts` checks every plan against them.
 */

import { type PackageChange, packageChangesMax } from '../patch.ts';
import { addressesPerActionMax } from '../security/containment-kinds.ts';

export type Parameter = { readonly nullable?: true } & (
  | { readonly type: 'integer'; readonly min: number; readonly max?: number }
  | { readonly type: 'number'; readonly min?: number; readonly above?: number; readonly max: number }
  | { readonly type: 'text'; readonly lengthMax: number }
  | { readonly type: 'choice'; readonly of: readonly string[] }
  | { readonly type: 'addresses'; readonly lengthMax: number }
  | { readonly type: 'package-changes'; readonly lengthMax: number }
);

/** `Value` exists for the compiler only. */
export type Typed<Value> = Parameter & { readonly value?: Value };

export const integer = <Value extends number = number>(min: number, max?: number): Typed<NoInfer<Value>> =>
  max === undefined ? { type: 'integer', min } : { type: 'integer', min, max };
export const text = (lengthMax: number): Typed<string> => ({ type: 'text', lengthMax });
export const positive = (max: number): Typed<number> => ({ type: 'number', above: 0, max });
export const choice = <Value extends string>(...of: Value[]): Typed<Value> => ({ type: 'choice', of });
export const orNull = <Value>(parameter: Typed<Value>): Typed<Value | null> => ({ ...parameter, nullable: true });

/** An hour: longer than any engine's grace period, short enough to notice a unit mix-up. */
export const graceMsMax = 3_600_000;
export const instancesMax = 10_000;

export const name = text(253);
export const ratio: Typed<number> = { type: 'number', min: 0, max: 1 };
export const count = integer(0, instancesMax);
/** From 4 MiB to 64 TiB. */
export const memoryBytes = integer(4 * 1024 ** 2, 64 * 1024 ** 4);

export const packageChanges: Typed<readonly PackageChange[]> = {
  type: 'package-changes',
  lengthMax: packageChangesMax,
};

/** IP addresses in their canonical spelling; no ranges. */
export const addresses: Typed<readonly string[]> = { type: 'addresses', lengthMax: addressesPerActionMax };

export const noParams = { params: {}, sample: (): Record<string, never> => ({}) };
export const graceful = { params: { graceMs: integer(0, graceMsMax) }, sample: () => ({ graceMs: 10_000 }) };
