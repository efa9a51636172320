import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { packageRoot } from '../config/package-root.ts';

/**
 * The folders of this build and of the one that `--reference` names. If they cannot be compared, it says why and returns
 * null.
 * @param reference an installed package, or a built checkout
 */
export function buildsToCompare(bench: string, reference: string | undefined): [ours: string, theirs: string] | null {
  if (reference === undefined) {
    console.error(`${bench} is skipped: name the build to compare with, as in --reference ../homeostat-0.6.0`);
    return null;
  }
  const roots: [string, string] = [packageRoot(), resolve(reference)];
  const unbuilt = roots.find((root) => !existsSync(join(root, 'dist/cli/main.js')));
  if (unbuilt === undefined) return roots;
  console.error(`${unbuilt} has no dist/cli/main.js; run \`npm run build\` there`);
  process.exitCode = 2;
  return null;
}
