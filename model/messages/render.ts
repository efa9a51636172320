import type { Statement } from '../statement.ts';
import { isStatement } from '../statement.ts';
import { escapeForDisplay } from '../text.ts';
import { renderStatement } from './render-statement.ts';

/** A type with every statement replaced by its rendered string. */
export type Rendered<Value> = Value extends Statement
  ? string
  : Value extends string
    ? Value
    : Value extends object
      ? { [Name in keyof Value]: Rendered<Value[Name]> }
      : Value;

/** Prepares data for a front end: renders all its statements, and escapes all its strings and keys. */
export function renderForDisplay<Value>(value: Value): Rendered<Value> {
  return renderDeep(value) as Rendered<Value>;
}

function renderDeep(value: unknown): unknown {
  if (typeof value === 'string') return escapeForDisplay(value);
  if (Array.isArray(value)) return value.map(renderDeep);
  if (typeof value !== 'object' || value === null) return value;
  if (isStatement(value)) return escapeForDisplay(renderStatement(value));
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [escapeForDisplay(key), renderDeep(inner)]));
}
