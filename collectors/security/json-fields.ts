export type Fields = Readonly<Record<string, unknown>>;

/* Audit events quote what any client sent, so no field is assumed to have its documented type. */

export const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null ? (value as Fields) : {};
export const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const stringOf = (value: unknown, charsMax = 300): string | null =>
  typeof value === 'string' && value !== '' ? value.slice(0, charsMax) : null;

/** Undefined where it is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
