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
export const isSelected = (
  { name, groups }: Pick<Target, 'name' | 'groups'>,
  selector: readonly string[] | undefined,
): boolean => selector?.some((pattern) => [name, 'all', ...groups].some((one) => matchesGlob(pattern, one))) ?? true;
