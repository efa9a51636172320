import { matchesGlob } from '../../model/strings/glob.ts';

/** A configured host. Undefined fields are left to the user's SSH configuration. */
export interface SshTarget {
  readonly name: string;
  readonly address: string;
  readonly port?: number | undefined;
  readonly user?: string | undefined;
  readonly identityFile?: string | undefined;
  /** Additional `ssh` options from the Ansible inventory. */
  readonly sshArgs: readonly string[];
  readonly groups: readonly string[];
  readonly zone?: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
}

/** Whether a `hostSelectorSchema` matches the host or one of its groups. An absent selector matches all hosts. */
export const matchesHostSelector = (
  { name, groups }: Pick<SshTarget, 'name' | 'groups'>,
  selector: readonly string[] | undefined,
): boolean => selector?.some((pattern) => [name, 'all', ...groups].some((one) => matchesGlob(one, pattern))) ?? true;
