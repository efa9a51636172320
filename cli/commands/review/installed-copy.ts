import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Integration } from '../../../agent/integration.ts';
import { acceptedCommands, listCommands } from '../../../config/commands/acceptance.ts';
import { ruleIdsOfRepair } from '../../../config/commands/unattended.ts';
import type { Config } from '../../../config/config.ts';
import { yamlValueOf } from '../../../config/edit-yaml.ts';
import { profileFilesIn } from '../../../config/profile-files.ts';
import { pathResolverFor } from '../../../config/resolve-path.ts';
import type { Installation, ReviewedSettings } from '../../../model/cluster/installer.ts';
import { readUserFile } from '../../user-file.ts';
import { loadCommands } from './commands-file.ts';
import { replaceFile } from './replace-file.ts';

function reviewedSettingsOf(config: Config): ReviewedSettings {
  const dataOf = (file: string | undefined) => (file && existsSync(file) && yamlValueOf(readUserFile(file))) || {};
  const commands = loadCommands(config.commands);
  const ruleIds = commands.repairs.flatMap(({ name }) => ruleIdsOfRepair(name));
  const [{ rules }, { slis }] = [dataOf(config.policy), dataOf(config.file)];
  const profileFiles = (config.profiles ?? []).flatMap(profileFilesIn);
  const accepted = listCommands(acceptedCommands(commands)).map(({ entry }) => entry);
  return {
    commands: dataOf(config.commands),
    execWorkloads: accepted.flatMap((entry) => {
      if ('steps' in entry && entry.steps)
        return entry.steps.filter((step) => 'exec' in step).map(({ workload }) => workload);
      return 'http' in entry ? [] : entry.workload;
    }),
    secrets: accepted
      .flatMap(({ credentials = {} }) => Object.values(credentials))
      .flatMap((credential) => ('secret' in credential ? credential : [])),
    rules: Array.isArray(rules) ? rules.filter((rule) => ruleIds.includes(rule?.id)) : [],
    roles: Object.fromEntries(Object.entries(config.roles ?? {}).filter(([id]) => !config.guessedRoles?.includes(id))),
    probes: Array.isArray(slis) ? slis.filter(({ probe }) => probe) : [],
    records: { accepted: config.accepted, draftedFor: config.draftedFor },
    profileTexts: Object.fromEntries(profileFiles.map((file) => [basename(dirname(file)), readUserFile(file)])),
  };
}

interface FoundCopy {
  readonly copy: NonNullable<Integration['installedCopy']>;
  readonly file: string;
  readonly settings: Config['integrations'][number]['settings'];
}

/** The file that `init` wrote beside the configuration to install the agent elsewhere, such as a chart's values. */
export class InstalledCopy {
  /** How to apply the file; undefined while the review has not changed it. */
  upgrade: (Omit<Installation, 'text'> & { readonly file: string }) | undefined;
  readonly #config: () => Config;
  readonly #found: FoundCopy | undefined;
  #before: ReviewedSettings | undefined;

  constructor(integrations: readonly Integration[], config: () => Config) {
    const present = config();
    this.#config = config;
    [this.#found] = present.integrations.flatMap(({ kind, settings }) => {
      const copy = integrations.find((integration) => integration.kind === kind)?.installedCopy;
      const file = copy && join(dirname(present.file), copy.fileName);
      return copy && file && existsSync(file) ? { copy, file, settings } : [];
    });
    if (this.#found) this.#before = reviewedSettingsOf(present);
  }

  get exists(): boolean {
    return this.#found !== undefined;
  }

  /** Carries what has been decided into the file. Call it after each decision. */
  async update(): Promise<void> {
    if (this.#found === undefined || this.#before === undefined) return;
    const { copy, file, settings } = this.#found;
    const [written, after] = [readUserFile(file), reviewedSettingsOf(this.#config())];
    const { text, ...upgrade } = await copy.update(settings, {
      file,
      text: written,
      before: this.#before,
      after,
      pathOf: pathResolverFor(dirname(file)),
    });
    if (text !== written) replaceFile(file, text);
    if (text !== written || this.upgrade) this.upgrade = { file, ...upgrade };
    this.#before = after;
  }
}
