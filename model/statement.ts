import type { englishMessageCatalogue } from './messages/en.ts';

type MessageCatalogue = typeof englishMessageCatalogue;

/**
 * The type of a value in a message. Any string value may also be another `Statement`, which is then rendered in its
 * place.
 */
type StatementValue<Value> = Value extends string
  ? string extends Value
    ? string | Statement
    : Value
  : Value extends readonly (infer Item)[]
    ? readonly StatementValue<Item>[]
    : Value;

type ValuesOf<Formatter> = Formatter extends (values: infer Values) => string
  ? { readonly [Name in keyof Values]: StatementValue<Values[Name]> }
  : never;

/** A message stored as a code and its values. Views render it in the reader's language. */
export type Statement = {
  [Code in keyof MessageCatalogue]: { readonly code: Code; readonly values: ValuesOf<MessageCatalogue[Code]> };
}[keyof MessageCatalogue];

/** Creates a statement from its code and values. */
export function statement<Code extends keyof MessageCatalogue>(
  code: Code,
  ...[values]: Parameters<MessageCatalogue[Code]> extends [] ? [] : [values: ValuesOf<MessageCatalogue[Code]>]
): Statement {
  return { code, values: values ?? {} } as Statement;
}

/** A statement that holds text verbatim, without translation. */
export function verbatimStatement(text: string): Statement {
  return statement('quoted', { text });
}

/**
 * Creates a statement from a template, as in `templated(phrase('Service {0} selects no pod'), name)`. The English
 * template is the translation key.
 */
export function templated(template: string, ...values: readonly (string | number | Statement)[]): Statement {
  return statement('templated', { template, detail: values.map((one) => (typeof one === 'number' ? `${one}` : one)) });
}

/** Whether a value has exactly the keys `code` and `values`. */
export function isStatement(value: unknown): value is Statement {
  if (typeof value !== 'object' || value === null) return false;
  return 'code' in value && 'values' in value && Object.keys(value).length === 2;
}

/** Whether a statement was made from this template. */
export const hasTemplate = (text: Statement, template: string): boolean =>
  text.code === 'templated' && text.values.template === template;
