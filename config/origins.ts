import type { Problem } from '../model/problem.ts';
import { documentLeafPaths } from './document.ts';
import { formatFieldPath } from './field-path.ts';
import { type ConfigContext, readConfig } from './read-config.ts';

/** One value of the configuration and where it came from. */
export interface ConfigValue {
  readonly key: string;
  readonly value: unknown;
  /** `file:line:col`, the name of a flag or environment variable, or `default`. */
  readonly origin: string;
}

/** Every value of a configuration with its origin, in the order of the schema. */
export function listConfigValuesWithOrigins(
  text: string,
  fileName: string,
  context: ConfigContext,
):
  | { readonly ok: true; readonly values: readonly ConfigValue[] }
  | { readonly ok: false; readonly problems: readonly Problem[] } {
  const read = readConfig(text, fileName, context);
  if (!read.ok) return read;
  const written = new Set(documentLeafPaths(read.raw).map(formatFieldPath));
  const overridden = new Map(
    (context.overrides ?? []).map((override) => [formatFieldPath(override.path), override.origin]),
  );
  const values = documentLeafPaths(read.value).map((path): ConfigValue => {
    const key = formatFieldPath(path);
    const fromFile = written.has(key) ? read.where(path) : 'default';
    return { key, value: valueAt(read.value, path), origin: overridden.get(key) ?? fromFile };
  });
  return { ok: true, values };
}

function valueAt(data: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce((value: unknown, key) => (value as Record<PropertyKey, unknown>)[key], data);
}
