import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { FailureModel } from '../agent/analyze/predict/failure/failure-model.ts';
import { parseFailureModel } from '../agent/analyze/predict/failure/parse-model.ts';
import { parsePolicy } from '../agent/guard/parse-policy.ts';
import { playbookOfferingAction, whyActionCannotBeOffered } from '../agent/plan/playbooks/offered-actions.ts';
import { type ParsedPlaybook, type Playbook, parsePlaybook } from '../agent/plan/playbooks/playbook.ts';
import { withConfiguredNames } from '../agent/policy/lint/rule-defects.ts';
import type { ConfiguredNames, Policy } from '../agent/policy/policy.ts';
import { declaredCauseIds } from '../config/causes.ts';
import { type DeclaredAction, readDeclaredActions } from '../config/commands/declared-actions.ts';
import type { Config } from '../config/config.ts';
import { customActionDefinitions } from '../config/custom-action-definitions.ts';
import { readTextOrProblem } from '../config/files/read-text.ts';
import { customSeriesNames } from '../config/integrations.ts';
import { packageRoot } from '../config/package-root.ts';
import { findPlaybookFiles } from '../config/playbook-files.ts';
import { readProfiles } from '../config/profile-files.ts';
import type { CustomActionDefinition } from '../model/actions/custom-action.ts';
import { currentDisplayLanguage, t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { verifyProblems } from './custom-actions/verify-problems.ts';
import { builtInIntegrations } from './integrations.ts';

/** The agent's policy and playbooks, loaded from their files. */
export interface AgentFiles {
  readonly policy: Policy;
  readonly playbooks: readonly Playbook[];
}

/** The settings that decide which playbooks there are, and what they may name. */
type PlaybookSettings = Pick<Config, 'playbooks'> &
  Partial<Pick<Config, 'file' | 'extraPlaybooks' | 'integrations' | 'profiles' | 'actions' | 'commands' | 'causes'>>;

/** Loads the policy and playbooks, collecting the validation errors of all files, profiles included. */
export function loadAgentFiles(
  paths: PlaybookSettings & { readonly policy: string },
  integrations = builtInIntegrations,
): LoadResult<'files', AgentFiles> {
  const problems = verifyProblems(paths);
  if (problems.length > 0) return { ok: false, problems };
  const actions = readDeclaredActions(paths);
  const policy = loadPolicy(paths.policy, (paths.actions ?? paths.commands) ? customActionDefinitions(actions) : null);
  const causes = declaredCauseIds(integrations, paths.causes, paths.profiles);
  const playbooks = loadConfiguredPlaybooks(paths, integrations);
  const profiles = readProfiles(paths.profiles ?? []);
  if (policy.ok && playbooks.ok && profiles.ok) {
    const all = withRepairPlaybooks(playbooks.playbooks, paths, actions, integrations);
    return {
      ok: true,
      files: { policy: withConfiguredNames(policy.policy, configuredNamesOf(causes, all)), playbooks: all },
    };
  }
  return { ok: false, problems: [policy, playbooks, profiles].flatMap((loaded) => (loaded.ok ? [] : loaded.problems)) };
}

/** The names that a policy may use. A built-in playbook counts even if it is not loaded, since that is no typo. */
export function configuredNamesOf(causes: readonly string[], playbooks: readonly Playbook[]): ConfiguredNames {
  const builtIn = findPlaybookFiles(builtInPlaybooksFolder()).map((file) => basename(dirname(file)));
  return { causes, playbooks: [...new Set([...builtIn, ...playbooks.map(({ name }) => name)])] };
}

export type LoadResult<Key extends string, Value> =
  | ({ readonly ok: true } & Readonly<Record<Key, Value>>)
  | { readonly ok: false; readonly problems: readonly Problem[] };

export function loadPolicy(file: string, customActions: Policy['customActions'] = null): LoadResult<'policy', Policy> {
  // A running agent loads its policy too, and opening a pipe would block it until somebody writes.
  if (existsSync(file) && statSync(file).isFIFO()) {
    const problem = {
      code: 'FILE_UNREADABLE',
      message: t`${file} is not a file`,
      where: file,
      hint: t`check the path`,
    };
    return { ok: false, problems: [problem] };
  }
  const text = readTextOrProblem(file);
  return text.ok ? parsePolicy(text.text, file, customActions) : text;
}

/** Formats a policy's validation errors as one line; empty if there are none. */
export function policyErrorsText(loaded: LoadResult<'policy', Policy>): string {
  return loaded.ok ? '' : loaded.problems.map(({ where, message }) => `${where}: ${message}`).join('; ');
}

/** The causes, series and actions that a playbook may name besides the built-in ones, as `parsePlaybook` takes them. */
export function playbookVocabulary(settings: Partial<PlaybookSettings>, integrations = builtInIntegrations) {
  return [
    declaredCauseIds(integrations, settings.causes, settings.profiles),
    customSeriesNames(settings.integrations),
    customActionDefinitions(settings.actions),
  ] as const;
}

/** All playbooks of a configuration. One that is added replaces another of its name. */
export function loadConfiguredPlaybooks(
  settings: PlaybookSettings,
  integrations = builtInIntegrations,
  withBuiltIn = true,
): LoadResult<'playbooks', readonly Playbook[]> {
  const { playbooks: folders, extraPlaybooks = [] } = settings;
  const vocabulary = playbookVocabulary(settings, integrations);
  const none = { ok: true, playbooks: [] } as const;
  const base = withBuiltIn || folders.length > 0 ? loadPlaybooks(folders, ...vocabulary) : none;
  const extra = extraPlaybooks.length > 0 ? loadPlaybooks(extraPlaybooks, ...vocabulary) : none;
  const offered = offeredPlaybooks(settings, vocabulary);
  const problems = [base, extra, ...offered].flatMap((loaded) => (loaded.ok ? [] : loaded.problems));
  if (!base.ok || !extra.ok || problems.length > 0) return { ok: false, problems };
  const own = [...offered.flatMap((parsed) => (parsed.ok ? parsed.playbook : [])), ...extra.playbooks];
  const added = new Map(own.map((playbook): [string, Playbook] => [playbook.name, { ...playbook, isPreferred: true }]));
  return { ok: true, playbooks: [...base.playbooks.filter(({ name }) => !added.has(name)), ...added.values()] };
}

const runsRepair = ({ steps }: Playbook): boolean => steps.some(({ definition }) => definition?.repair);

/**
 * Replaces the playbooks that `for` on an accepted repair stands for. A repair that cannot be offered for its causes stays on
 * the menu.
 */
export function withRepairPlaybooks(
  playbooks: readonly Playbook[],
  settings: PlaybookSettings,
  actions: readonly DeclaredAction[],
  integrations = builtInIntegrations,
): readonly Playbook[] {
  if (!actions.some(({ purpose }) => purpose) && !playbooks.some(runsRepair)) return playbooks;
  const offered = offeredPlaybooks(settings, playbookVocabulary({ ...settings, actions }, integrations)).flatMap(
    (parsed): Playbook | [] =>
      parsed.ok && runsRepair(parsed.playbook) ? { ...parsed.playbook, isPreferred: true } : [],
  );
  return [...playbooks.filter((playbook) => !runsRepair(playbook)), ...offered];
}

function offeredPlaybooks(
  { file = 'homeostat.yaml', causes = [] }: PlaybookSettings,
  vocabulary: ReturnType<typeof playbookVocabulary>,
): ParsedPlaybook[] {
  const [declared, , actions] = vocabulary;
  return actions.flatMap((action, index): ParsedPlaybook[] => {
    if (action.for.length === 0) return [];
    const problems = whyActionCannotBeOffered(action, declared).map((problem) => ({
      ...problem,
      code: 'CONFIG_VALUE',
      where: `${file}: actions[${index}].for`,
    }));
    if (problems.length > 0) return [{ ok: false, problems }];
    return [parsePlaybook(JSON.stringify(playbookOfferingAction(action, actions, causes)), file, ...vocabulary)];
  });
}

/** Reads every `FOLDER/NAME/playbook.yaml`, collecting the validation errors of all files. */
export function loadPlaybooks(
  folders: readonly string[],
  declared: readonly string[] = declaredCauseIds(builtInIntegrations),
  customSeries: readonly string[] = [],
  customActions: readonly CustomActionDefinition[] = [],
): LoadResult<'playbooks', readonly Playbook[]> {
  const parse = cachingPlaybookParser(declared, customSeries, customActions);
  const playbooks: Playbook[] = [];
  const problems = folders
    .filter((folder) => !existsSync(folder))
    .map((where): Problem => ({ code: 'FILE_UNREADABLE', message: t`is not there`, where, hint: t`check the path` }));
  for (const file of (folders.length === 0 ? [builtInPlaybooksFolder()] : folders).flatMap(findPlaybookFiles)) {
    const text = readTextOrProblem(file);
    const parsed = text.ok ? parse(text.text, file) : text;
    if (parsed.ok) playbooks.push(parsed.playbook);
    else problems.push(...parsed.problems);
  }
  return problems.length === 0 ? { ok: true, playbooks } : { ok: false, problems };
}

const lastParsed = new Map<string, { text: string; settings: string; parsed: ParsedPlaybook }>();

/** Parses a file again only if its text, the names that it may use, or the language of its problems has changed. */
function cachingPlaybookParser(
  ...vocabulary: [readonly string[], readonly string[], readonly CustomActionDefinition[]]
): (text: string, file: string) => ParsedPlaybook {
  const settings = JSON.stringify([currentDisplayLanguage(), vocabulary]);
  return (text, file) => {
    const last = lastParsed.get(file);
    if (last?.text === text && last.settings === settings) return last.parsed;
    const parsed = parsePlaybook(text, file, ...vocabulary);
    lastParsed.set(file, { text, settings, parsed });
    return parsed;
  };
}

export function builtInPlaybooksFolder(): string {
  return join(packageRoot(), 'playbooks');
}

export { packageRoot };

/** Path of the built-in disk failure model, which `bench/accuracy/train/failure.ts` writes. */
export function diskModelFile(): string {
  return join(packageRoot(), 'agent', 'analyze', 'predict', 'failure', 'disk-failure.json');
}

/**
 * Loads the built-in disk failure model. Returns undefined if its file is invalid; `homeostat backtest failure` shows
 * the error.
 */
export function loadDiskModel(): FailureModel | undefined {
  const text = readTextOrProblem(diskModelFile());
  const parsed = text.ok ? parseFailureModel(text.text) : text;
  return parsed.ok ? parsed.model : undefined;
}
