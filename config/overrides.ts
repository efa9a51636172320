/**
 * A configuration value set by a flag or an environment variable. Flags take precedence over the environment, and both
 * over the file.
 */
export interface ConfigOverride {
  readonly path: readonly string[];
  readonly value: string | number;
  /** The flag or variable that set the value, as `config show --origin` prints it: `--port`, `HOMEOSTAT_API_PORT`. */
  readonly origin: string;
}

/** Environment variables that set a key of the file. Only our own do, so that another program's change nothing. */
export const configKeysByEnvVariable: Readonly<Record<string, readonly string[]>> = {
  HOMEOSTAT_STATE_DIR: ['stateDir'],
  HOMEOSTAT_POLICY: ['policy'],
  HOMEOSTAT_API_HOST: ['api', 'host'],
  HOMEOSTAT_API_PORT: ['api', 'port'],
  HOMEOSTAT_OTEL_ENDPOINT: ['otel', 'endpoint'],
};

const numberKeys = new Set(['HOMEOSTAT_API_PORT']);

/** Reads configuration overrides from environment variables. An empty variable counts as unset. */
export function environmentOverrides(environment: Readonly<Record<string, string | undefined>>): ConfigOverride[] {
  return Object.entries(configKeysByEnvVariable).flatMap(([variable, path]) => {
    const text = environment[variable];
    if (!text) return [];
    return [{ path, value: numberKeys.has(variable) ? Number(text) : text, origin: variable }];
  });
}

/** Applies overrides to a file's plain data without mutating it. Later overrides win. */
export function applyConfigOverrides(raw: unknown, overrides: readonly ConfigOverride[]): unknown {
  return overrides.reduce((data, { path, value }) => putAt(data, path, value), raw);
}

function putAt(data: unknown, path: readonly string[], value: string | number): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return value;
  const record = typeof data === 'object' && data !== null ? (data as Record<string, unknown>) : {};
  return { ...record, [key]: putAt(record[key], rest, value) };
}
