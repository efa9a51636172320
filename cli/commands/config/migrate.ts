import { isDeepStrictEqual } from 'node:util';
import { type ParsedPlaybook, parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import { declaredCauseIds } from '../../../config/causes.ts';
import { parseConfig } from '../../../config/config.ts';
import { customActionDefinitions } from '../../../config/custom-action-definitions.ts';
import { customSeriesNames } from '../../../config/integrations.ts';
import { rewriteLegacyConfig } from '../../../config/legacy-format.ts';
import { removeDeprecatedDrillInterval } from '../../../config/legacy-playbook.ts';
import { findPlaybookFiles } from '../../../config/playbook-files.ts';
import { t } from '../../../model/messages/language.ts';
import { findConfigFile } from '../../config-file.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { readUserFile } from '../../user-file.ts';
import { replaceFileWithBackup } from './replace-file.ts';

interface Rewrite {
  readonly file: string;
  readonly text: string;
}

/** `homeostat config migrate`: rewrites the configuration file and the configured playbooks in the current format. */
export function migrateConfig(io: CliIo, [named]: readonly string[], options: CliOptions): number {
  const { path, text, overrides } = findConfigFile({ ...io, configFile: named ?? io.configFile });
  const parse = (source: string) => parseConfig(source, path, { kinds: io.integrations, overrides });
  const parsed = parse(text);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  const kinds = io.integrations.map(({ kind }) => kind);
  const declared = declaredCauseIds(io.integrations, parsed.config.causes, parsed.config.profiles);
  const rewrites = [
    ...verifiedRewrite(path, rewriteLegacyConfig(text, kinds), (source) => {
      const again = parse(source);
      return again.ok && isDeepStrictEqual(again.config, parsed.config);
    }),
    ...[
      ...new Set([...parsed.config.playbooks, ...(parsed.config.extraPlaybooks ?? [])].flatMap(findPlaybookFiles)),
    ].flatMap((file) =>
      playbookRewrite(file, (source) =>
        parsePlaybook(
          source,
          file,
          declared,
          customSeriesNames(parsed.config.integrations),
          customActionDefinitions(parsed.config.actions),
        ),
      ),
    ),
  ];
  const dryRun = options.dryRun === true;
  const files = rewrites.map((one) => ({ ...one, backup: dryRun ? null : replaceFileWithBackup(one.file, one.text) }));
  const lines = files.map(({ file, text: written, backup }) =>
    backup === null
      ? `# ${t`${file} would become:`}\n${written}`
      : t`rewrote ${file}; the previous version is in ${backup}`,
  );
  printResult(
    io,
    { file: path, changed: files.length > 0, dryRun, files },
    () => lines.join('\n') || t`${path} is up to date`,
  );
  return exitCodes.done;
}

function playbookRewrite(file: string, parse: (text: string) => ParsedPlaybook): Rewrite[] {
  const text = readUserFile(file);
  const before = parse(text);
  if (!before.ok) throw new CliError(exitCodes.usage, before.problems);
  return verifiedRewrite(file, removeDeprecatedDrillInterval(text), (source) => {
    const after = parse(source);
    return after.ok && isDeepStrictEqual(after.playbook, { ...before.playbook, warnings: [] });
  });
}

/** Returns the rewrite if the new text means the same as the old. Otherwise throws, before any file is written. */
function verifiedRewrite(file: string, text: string | null, isEquivalent: (text: string) => boolean): Rewrite[] {
  if (text === null) return [];
  if (isEquivalent(text)) return [{ file, text }];
  throw new CliError(exitCodes.failed, {
    code: 'MIGRATE_UNSAFE',
    message: t`the file cannot be rewritten without changing its meaning; nothing was written`,
    where: file,
    hint: t`edit the file as docs/upgrading.md shows`,
  });
}
