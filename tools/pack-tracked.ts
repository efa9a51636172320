import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * npm packs whatever lies in the folders of `files`, such as a running example's credentials. This gives each an
 * .npmignore that admits only tracked files. The lists stay, so they also bind `npm pack --ignore-scripts`.
 * A source archive has no git; the exclusions in `files` then keep out what the examples write.
 */
export function packOnlyTrackedFiles(root: string): void {
  if (!existsSync(join(root, '.git'))) return;
  const { files }: { files: string[] } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  // These lists override the exclusions in `files`. An excluded folder must stay out, but a tracked `*.log` is wanted.
  const paths = files.filter((path) => !path.includes('*')).map((path) => path.replace(/^!/, ':!'));
  const { status, stdout } = spawnSync('git', ['ls-files', '-z', '--', ...paths], { cwd: root, encoding: 'utf8' });
  if (status !== 0) {
    console.warn('git cannot list the tracked files, so a package may include others');
    return;
  }
  const lists = new Map<string, string>();
  for (const [, folder = '', path] of stdout.matchAll(/([^/\0]+)(\/[^\0]+)/g))
    lists.set(folder, `${lists.get(folder) ?? '*\n'}!${path}\n`);
  for (const [folder, list] of lists)
    if (existsSync(join(root, folder))) writeFileSync(join(root, folder, '.npmignore'), list);
}
