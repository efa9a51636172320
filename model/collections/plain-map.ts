/** Whether parsed JSON or YAML is a mapping of keys to values. */
export const isPlainMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
