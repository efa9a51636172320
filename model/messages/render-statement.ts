import { isStatement, type Statement } from '../statement.ts';
import { englishMessageCatalogue } from './en.ts';

/**
 * Renders a statement in the current language. Plain strings, as in journals of older versions, are returned unchanged.
 */
export function renderStatement(message: Statement | string): string {
  if (typeof message === 'string') return message;
  const values = Object.fromEntries(Object.entries(message.values).map(([name, value]) => [name, renderNested(value)]));
  const format = englishMessageCatalogue[message.code] as ((values: unknown) => string) | undefined;
  // A newer version may have written a code that this one does not know.
  return format === undefined ? `${message.code} ${JSON.stringify(values)}` : format(values);
}

function renderNested(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(renderNested);
  return isStatement(value) ? renderStatement(value) : value;
}
