import { spawnSync } from 'node:child_process';

export interface History {
  /** Empty outside a repository. */
  readonly commit: string;
  /** The paths that are changed in the working tree, then those of each recent commit, newest first. */
  readonly changes: readonly (readonly string[])[];
}

/** A clone need not have a remote to compare with, so this many commits stand for one push. */
const recentCommits = 20;

export function readHistory(cwd: string): History {
  const git = (...args: string[]) => {
    const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8', maxBuffer: 2 ** 26 });
    return status === 0 ? stdout.split('\n').filter(Boolean) : [];
  };
  const changed = (...commits: string[]) => git('diff', '--name-only', '--no-renames', ...commits, '--');
  const commits = git('rev-list', '--first-parent', `--max-count=${recentCommits}`, 'HEAD');
  const uncommitted = [...changed('HEAD'), ...git('ls-files', '--others', '--exclude-standard')];
  // The oldest commit of a shallow clone has no parent, and so no changes.
  return { commit: commits[0] ?? '', changes: [uncommitted, ...commits.map((id) => changed(`${id}^`, id))] };
}
