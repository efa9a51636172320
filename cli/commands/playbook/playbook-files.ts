import { statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { type ParsedPlaybook, type Playbook, parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import { causesSchema, declaredCauseIds } from '../../../config/causes.ts';
import { customActionDefinitions } from '../../../config/custom-action-definitions.ts';
import { customActionsSchema } from '../../../config/custom-actions.ts';
import { parseDocumentWithSchema } from '../../../config/document.ts';
import { findPlaybookAndDraftFiles, findPlaybookFiles, isDraftPlaybook } from '../../../config/playbook-files.ts';
import { builtInPlaybooksFolder, loadConfiguredPlaybooks, playbookVocabulary } from '../../../daemon/agent-files.ts';
import { t } from '../../../model/messages/language.ts';
import type { Problem } from '../../../model/problem.ts';
import { findConfigFile, loadConfig } from '../../config-file.ts';
import { CliError, type CliIo, exitCodes, usageError } from '../../io.ts';
import { printWarnings } from '../../problems.ts';
import { readUserFile } from '../../user-file.ts';
import { draftDeclarationsFile } from './draft-files.ts';

/**
 * Reads playbooks from files, playbook folders, or folders of playbook folders. A name that is not a path is looked up
 * in the configured folders.
 * @throws CliError with all validation errors
 */
export async function readNamedPlaybooks(io: CliIo, names: readonly string[]): Promise<Playbook[]> {
  const isPath = (name: string) => pathExists(resolve(io.workDir, name));
  if (names.length > 0 && names.every(isPath)) return readPlaybooks(io, names);
  const config = hasConfigFile(io) ? loadConfig(io) : undefined;
  if (names.length === 0) {
    const loaded = loadConfiguredPlaybooks(config ?? { playbooks: [] }, io.integrations);
    if (!loaded.ok) throw new CliError(exitCodes.usage, loaded.problems);
    // Refuses a folder without a playbook.
    for (const folder of [...(config?.playbooks ?? []), ...(config?.extraPlaybooks ?? [])]) playbookFiles(folder);
    for (const { warnings = [] } of loaded.playbooks) printWarnings(io, warnings);
    return [...loaded.playbooks];
  }
  const folders = [
    ...(config?.extraPlaybooks ?? []),
    ...(config?.playbooks.length ? config.playbooks : [builtInPlaybooksFolder()]),
  ];
  const pathOf = (name: string) =>
    folders.flatMap(findPlaybookFiles).find((file) => basename(dirname(file)) === name) ?? name;
  return readPlaybooks(
    io,
    names.map((name) => (isPath(name) ? name : pathOf(name))),
  );
}

/**
 * Reads playbooks from files, playbook folders, or folders of playbook folders.
 * @throws CliError with all validation errors
 */
function readPlaybooks(io: CliIo, paths: readonly string[]): Playbook[] {
  const playbooks: Playbook[] = [];
  const problems: Problem[] = [];
  const parse = playbookParser(io);
  for (const file of paths.flatMap((path) => playbookFiles(resolve(io.workDir, path)))) {
    // A draft may name what it declares. Once it is moved, only the configuration counts, as it does for the agent.
    const beside = join(dirname(file), draftDeclarationsFile);
    const parsed = parse(
      readUserFile(file),
      file,
      isDraftPlaybook(file) && pathExists(beside) ? readUserFile(beside) : undefined,
    );
    if (parsed.ok) playbooks.push(parsed.playbook);
    else problems.push(...parsed.problems);
  }
  if (problems.length > 0) throw new CliError(exitCodes.usage, problems);
  for (const { warnings = [] } of playbooks) printWarnings(io, warnings);
  return playbooks;
}

/** Returns a parser that knows the causes, series and actions of the configuration, and those that a draft declares. */
export function playbookParser(io: CliIo): (text: string, file: string, declarations?: string) => ParsedPlaybook {
  const [causes, series, actions] = playbookVocabulary(configIfValid(io) ?? {}, io.integrations);
  return (text, file, declarations) => {
    if (declarations === undefined) return parsePlaybook(text, file, causes, series, actions);
    const schema = z.strictObject({ actions: customActionsSchema.default([]), causes: causesSchema().default([]) });
    const read = parseDocumentWithSchema(declarations, join(dirname(file), draftDeclarationsFile), {
      schema,
      prefix: 'CONFIG',
    });
    if (!read.ok) return read;
    const drafted = customActionDefinitions(read.value.actions);
    return parsePlaybook(text, file, [...causes, ...read.value.causes.map(({ id }) => id)], series, [
      ...actions,
      ...drafted,
    ]);
  };
}

/**
 * Returns the cause kinds that the integrations and the configuration declare. A missing or invalid configuration is
 * ignored, so that playbooks can be validated without one.
 */
export function loadDeclaredCauseKinds(io: CliIo): string[] {
  return declaredCauseIds(io.integrations, configIfValid(io)?.causes, configIfValid(io)?.profiles);
}

export function configIfValid(io: CliIo) {
  try {
    return loadConfig(io);
  } catch (error) {
    if (error instanceof CliError) return undefined;
    throw error;
  }
}

function playbookFiles(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined)
    throw usageError('<path>', t`${path} does not exist`, t`name a file, a folder, or one of homeostat playbook ls`);
  if (stats.isFile()) return [path];
  const own = join(path, 'playbook.yaml');
  if (pathExists(own)) return [own];
  if (findPlaybookAndDraftFiles(path).length === 0)
    throw usageError('<path>', t`${path} contains no playbook`, t`a playbook is a folder with a playbook.yaml`);
  return findPlaybookAndDraftFiles(path);
}

function pathExists(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false }) !== undefined;
}

export function hasConfigFile(io: CliIo): boolean {
  try {
    findConfigFile(io);
    return true;
  } catch (error) {
    if (error instanceof CliError && io.configFile === null && io.env.HOMEOSTAT_CONFIG === undefined) return false;
    throw error;
  }
}
