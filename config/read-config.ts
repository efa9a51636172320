import type { Document } from 'yaml';
import { t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { type ParsedDocument, parseDocumentWithSchema } from './document.ts';
import { type InitGuesses, initGuessesIn } from './init-guesses.ts';
import { configLimits } from './input-limits.ts';
import type { IntegrationKind } from './integrations.ts';
import { convertLegacyConfig, yamlKeyOf } from './legacy-format.ts';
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
  | (ParsedDocument<RawConfig> & { readonly warnings: readonly Problem[]; readonly guesses: InitGuesses })
  | { readonly ok: false; readonly problems: readonly Problem[] } {
  let oldKeys: string[] = [];
  let guesses: InitGuesses = { roles: [], probes: [] };
  const convert = (document: Document) => {
    guesses = initGuessesIn(document, text);
    const names = kinds.map(({ kind }) => kind);
    oldKeys = convertLegacyConfig(document, names).map((pair) => `\`${yamlKeyOf(pair)}:\``);
  };
  const format = { schema: configSchema(kinds), prefix: 'CONFIG', convert, limits: configLimits };
  const read = parseDocumentWithSchema(text, fileName, format, (raw) => applyConfigOverrides(raw, overrides));
  if (!read.ok) return read;
  const warning = {
    code: 'CONFIG_OLD_FORM',
    message: t`deprecated: ${oldKeys.join(', ')}, read as entries of \`integrations:\``,
    where: read.where(['integrations']),
    hint: t`homeostat config migrate rewrites the file`,
  };
  return { ...read, guesses, warnings: oldKeys.length === 0 ? [] : [warning] };
}
