import { lstatSync, statSync } from 'node:fs';

/**
 * When a file or the link to it last changed; null if it cannot be reached. Uses ctime, because `cp -p`, `mv` and
 * `rsync -a` keep an old mtime.
 */
export function fileChangedAtMs(path: string): number | null {
  try {
    return Math.max(statSync(path).ctimeMs, lstatSync(path).ctimeMs);
  } catch {
    // Loading the file reports the reason.
    return null;
  }
}

/** A text that differs once any of these files has changed, appeared or gone. Two quick writes may get the same time. */
export function stampOfFiles(paths: readonly string[]): string {
  const stampOf = (path: string) => {
    const changedAtMs = fileChangedAtMs(path);
    const stats = changedAtMs === null ? undefined : statSync(path, { throwIfNoEntry: false });
    return [path, changedAtMs, stats?.ino, stats?.size].join(' ');
  };
  return paths.map(stampOf).join('\n');
}
