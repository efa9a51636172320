import { isDeepStrictEqual } from 'node:util';
import type { Field } from '../fields.ts';
import { isItem, type PathStep, valueIn } from '../paths.ts';
import type { Difference } from './diff.ts';

export type Side = 'before' | 'after';

/** Whether a field has the value of one side of a change. A field of a container that is gone has neither. */
export function holds(declared: unknown, difference: Difference, side: Side): boolean {
  const { at } = difference;
  return valueIn(declared, at.slice(0, -1)) !== undefined && isDeepStrictEqual(valueIn(declared, at), difference[side]);
}

/**
 * The fields that give an object one side of a change. A list that gains or loses items is set as a whole, from what the object
 * has now, so that its other items stay as they are.
 */
export function fieldsToRestore(object: object, differences: readonly Difference[], side: Side): Field[] {
  const wanted = structuredClone(object);
  const isRemoval = (one: Difference) => Number(one[side] === undefined);
  // An index counts the items of its own side, so the others must go first.
  const inOrder = differences.toSorted((a, b) => isRemoval(b) - isRemoval(a) || (a.index ?? 0) - (b.index ?? 0));
  const lists = differences.flatMap(({ at }) => (typeof at.at(-1) === 'string' ? [] : [at.slice(0, -1)]));
  const inList = inOrder.filter(({ at }) => lists.some((list) => isWithin(at, list)));
  for (const difference of inList) put(wanted, difference, side);
  const outermost = lists.filter((list, index) =>
    lists.every((other, at) => !isWithin(list, other) || (other.length === list.length && at >= index)),
  );
  return [
    ...differences.filter((one) => !inList.includes(one)).map((one) => ({ at: one.at, to: one[side] })),
    ...outermost.map((at) => ({ at, to: valueIn(wanted, at) })),
  ];
}

const isWithin = (at: readonly PathStep[], prefix: readonly PathStep[]): boolean =>
  isDeepStrictEqual(at.slice(0, prefix.length), prefix);

function put(object: object, difference: Difference, side: Side): void {
  const { at, index = 0, [side]: value } = difference;
  const [parent, step] = [valueIn(object, at.slice(0, -1)), at.at(-1)!];
  if (typeof parent !== 'object' || parent === null) return;
  if (typeof step === 'string') {
    if (value === undefined) Reflect.deleteProperty(parent, step);
    else Object.defineProperty(parent, step, { value, enumerable: true, writable: true, configurable: true });
    return;
  }
  const list = parent as unknown[];
  const found = list.findIndex((item) => isItem(item, step));
  if (value === undefined && found !== -1) list.splice(found, 1);
  if (value !== undefined && found === -1) list.splice(index, 0, value);
}
