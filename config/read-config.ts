import type { Document } from 'yaml';
import type { Problem } from '../model/problem.ts';
import { type ParsedDocument, parseDocumentWithSchema } from './document.ts';
import { type InitGuesses, initGuessesIn } from './init-guesses.ts';
import { configLimits } from './input-limits.ts';
import type { IntegrationKind } from './integrations.ts';
import { applyConfigOverrides, type ConfigOverride } from './overrides.ts';
import { configSchema, type RawConfig } from './schema.ts';

/** The inputs for reading `homeostat.yaml`, other than its text. */
export interface ConfigContext {
  readonly kinds: readonly IntegrationKind[];
  /** Values of flags and environment variables, which win over the file. */
  readonly overrides?: readonly ConfigOverride[];
}

/** Parses a configuration file's text against the schema, and reports all errors at once. */
export function readConfig(
  text: string,
  fileName: string,
  { kinds, overrides = [] }: ConfigContext,
):
  | (ParsedDocument<RawConfig> & { readonly guesses: InitGuesses })
  | { readonly ok: false; readonly problems: readonly Problem[] } {
  let guesses: InitGuesses = { roles: [], probes: [] };
  const inspect = (document: Document) => {
    guesses = initGuessesIn(document, text);
  };
  const format = { schema: configSchema(kinds), prefix: 'CONFIG', inspect, limits: configLimits };
  const read = parseDocumentWithSchema(text, fileName, format, (raw) => applyConfigOverrides(raw, overrides));
  if (!read.ok) return read;
  return { ...read, guesses };
}
