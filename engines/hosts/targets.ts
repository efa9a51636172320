import { t } from '../../model/words/language.ts';
import type { CoreSettings } from './core-settings.ts';

/** A host as it is configured. What is undefined is left to the user's SSH configuration. */
export interface Target {
  readonly name: string;
  readonly address: string;
  readonly port?: number | undefined;
  readonly user?: string | undefined;
  readonly identityFile?: string | undefined;
  /** Further options of `ssh`, from the inventory. */
  readonly sshArgs: readonly string[];
  readonly groups: readonly string[];
  readonly zone?: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
}

/** Whether a text matches a pattern in which `*` stands for any text. */
export const matchesGlob = (pattern: string, text: string): boolean =>
  pattern.includes('*')
    ? new RegExp(`^${pattern.split('*').map(RegExp.escape).join('.*')}$`).test(text)
    : pattern === text;

/** Whether a `hostSelector` names the host or one of its groups; an absent one names all. */
export const isSelected = ({ name, groups }: Target, selector: readonly string[] | undefined): boolean =>
  selector?.some((pattern) => [name, 'all', ...groups].some((one) => matchesGlob(pattern, one))) ?? true;

/** @throws Error with the setting or the line at fault */
export function targetsOf(settings: CoreSettings, pathOf: (written: string) => string): Target[] {
  const identityFile = settings.identityFile && pathOf(settings.identityFile);
  const listed = settings.hosts.map((written): Target => {
    const one = typeof written === 'string' ? { name: written } : written;
    return {
      ...one,
      address: one.address ?? one.name,
      user: one.user ?? settings.user,
      identityFile: one.identityFile === undefined ? identityFile : pathOf(one.identityFile),
      sshArgs: [],
      groups: one.groups ?? [],
      labels: one.labels ?? {},
    };
  });
  const all = listed.map((one) => ({ ...one, port: one.port ?? settings.port }));
  const twice = [...Map.groupBy(all, ({ name }) => name)].find(([, same]) => same.length > 1);
  if (twice !== undefined) throw new Error(t`host ${twice[0]} is listed twice; remove one entry from \`hosts\``);
  const unmatched = settings.limit?.find((pattern) => !all.some((one) => isSelected(one, [pattern])));
  if (unmatched !== undefined) throw new Error(t`\`limit\` names ${unmatched}, which is no host or group`);
  if (all.length === 0) throw new Error(t`no hosts are configured; set \`hosts\` or \`inventory\``);
  return all.filter((one) => isSelected(one, settings.limit));
}
