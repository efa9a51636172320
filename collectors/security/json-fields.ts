export type JsonFields = Readonly<Record<string, unknown>>;

/*
 * Returns the value as an object, or `{}` if it is not one. Audit events include raw client input, so any field may
 * have an unexpected type.
 */

export const asJsonObject = (value: unknown): JsonFields =>
  typeof value === 'object' && value !== null ? (value as JsonFields) : {};
export const asJsonArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const asBoundedString = (value: unknown, charsMax = 300): string | null =>
  typeof value === 'string' && value !== '' ? value.slice(0, charsMax) : null;
